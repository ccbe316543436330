// Endpoints that read, change and roll back an account's versioned configuration.
#include "app/gateway/api/config_actions.hpp"

#include <boost/json.hpp>

#include "files/yaml_section.hpp"
#include "app/gateway/api/user_policy.hpp"
#include "app/gateway/strategies/config_snapshot.hpp"
#include "market/bars/timeframe.hpp"
#include "node/account/bundle/config_views.hpp"
#include "node/config/yaml_keys.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct ConfigFileText {
  std::string name{};  // profile.yaml, or a path as the profile specifies it
  std::string text{};
};
BOOST_DESCRIBE_STRUCT(ConfigFileText, (), (name, text))

struct ConfigChangeRequest {
  std::string base{};                                  // the version that was current when the user began editing
  std::optional<std::vector<ConfigFileText>> files{};  // only the changed files
  std::optional<std::string> rollback{};
  std::optional<std::string> reason{};
  std::optional<bool> dry_run{};
};
BOOST_DESCRIBE_STRUCT(ConfigChangeRequest, (), (base, files, rollback, reason, dry_run))

template <class View>
HttpAnswer config_answer(RequestContext& context, const json::object& request) {
  return json_response(config_view<View>(context.mirrors.journal().ask(request, std::string(account_from_path(context).text()))));
}

std::uint64_t config_version_in(const RequestContext& context) { return context.named.number("version", 0, INT32_MAX); }

// The API writes 64-bit numbers as strings.
std::uint64_t config_version_of(const std::string& field, const std::string& digits) {
  RequestParameters value;
  value.set(field, digits);
  return value.number(field, 0, INT32_MAX);
}

HttpAnswer config_listing(RequestContext& context) {
  return config_answer<ConfigListing>(context,
                                      {{"op", "config_read"}, {"overrides", true}, {"version", config_version_in(context)}});
}

HttpAnswer config_file_content(RequestContext& context) {
  const std::string name = context.named.given("name").value_or("profile.yaml");
  return config_answer<ConfigFileContent>(context,
                                          {{"op", "config_read"}, {"version", config_version_in(context)}, {"file", name}});
}

HttpAnswer config_history(RequestContext& context) {
  return config_answer<ConfigHistory>(context, {{"op", "config_read"}, {"history", true}});
}

HttpAnswer config_change(RequestContext& context) {
  const auto body = parse_body<ConfigChangeRequest>(context);
  if (body.files.has_value() == body.rollback.has_value()) throw BadRequest("specify either `files` or `rollback`");
  json::object request{{"op", "config_apply"},
                       {"from_api", true},
                       {"by", context.who.name},
                       {"base", config_version_of("base", body.base)},
                       {"reason", body.reason.value_or("")}};
  if (!context.request.idempotency_key.empty()) request["key"] = context.request.idempotency_key;
  if (body.dry_run.value_or(false)) request["dry_run"] = true;
  if (body.rollback) request["rollback"] = config_version_of("rollback", *body.rollback);
  if (body.files) {
    json::object& files = request["files"].emplace_object();
    for (const ConfigFileText& file : *body.files) files[bundle_name(file.name)] = file.text;
  }
  refuse_lockout_by_config(context, request);
  return config_answer<ConfigResult>(context, request);
}

// The handler parses YAML and timeframes from the request, so their errors are the caller's.
Action with_input_errors(Action action) {
  action.handler = [handler = std::move(action.handler)](RequestContext& context) {
    try {
      return handler(context);
    } catch (const ProfileError& error) {
      throw BadRequest(error.what());
    } catch (const bars::TimeframeError& error) {
      throw BadRequest(error.what());
    }
  };
  return action;
}

struct GuarantorChange {
  std::string base{};                     // the version of the configuration that is in force
  std::optional<std::string> investor{};  // omit it to remove the guarantor
};
BOOST_DESCRIBE_STRUCT(GuarantorChange, (), (base, investor))

HttpAnswer change_guarantor(RequestContext& context) {
  const auto body = parse_body<GuarantorChange>(context);
  const ConfigSnapshot config(context, body.base);
  const std::string profile = with_yaml_value(config.profile_text(), {"account", "guarantor"}, body.investor);
  return json_response(config.apply({{{bundled_profile, profile}}, "change the guarantor"}));
}

struct SharedShortfallChange {
  std::string base{};  // the version of the configuration that is in force
  bool shared = false;
};
BOOST_DESCRIBE_STRUCT(SharedShortfallChange, (), (base, shared))

HttpAnswer change_shared_shortfall(RequestContext& context) {
  const auto body = parse_body<SharedShortfallChange>(context);
  const ConfigSnapshot config(context, body.base);
  const std::string profile =
      with_yaml_value(config.profile_text(), {"account", "sharedShortfall"}, body.shared ? "true" : "false");
  return json_response(config.apply({{{bundled_profile, profile}}, "choose whether all investors share a shortfall"}));
}

struct PaymentInstructions {
  std::string text{};  // empty if there are no instructions
};
BOOST_DESCRIBE_STRUCT(PaymentInstructions, (), (text))

struct PaymentInstructionsChange {
  std::string base{};  // the version of the configuration that is in force
  std::string text{};  // an empty text removes the instructions
};
BOOST_DESCRIBE_STRUCT(PaymentInstructionsChange, (), (base, text))

HttpAnswer payment_instructions(RequestContext& context) {
  if (context.who.role == Role::provider) throw Forbidden("payment instructions are for investors. Log in as an investor");
  return json_response(PaymentInstructions{ConfigSnapshot(context).profile().payment_instructions});
}

HttpAnswer change_payment_instructions(RequestContext& context) {
  const auto body = parse_body<PaymentInstructionsChange>(context);
  const ConfigSnapshot config(context, body.base);
  const auto value = body.text.empty() ? std::nullopt : std::optional(body.text);
  const std::string profile = with_yaml_value(config.profile_text(), {"account", "paymentInstructions"}, value);
  return json_response(config.apply({{{bundled_profile, profile}}, "change the payment instructions"}));
}

}  // namespace

std::string prepared_run_key(const RequestContext& context, const std::string& part) {
  const HttpRequest& request = context.request;
  return request.idempotency_key.empty() ? "" : content_hash(request.idempotency_key + request.path + request.body) + '\n' + part;
}

std::vector<Action> config_actions() {
  using api::type_of;
  const Parameter version{"version", "Number of the version (default: the one in force)"};
  const Parameter name{"name", "Name of the file (default: profile.yaml)"};
  std::vector<Action> all{
      {"GET", "/v1/accounts/{account}/config", "Get the profile and the list of the configuration's files",
       Access::operators_and_auditors, nullptr, type_of<ConfigListing>(), config_listing, std::vector{version}},
      {"GET", "/v1/accounts/{account}/config/file", "Get one file of the configuration", Access::operators_and_auditors, nullptr,
       type_of<ConfigFileContent>(), config_file_content, std::vector{name, version}},
      {"GET", "/v1/accounts/{account}/config/history", "List the versions of the configuration, and who changed what",
       Access::operators_and_auditors, nullptr, type_of<ConfigHistory>(), config_history},
      {"POST", "/v1/accounts/{account}/guarantor", "Choose the investor who bears a shortfall first", Access::operators,
       type_of<GuarantorChange>(), type_of<ConfigResult>(), change_guarantor},
      {"POST", "/v1/accounts/{account}/shared-shortfall", "Choose whether all investors share a shortfall", Access::operators,
       type_of<SharedShortfallChange>(), type_of<ConfigResult>(), change_shared_shortfall},
      {"GET", "/v1/accounts/{account}/payment-instructions",
       "Get the text that tells investors how to deposit (not for providers)", Access::any_user, nullptr,
       type_of<PaymentInstructions>(), payment_instructions},
      with_input_errors({"POST", "/v1/accounts/{account}/payment-instructions",
                         "Change the text that tells investors how to deposit", Access::operators,
                         type_of<PaymentInstructionsChange>(), type_of<ConfigResult>(), change_payment_instructions}),
      {"POST", "/v1/accounts/{account}/config",
       "Change files of the configuration, or roll back to a version. Programs, commands, paths and addresses cannot change",
       Access::operators, type_of<ConfigChangeRequest>(), type_of<ConfigResult>(), config_change},
  };
  for (auto part : {product_actions, strategy_actions})
    for (Action& action : part()) all.push_back(with_input_errors(std::move(action)));
  return all;
}

}  // namespace tally

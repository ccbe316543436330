// Endpoints for the node itself: its accounts, cluster, strategies and models.
#include <boost/json.hpp>

#include "app/gateway/api/action.hpp"
#include "app/gateway/reads/account_access.hpp"
#include "app/gateway/status/console_status.hpp"
#include "node/core/fresh_key.hpp"

namespace tally {
namespace {

namespace json = boost::json;

struct AccountHere {
  AccountId account;
  std::string currency;
  bool connected = false;  // the node is reachable
  bool caught_up = false;  // the console's copy of the account (its mirror) has every committed journal entry
  Offset offset = 0;
  Time at;
  Money minimum_unit;     // the currency's smallest unit, to which the console rounds money
  std::string time_zone;  // the zone of booking dates, or empty for UTC
};
BOOST_DESCRIBE_STRUCT(AccountHere, (), (account, currency, connected, caught_up, offset, at, minimum_unit, time_zone))

struct AccountsHere {
  std::vector<AccountHere> rows;
};
BOOST_DESCRIBE_STRUCT(AccountsHere, (), (rows))

struct SwitchAsked {
  bool running = false;
};
BOOST_DESCRIBE_STRUCT(SwitchAsked, (), (running))

struct ModelSwitchAsked {
  std::string to;  // off, shadow, live, or back (roll back to the previous model)
  std::optional<std::string> reason;
};
BOOST_DESCRIBE_STRUCT(ModelSwitchAsked, (), (to, reason))

struct HandOver {
  std::string to;                      // name or id of a node
  std::optional<std::string> account;  // default: all accounts
};
BOOST_DESCRIBE_STRUCT(HandOver, (), (to, account))

struct BrokerModeChange {
  bool live = false;  // false: a dry run
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(BrokerModeChange, (), (live, reason))

struct BrokerConfirmation {
  std::string reason;
  std::optional<bool> gone;  // the machine of an earlier copy can never use its keys again
};
BOOST_DESCRIBE_STRUCT(BrokerConfirmation, (), (reason, gone))

struct OrderResolution {
  std::string order;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(OrderResolution, (), (order, reason))

// See CrashReport.
struct CrashResult {
  Offset snapshot = 0;
  std::uint64_t entries_read = 0;
  std::uint64_t events_replayed = 0;
  std::uint64_t duration_us = 0;
  std::uint64_t state_bytes = 0;
  bool state_equal = false;
};
BOOST_DESCRIBE_STRUCT(CrashResult, (), (snapshot, entries_read, events_replayed, duration_us, state_bytes, state_equal))

struct AccountClock {
  AccountId account;
  std::string mode;  // live, backtest (the time of the bars) or replay
  Time now;
  std::int64_t now_ns = 0;
  std::int64_t offset_ns = 0;  // the difference from the node's system clock
};
BOOST_DESCRIBE_STRUCT(AccountClock, (), (account, mode, now, now_ns, offset_ns))

HttpAnswer clock_response(RequestContext& context, Symbol account) {
  const json::object clock = context.mirrors.journal().ask({{"op", "time"}}, std::string(account.text()));
  const auto now = clock.at("now").to_number<std::int64_t>();
  return json_response(AccountClock{AccountId(account), std::string(clock.at("mode").as_string()), Time{now}, now,
                                    clock.at("offset_ns").to_number<std::int64_t>()});
}

HttpAnswer clock_of_named_account(RequestContext& context) { return clock_response(context, account_from_path(context)); }

HttpAnswer clock_of_first_account(RequestContext& context) {
  const auto all = accessible_accounts(context.mirrors, context.who);
  if (all.empty()) throw NotFound("this node has no account yet. Start tallyd, or create an account");
  return clock_response(context, all.front());
}

HttpAnswer account_list_response(RequestContext& context) {
  AccountsHere response;
  for (const Symbol account : accessible_accounts(context.mirrors, context.who)) {
    const bool caught_up = context.mirrors.caught_up(account);
    response.rows.push_back(context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
      const auto& settings = mirror.books().account;
      return AccountHere{AccountId(account), settings.currency, context.mirrors.connected(), caught_up,
                         mirror.offset(),    mirror.at(),       settings.minimum_unit,       settings.time_zone};
    }));
  }
  return json_response(response);
}

HttpAnswer status_response(RequestContext& context) { return json_response(console_status(context.mirrors, context.who)); }

HttpAnswer cluster_status_response(RequestContext& context) {
  try {
    return json_answer(context.mirrors.journal().ask({{"op", "cluster_status"}}));
  } catch (const BadRequest&) {  // a standalone node does not support this operation
    const json::object node = context.mirrors.journal().ask({{"op", "ping"}});
    return json_answer(json::object{{"alone", true},
                                    {"accounts", node.at("accounts")},
                                    {"pid", node.at("pid")},
                                    {"embedded_venue", !node.at("venue").as_string().empty()}});
  }
}

// Responds immediately. The leader completes the transfer once the status of every order is known.
HttpAnswer leadership_transfer_response(RequestContext& context) {
  const auto transfer = parse_body<HandOver>(context);
  return json_answer(context.mirrors.journal().ask({{"op", "cluster_transfer"}, {"to", transfer.to}, {"all", !transfer.account}},
                                                   transfer.account));
}

HttpAnswer crash_test_response(RequestContext& context) {
  const std::string entity = context.named.text("kind") + '/' + context.named.text("key");
  const json::object report = context.mirrors.journal().ask({{"op", "crash"}, {"entity", entity}, {"by", context.who.name}},
                                                            std::string(account_from_path(context).text()));
  const auto number = [&](const char* name) { return report.at(name).to_number<std::uint64_t>(); };
  return json_response(CrashResult{number("snapshot"), number("entries_read"), number("events_replayed"), number("duration_us"),
                                   number("state_bytes"), report.at("state_equal").as_bool()});
}

HttpAnswer switch_strategy(RequestContext& context) {
  const auto body = parse_body<SwitchAsked>(context);
  const std::string account(account_from_path(context).text());
  return json_answer(context.mirrors.journal().ask({{"op", "strategy_switch"},
                                                    {"strategy", context.named.text("strategy")},
                                                    {"to", body.running ? "on" : "off"},
                                                    {"key", fresh_key().text()},
                                                    {"by", context.who.name}},
                                                   account));
}

HttpAnswer switch_model(RequestContext& context) {
  const auto body = parse_body<ModelSwitchAsked>(context);
  json::object request{{"op", body.to == "back" ? "model_rollback" : "model_switch"},
                       {"model", context.named.text("model")},
                       {"to", body.to},
                       {"key", fresh_key().text()},
                       {"by", context.who.name},
                       {"reason", body.reason.value_or("")}};
  return json_answer(context.mirrors.journal().ask(request, std::string(account_from_path(context).text())));
}

HttpAnswer reload_strategies(RequestContext& context) {
  return json_answer(context.mirrors.journal().ask({{"op", "strategy_reload"}}, std::string(account_from_path(context).text())));
}

HttpAnswer change_broker(RequestContext& context, json::object request) {
  request["by"] = context.who.name;
  return json_answer(context.mirrors.journal().ask(request, std::string(account_from_path(context).text())));
}

HttpAnswer set_broker_mode(RequestContext& context) {
  const auto change = parse_body<BrokerModeChange>(context);
  return change_broker(context, {{"op", "broker_mode"}, {"live", change.live}, {"reason", change.reason}});
}

HttpAnswer confirm_broker(RequestContext& context) {
  const auto confirmation = parse_body<BrokerConfirmation>(context);
  return change_broker(context,
                       {{"op", "broker_confirm"}, {"reason", confirmation.reason}, {"gone", confirmation.gone.value_or(false)}});
}

HttpAnswer resolve_order_in_doubt(RequestContext& context) {
  const auto body_fields = parse_body<OrderResolution>(context);
  return change_broker(
      context, {{"op", "broker_amend"}, {"action", "resolve"}, {"order", body_fields.order}, {"reason", body_fields.reason}});
}

}  // namespace

std::vector<Action> node_actions() {
  using api::type_of;
  const api::TypePtr any = type_of<json::value>();
  return {
      {"GET", "/v1/accounts", "List the accounts on this node", Access::any_user, nullptr, type_of<AccountsHere>(),
       account_list_response},
      {"GET", "/v1/status", "Get the serving node, and each account's leader, data age and problems", Access::any_user, nullptr,
       type_of<ConsoleStatus>(), status_response},
      {"GET", "/v1/time", "Get the account's clock. On a node with several accounts, this is the first account's",
       Access::any_user, nullptr, type_of<AccountClock>(), clock_of_first_account},
      {"GET", "/v1/accounts/{account}/time", "Get one account's clock", Access::any_user, nullptr, type_of<AccountClock>(),
       clock_of_named_account},
      {"GET", "/v1/cluster", "Get the cluster's nodes and the leader of each account", Access::operators_and_auditors, nullptr,
       any, cluster_status_response},
      {"POST", "/v1/cluster/leader", "Transfer leadership of one account or all accounts", Access::operators, type_of<HandOver>(),
       any, leadership_transfer_response},
      {"POST", "/v1/accounts/{account}/actors/{kind}/{key}/crash", "Crash and rebuild an actor of a paper account",
       Access::operators, nullptr, type_of<CrashResult>(), crash_test_response},
      {"POST", "/v1/accounts/{account}/strategies/{strategy}", "Enable or disable a strategy", Access::operators,
       type_of<SwitchAsked>(), any, switch_strategy},
      {"POST", "/v1/accounts/{account}/strategies", "Reload the strategy files", Access::operators, nullptr, any,
       reload_strategies},
      {"POST", "/v1/accounts/{account}/models/{model}",
       "Set a model's mode (live, shadow or off), or roll back to the previous model", Access::operators,
       type_of<ModelSwitchAsked>(), any, switch_model},
      {"POST", "/v1/accounts/{account}/broker/mode", "Approve live trading, or return to a dry run", Access::operators,
       type_of<BrokerModeChange>(), any, set_broker_mode},
      {"POST", "/v1/accounts/{account}/broker/confirmation", "Confirm that the account's previous broker process has stopped",
       Access::operators, type_of<BrokerConfirmation>(), any, confirm_broker},
      {"POST", "/v1/accounts/{account}/broker/resolutions", "End an order in doubt that the broker does not have",
       Access::operators, type_of<OrderResolution>(), any, resolve_order_in_doubt},
  };
}

}  // namespace tally

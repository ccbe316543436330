// The endpoints that preview and add an investor with a first deposit. They refuse an existing investor, except on a retry.
#include "app/gateway/api/new_investor.hpp"

#include <boost/algorithm/string/trim.hpp>
#include <mutex>

#include "actors/investor/first_deposit.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/api/command_response.hpp"
#include "app/gateway/api/command_text.hpp"
#include "app/gateway/api/request_doubts.hpp"
#include "node/client/investor_ids.hpp"

namespace tally {
namespace {

struct FirstDeposit {
  DepositFunds command;
  std::string name;
  FollowPlan follow_plan;  // sent instead of `command` if a plan was chosen
};

FirstDeposit checked_first_deposit(const RequestContext& context) {
  auto request = parse_body<NewInvestor>(context);
  boost::trim(request.name);
  if (!is_display_text(request.name, display_name_bytes_max))
    throw BadRequest("$.name: " + display_text_rule("the name", display_name_bytes_max));
  if (normalized_person_name(request.name).empty()) throw BadRequest("$.name: enter a name with at least one letter or digit");
  if (request.investor == "") throw BadRequest("$.investor: the id is empty. Omit it to derive it from the name");
  const boost::json::object fields{{"message", "DepositFunds"},
                                   {"investor", request.investor.value_or(derived_investor_id(request.name))},
                                   {"amount", request.amount}};
  auto deposit = std::get<DepositFunds>(parse_api_command(fields, context.who.name, context.request.idempotency_key));
  deposit.key = first_deposit_key(deposit.key);
  const Symbol account = account_from_path(context);
  if (context.mirrors.require_loaded(account) != Freshness::current)
    throw TryAgain("the account's leader is unreachable, so the name cannot be checked. Try again in a moment");
  boost::json::object plan_fields{{"message", "FollowPlan"}, {"investor", deposit.investor.text()}, {"deposit", request.amount}};
  if (!request.plan.value_or("").empty()) plan_fields["plan"] = *request.plan;
  if (request.name != deposit.investor.text()) plan_fields["name"] = request.name;
  auto follow_plan = std::get<FollowPlan>(parse_api_command(plan_fields, context.who.name, std::string(deposit.key.text())));
  const auto existing = context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    const auto conflict = conflicting_investor(mirror.states().state<Treasury>(account), mirror.books(), deposit.investor,
                                               request.investor ? "" : request.name);
    const bool is_retry =
        conflict &&
        mirror.states().state<Investor>(deposit.investor.symbol()).answered.look({{}, deposit.key}, {}) != KeyMatch::no;
    return is_retry ? std::nullopt : conflict;
  });
  if (existing) throw Denied("denied INVESTOR_EXISTS: " + investor_exists_text(*existing));
  return {deposit, request.name, follow_plan};
}

}  // namespace

HttpAnswer preview_new_investor(RequestContext& context) {
  const auto [deposit, name, follow_plan] = checked_first_deposit(context);
  InvestorPreview preview{{name + " gets the id " + std::string(deposit.investor.text())}, {}, deposit.investor};
  if (!follow_plan.plan.empty()) preview.investment = requested_plan_preview(context, follow_plan);
  return json_response(preview);
}

HttpAnswer add_new_investor(RequestContext& context) {
  static std::mutex adding;  // the investor entity guards its own id, but cannot see a similar id or name
  const std::scoped_lock lock(adding);
  const auto [deposit, name, follow_plan] = checked_first_deposit(context);
  const Symbol account = account_from_path(context);
  refuse_doubtful_request(context, context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    return doubts_about_new_investor(mirror.states().state<Treasury>(account), deposit.investor);
  }));
  if (!follow_plan.plan.empty()) return json_response(submit_command(context, account, follow_plan));
  const CommandTold response = submit_command(context, account, deposit);
  if (name == deposit.investor.text()) return json_response(response);
  // A deposit's idempotency key is scoped to its investor. This key is scoped to the account, so it must include the investor.
  const IdempotencyKey key("name-" + std::to_string(fingerprint_of(std::string(deposit.investor.text()) + ' ' + response.key)));
  try {
    submit_command(context, account, NameInvestor{key, OperatorId(context.who.name), deposit.investor, name});
  } catch (const Failure& error) {
    throw OutcomeUnknown("the deposit is booked, but the name may be missing: " + std::string(error.what()) +
                         ". Retry with the same key: " + response.key);
  }
  return json_response(response);
}

}  // namespace tally

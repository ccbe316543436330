#include "app/gateway/api/new_investor.hpp"

#include <boost/algorithm/string/trim.hpp>
#include <mutex>

#include "actors/investor/first_deposit.hpp"
#include "actors/treasury/display_text.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/gateway/api/command_response.hpp"
#include "app/gateway/api/command_text.hpp"
#include "node/operations/answers/account_trial.hpp"
#include "node/operations/answers/investor_ids.hpp"

namespace tally {
namespace {

// The investor whom the request could be mistaken for. An explicit id allows a namesake, or a fee recipient's first deposit.
std::optional<InvestorId> conflicting_investor(AccountMirror& mirror, const NewInvestor& request, InvestorId id) {
  const TreasuryState& treasury = mirror.states().state<Treasury>(mirror.account());
  const std::string new_id = normalized_person_name(id.text()), new_name = normalized_person_name(request.name);
  for (const InvestorAccount& account : treasury.accounts)
    if (normalized_person_name(account.investor.text()) == new_id) return account.investor;
  if (request.investor) return std::nullopt;
  for (const auto& [investor, names] : mirror.books().names)
    if (!names.empty() && normalized_person_name(names.rbegin()->second) == new_name) return investor;
  for (const auto& [scope, terms] : treasury.fees.terms)
    if (terms.recipient == id) return id;
  return std::nullopt;
}

struct FirstDeposit {
  DepositFunds command;
  std::string name;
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
  auto deposit = std::get<DepositFunds>(command_in(fields, context.who.name, context.request.idempotency_key));
  deposit.key = first_deposit_key(deposit.key);
  const Symbol account = account_in(context);
  if (context.mirrors.require_loaded(account) != Freshness::current)
    throw TryAgain("the account's leader is unreachable, so the name cannot be checked. Try again in a moment");
  const auto existing = context.mirrors.with(account, {}, [&](AccountMirror& mirror) {
    const auto conflict = conflicting_investor(mirror, request, deposit.investor);
    const bool is_retry =
        conflict &&
        mirror.states().state<Investor>(deposit.investor.symbol()).answered.look({{}, deposit.key}, {}) != KeyMatch::no;
    return is_retry ? std::nullopt : conflict;
  });
  if (existing) throw Denied("denied INVESTOR_EXISTS: " + investor_exists_text(*existing));
  return {deposit, request.name};
}

}  // namespace

HttpAnswer preview_new_investor(RequestContext& context) {
  const auto [deposit, name] = checked_first_deposit(context);
  return json_response(BookingPreview{{name + " gets the id " + std::string(deposit.investor.text())}});
}

HttpAnswer add_new_investor(RequestContext& context) {
  static std::mutex adding;  // the investor entity guards its own id, but cannot see a similar id or name
  const std::scoped_lock turn(adding);
  const auto [deposit, name] = checked_first_deposit(context);
  const Symbol account = account_in(context);
  const CommandTold response = submit_command(context, account, deposit);
  if (name == deposit.investor.text()) return json_response(response);
  // A deposit's key counts within its investor, but this one within the account.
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

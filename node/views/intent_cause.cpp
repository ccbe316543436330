// Describes what caused an intent (the trade that a subscription requests), for the output of `tally trace`.
#include "node/views/intent_cause.hpp"

#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/tables/exit_reason.hpp"

namespace tally {
namespace {

const char* intent_cause_words(const IntentCreated& intent) {
  if (exit_reason_of(intent) == "close_out") return "caused by a close-out";
  if (intent.reason == IntentReason::rebalance && intent.signal.text().starts_with(fee_sale_key_prefix))
    return "caused by a collection of fees";
  if (may_invest_deposit(intent) && intent.signal.text().starts_with(income_key_prefix)) return "caused by reinvested income";
  switch (intent.reason) {
    case IntentReason::signal:
      return intent.close == Quantity{} && !intent.by.empty() ? "caused by a rebalance" : "caused by a signal";
    case IntentReason::forced_flat:
      return "caused by a request to go flat";
    case IntentReason::late_fill:
      return "caused by a late fill";
    case IntentReason::withdrawal:
      return "caused by a withdrawal";
    case IntentReason::operator_command:
      return "caused by an operator's command";
    case IntentReason::rebalance:
      return "caused by a rebalance";
    case IntentReason::conversion:
      return "a currency conversion";
    case IntentReason::protective_stop:
      return "caused by a protective stop";
  }
  return "";
}

}  // namespace

void add_traced_deposits(const Entry& entry, TracedDeposits& deposits) {
  for (const Event& event : entry.events)
    if (const auto* moved = get_if<InvestorLedgerUpdated>(&event.body); moved && moved->reason == LedgerReason::deposit)
      deposits[{moved->investor, moved->key}] = {entry.offset, moved->amount};
}

bool may_invest_deposit(const IntentCreated& intent) {
  return intent.reason == IntentReason::signal && intent.close == Quantity{} && intent.report_end && intent.by.empty();
}

std::string investment_trigger(const IntentCreated& intent, const TracedDeposits& deposits) {
  if (intent.reason == IntentReason::signal && intent.close == Quantity{} && !intent.by.empty()) return "A rebalance";
  const auto found = deposits.find({intent.investor, intent.signal});
  if (found == deposits.end() || !may_invest_deposit(intent)) return "";
  return (found->second.amount > Money{} ? "The deposit of " : "The reversal of a deposit of ") +
         abs(found->second.amount).text();
}

RedactableText intent_cause(const IntentCreated& intent, const TracedDeposits& deposits) {
  const auto found = deposits.find({intent.investor, intent.signal});
  if (found == deposits.end() || !may_invest_deposit(intent)) return intent_cause_words(intent);
  const auto& [offset, amount] = found->second;
  RedactableText text(amount > Money{} ? "caused by the deposit of " : "sized again after the reversal of a deposit of ");
  return text << abs(amount) << " in journal entry " << RedactableText::Figure{std::to_string(offset)};
}

}  // namespace tally

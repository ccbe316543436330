// Requests a reconciliation with the broker, waits for it, and describes the result to the user.
#include "node/client/reconciliation_result.hpp"

#include <algorithm>

#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/cash_proof.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/client/await_event.hpp"
#include "node/client/command_result.hpp"
#include "node/client/state_after.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

std::optional<ReconciliationCompleted> reconcile_and_wait(NodeAccess& node, const RequestReconciliation& request,
                                                          const std::string& producer) {
  constexpr std::chrono::seconds timeout{15};
  const CommandAnswer answer = node.submit(request, producer);
  require_booked(answer, request);
  std::optional<ReconciliationCompleted> result;
  await_event(node, answer.cascade.front()->offset, timeout, [&](const Message& event) {
    if (const auto* completed = get_if<ReconciliationCompleted>(&event)) result = *completed;
    return result.has_value();
  });
  return result;
}

// Reconciles cash before an accounting period is closed (sealed). This may take several attempts, because a request may join a
// reconciliation that began earlier, and a fill may invalidate the cash check.
SealCheck reconcile_for_seal(NodeAccess& node, const std::string& reason, const std::string& producer) {
  constexpr int attempts_max = 5;
  SealCheck check{0, false, reason};
  for (int attempt = 0; attempt < attempts_max && !check.unreachable; ++attempt) {
    const auto journal = node.journal();
    ShardReading reading(*journal, node.account());
    const TreasuryState& treasury = reading.state<Treasury>(node.account());
    if (!awaited_cash_check(treasury, attempt == 0 ? treasury.proof.requested : check.requested_after)) break;
    if (attempt == 0) check.requested_after = treasury.proof.requested;
    check.unreachable = !reconcile_and_wait(node, {fresh_key(), "period close"}, producer);
  }
  return check;
}

std::vector<Phrase> reconciliation_lines(const ReconciliationCompleted& completed, NodeAccess& node) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const TreasuryState& treasury = reading.state<Treasury>(node.account());
  const std::string& currency = treasury.currency;
  const auto is_cash = [](const auto& drift) { return drift.second.kind == DriftKind::cash; };
  std::vector<Phrase> lines;
  if (completed.unverified)
    lines.push_back("Nothing was verified: the broker did not report its positions. Compare the books with a broker statement" +
                    in_terminal(": `tally reconcile --statement FILE`") + ".");
  if (!completed.clean)
    lines.emplace_back("Reconciliation breaks found: " + std::to_string(completed.differences));
  else if (!completed.unverified && std::ranges::any_of(treasury.drifts, is_cash))
    lines.emplace_back("The broker's positions match the books, but a cash difference is open.");
  else if (!completed.unverified)
    lines.emplace_back("Reconciliation is clean: the broker's positions match the books.");
  if (completed.cash_skipped)
    lines.emplace_back("Cash was not compared, because it moved during the reconciliation. Reconcile again.");
  else if (!completed.cash && completed.unproven > Money{})
    lines.emplace_back("The broker's balance is " + money_for_people(completed.unproven) + ' ' + currency +
                       " lower than the books and the reported trades. Resolve the position drifts for an exact comparison.");
  else if (!completed.cash && completed.clean && treasury.balance_reported)
    lines.emplace_back("Cash was not compared, because the broker's report lacks the balance or a settlement price.");
  const CashCheck cash = completed.cash.value_or(CashCheck{});
  if (cash.missing > Money{})
    lines.push_back(as_warning(either("CASH MISSING: the", "The") + " broker's balance is " + money_for_people(cash.missing) +
                               " " + currency + " lower than the books. " +
                               (missing_cash_stops_payouts(treasury) ? "No withdrawal is paid" : "That amount is held back") +
                               " until this is explained."));
  if (completed.cash && completed.range && completed.range->match != BalanceMatch::one)
    lines.push_back("The balance does not show which transfers have moved. Confirm those that the broker lists" +
                    in_terminal(" (see `tally status`)") + ".");
  else if (const Money awaited = std::min(cash.awaited, cash.deposits); awaited > Money{})
    lines.emplace_back("Deposits of " + money_for_people(awaited) + ' ' + currency +
                       " have not reached the broker yet, and cannot be withdrawn until they do.");
  return lines;
}

}  // namespace tally

// Tracks deposits and withdrawals that are recorded but not yet visible at the broker.
#include "actors/reconciliation/cash_transit.hpp"

#include <algorithm>

namespace tally {
namespace {

bool is_in_transit(Time recorded, std::int64_t transit_ms, Time now) { return (now - recorded) / ns_per_ms < transit_ms; }

// A reversal first cancels the part of its booking that the broker has not shown yet. Returns the rest of its amount.
Money cancel_in_transit(CashTransit& transit, const InvestorLedgerUpdated& reversal) {
  if (reversal.amount > Money{}) {
    const Money unsent = std::min(transit.withdrawals, reversal.amount);
    transit.withdrawals -= unsent;
    return reversal.amount - unsent;
  }
  const auto deposit = transit.depositors.find(reversal.investor);
  if (deposit == transit.depositors.end()) return reversal.amount;
  const Money awaited = std::min({deposit->second.amount, transit.deposits, -reversal.amount});
  transit.deposits -= awaited;
  deposit->second.amount -= awaited;
  if (deposit->second.amount == Money{}) transit.depositors.erase(deposit);
  return reversal.amount + awaited;
}

}  // namespace

void note_transfer(CashTransit& transit, const InvestorLedgerUpdated& transfer, std::int64_t transit_ms) {
  if (transfer.rebooked && transfer.reason == LedgerReason::withdrawal) return;
  Money amount = transfer.reverses ? cancel_in_transit(transit, transfer) : transfer.amount;
  const bool is_dated = transfer.value_at && !transfer.reverses;
  if (is_dated && amount < Money{}) {  // the broker has paid it already
    const Money explained = std::min(transit.missing, -amount);
    transit.missing -= explained;
    amount += explained;
  }
  if (amount < Money{}) {
    if (!is_in_transit(transit.withdrawn_at, transit_ms, transfer.at)) transit.withdrawals = {};
    transit.withdrawals -= amount;
    transit.withdrawn_at = transfer.at;
    return;
  }
  const Money arrived = std::min(transit.surplus, amount);  // the broker had it before it was recorded
  transit.surplus -= arrived;
  if (arrived == amount || (is_dated && !is_in_transit(*transfer.value_at, transit_ms, transfer.at))) return;
  DepositInTransit& deposit = transit.depositors[transfer.investor];
  const Money earlier = is_in_transit(deposit.at, transit_ms, transfer.at) ? deposit.amount : Money{};
  deposit = {transfer.investor, earlier + amount - arrived, transfer.at};
  transit.deposits += amount - arrived;
}

void note_check(CashTransit& transit, const CashCheck& check) {
  transit.depositors.clear();
  for (const DepositInTransit& deposit : check.depositors) transit.depositors.emplace(deposit.investor, deposit);
  transit.deposits = check.deposits;
  transit.withdrawals = check.withdrawals;
  transit.surplus = check.surplus;
  transit.missing = check.missing;
  std::erase_if(transit.recent, [&](const DepositInTransit& flow) {
    return flow.amount > Money{} ? !transit.depositors.contains(flow.investor) : transit.withdrawals == Money{};
  });
}

}  // namespace tally

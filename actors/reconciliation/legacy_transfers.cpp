// The cash reconciliation of rules versions 8 and earlier, kept to replay old journals. It infers from the broker's balance which
// deposits and withdrawals have happened. An "announced" deposit is one that an investor has reported but nobody has confirmed.
#include "actors/reconciliation/legacy_transfers.hpp"

#include <algorithm>

#include "actors/rules/rule_changes.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/rules/wording.hpp"
#include "actors/rules/payments/legacy_transfer_noise.hpp"

namespace tally::reconciling {
namespace {

constexpr std::size_t matched_transfers_max = 12;  // the most transfers whose combinations TransfersInTransit::explained tries
constexpr std::size_t recent_flows_max = 8;        // older deposits and withdrawals offset each other only as totals

Money pending_sum(const std::map<std::uint64_t, Money>& amounts) {
  Money sum;
  for (const auto& [number, amount] : amounts) sum += std::max(amount, Money{});
  return sum;
}

Money pending_sum(const TransfersInTransit& open) { return pending_sum(open.deposits) + pending_sum(open.withdrawals); }

std::vector<Money> announced_amounts(const ReconciliationState& state) {
  std::vector<Money> amounts;
  for (const auto& [number, amount] : state.open_transfers.deposits) amounts.push_back(amount);
  return amounts;
}

// Whether `amount` is the sum of some open transfers, each taken in full.
bool is_sum_of_open_transfers(const ReconciliationState& state, Money amount) {
  TransfersInTransit whole = open_transfers_of(state);
  whole.withdrawals.merge(whole.deposits);
  if (whole.withdrawals.size() > matched_transfers_max)
    whole.withdrawals = {{1, pending_sum(state.open_transfers.deposits)}, {2, pending_sum(state.open_transfers.withdrawals)}};
  return abs(amount - whole.explained(amount)) < cash_tolerance(state);
}

// Returns the worst-case interpretation of a cash difference. `nearest` is the interpretation that leaves the least unexplained.
CashDifference least_favourable(const ReconciliationState& state, const CashDifference& nearest) {
  if (is_sum_of_open_transfers(state, nearest.excess())) return nearest;
  const Money unbooked = nearest.new_part + nearest.transfers;
  const bool is_same_drift = is_sum_of_open_transfers(state, unbooked);
  const Money transfers = is_same_drift ? unbooked : std::max(nearest.transfers, pending_sum(state.open_transfers.withdrawals));
  return {unbooked - transfers, nearest.known_part, transfers};
}

Money untracked_withdrawals(const ReconciliationState& state, Time now) {
  return (now - state.transit.withdrawn_at) / ns_per_ms < state.transit_ms ? state.transit.withdrawals : Money{};
}

Money possibly_at_broker(const ReconciliationState& state, Time now) {
  return untracked_withdrawals(state, now) + pending_sum(state.open_transfers.deposits);
}

// If an announced deposit seems to have arrived in part, adds its remainder to the awaited cash.
void await_rest_of_announced(const ReconciliationState& state, const CashDifference& difference, Time now, CashCheck& check) {
  const Money transfers = least_favourable(state, difference).transfers;
  const Money arrived = transfers - pending_sum(state.open_transfers.withdrawals);
  const bool may_have_arrived = !state.open_transfers.deposits.empty() && arrived > transfer_noise(announced_amounts(state));
  if (!may_have_arrived || is_sum_of_open_transfers(state, transfers)) return;
  check.withdrawals = untracked_withdrawals(state, now);  // the balance does not show that they have left
  if (is_sum_of_open_transfers(state, difference.excess() - check.withdrawals)) return;
  check.awaited = check.deposits + std::max(possibly_at_broker(state, now) - arrived, Money{});
}

// The result of a comparison if no recorded deposit has arrived.
CashCheck check_assuming_no_deposits(const ReconciliationState& state, Time now) {
  return check_cash(state.transit, -state.transit.deposits - state.transit.missing, cash_tolerance(state), state.transit_ms, now);
}

// Returns, by investor, the recent deposits that may not have arrived although the balance matches. It tries every subset of the
// recent deposits and withdrawals, as a bit mask.
std::map<InvestorId, Money> masked_recent_deposits(const ReconciliationState& state, Money excess, Money unsent) {
  const std::vector<DepositInTransit>& recent = state.transit.recent;
  unsigned masked = 0;
  for (unsigned set = 1; set < 1U << recent.size(); ++set) {
    Money deposits, withdrawals;
    for (std::size_t i = 0; i < recent.size(); ++i)
      if ((set >> i & 1U) != 0) (recent[i].amount > Money{} ? deposits : withdrawals) += abs(recent[i].amount);
    const bool is_possible = deposits > Money{} && deposits <= state.transit.deposits && withdrawals <= unsent;
    if (is_possible && is_sum_of_open_transfers(state, excess + deposits - withdrawals)) masked |= set;
  }
  std::map<InvestorId, Money> amounts;
  for (std::size_t i = 0; i < recent.size(); ++i)
    if ((masked >> i & 1U) != 0 && recent[i].amount > Money{}) amounts[recent[i].investor] += recent[i].amount;
  return amounts;
}

// A matching balance does not prove a deposit if other transfers of the same amount may be at the broker instead.
void keep_masked_deposits_pending(const ReconciliationState& state, Money excess, Time now, CashCheck& check) {
  CashCheck pending = check_assuming_no_deposits(state, now);
  const Money unsent = untracked_withdrawals(state, now);
  const auto is_masked = [&](Money amount) {
    return is_sum_of_open_transfers(state, excess + amount) || is_sum_of_open_transfers(state, excess + amount - unsent);
  };
  if (!is_masked(pending.deposits)) {
    std::map<InvestorId, Money> masked = masked_recent_deposits(state, excess, unsent);
    for (DepositInTransit& deposit : pending.depositors)
      if (!is_masked(deposit.amount)) deposit.amount = std::min(deposit.amount, masked[deposit.investor]);
    std::erase_if(pending.depositors, [](const DepositInTransit& deposit) { return deposit.amount == Money{}; });
  }
  Money awaited;
  for (const DepositInTransit& deposit : pending.depositors) awaited += deposit.amount;
  if (awaited < cash_tolerance(state)) return;
  check.awaited = check.deposits = std::min(awaited, pending.deposits);
  check.depositors = std::move(pending.depositors);
  check.withdrawals = unsent;
}

// Keeps a recorded deposit in transit while an announced deposit or an unsent withdrawal could explain the balance. If an
// announced deposit seems to have arrived in part, its rest may be a loss. `awaited` then exceeds `deposits` by that amount.
void keep_unproven_deposits_pending(const ReconciliationState& state, const CashDifference& difference, Time now,
                                    CashCheck& check) {
  if (is_sum_of_open_transfers(state, difference.excess()))
    return keep_masked_deposits_pending(state, difference.excess(), now, check);
  const Money lowest = difference.excess() - pending_sum(state.open_transfers);
  CashCheck worst = check_cash(state.transit, lowest, cash_tolerance(state), state.transit_ms, now);
  if (CashCheck whole = check_assuming_no_deposits(state, now);
      whole.deposits - worst.deposits <= transfer_noise(whole.depositors, &DepositInTransit::amount))
    worst = std::move(whole);  // the small rest is income
  if (worst.deposits - check.deposits >= cash_tolerance(state)) {
    check.deposits = worst.deposits;
    check.depositors = std::move(worst.depositors);
  }
  if (check.deposits >= cash_tolerance(state)) check.awaited = check.deposits;
  await_rest_of_announced(state, difference, now, check);
}

// The most that untracked withdrawals and announced deposits may have added to a balance with this surplus.
Money surplus_from_transfers_max(const ReconciliationState& state, Money surplus, Time now) {
  const Money unsent = untracked_withdrawals(state, now), excess = surplus + pending_sum(state.open_transfers.withdrawals);
  std::vector<Money> amounts = announced_amounts(state);
  amounts.push_back(unsent);
  if (surplus <= transfer_noise(amounts)) return {};
  if (is_sum_of_open_transfers(state, excess) || is_sum_of_open_transfers(state, excess - unsent)) return surplus;
  return possibly_at_broker(state, now);
}

// Reversals and backdated withdrawals are skipped, because no payment is outstanding for them.
void record_recent_transfer(ReconciliationState& state, const InvestorLedgerUpdated& booking) {
  if (!matches_transfers_to_cash(state.rules) || !state.balance || booking.reverses || booking.rebooked ||
      (booking.value_at && booking.amount < Money{}))
    return;
  if (booking.amount > Money{} && transfer_of_deposit_key(booking.key) != 0) return;  // an operator has confirmed its arrival
  std::vector<DepositInTransit>& recent = state.transit.recent;
  if (recent.size() == recent_flows_max) recent.erase(recent.begin());
  recent.push_back({booking.investor, booking.amount, booking.at});
}

// Marks each withdrawal that the balance shows to have left the broker, by negating its amount.
void mark_sent_withdrawals(ReconciliationState& state) {
  const std::optional<CashDifference> difference = cash_difference(state);
  if (!difference) return;
  const Money at_broker = difference->new_part + difference->transfers;
  const bool withdrawal_was_returned = at_broker - pending_sum(state.open_transfers) >= cash_tolerance(state);
  for (auto& [number, amount] : state.open_transfers.withdrawals) {
    if (withdrawal_was_returned) amount = abs(amount);
    if (amount - at_broker >= cash_tolerance(state)) amount = -amount;
  }
}

}  // namespace

TransfersInTransit open_transfers_of(const ReconciliationState& state) {
  TransfersInTransit open = state.open_transfers;
  for (auto& [number, amount] : open.withdrawals) amount = abs(amount);
  return open;
}

std::string pending_withdrawal_error(const ReconciliationState& state, const OpenDrift& drift) {
  if (!matches_transfers_to_cash(state.rules) || drift.kind != DriftKind::cash || !drift.product.empty() ||
      !drift.currency.empty())
    return "";
  const Money unexplained = unexplained_in(drift);
  if (std::min(unexplained - state.transit.surplus, state.transit.withdrawals) >= cash_tolerance(state))
    return "This may be a withdrawal that has not left the broker, so it cannot be assigned until account.cashTransitMs has "
           "passed. Send the payment, and reconcile. Book other income with `tally fact` or `tally investor deposit`, and "
           "reverse a wrong booking with `tally undo`.";
  for (const auto& [number, amount] : state.open_transfers.withdrawals)
    if (amount > Money{} && abs(unexplained + amount) < abs(unexplained))
      return "This counts an open withdrawal as still at the broker, so it cannot be assigned yet. When the payment has left, "
             "run `tally transfer confirm " +
             std::to_string(number) + "`. Reverse a wrong booking with `tally undo`, and book a charge with `tally fact`.";
  return "";
}

// Records a tracked transfer. A withdrawal is then removed from the CashTransit totals, or it would explain a surplus twice.
void note_open_transfer(ReconciliationState& state, const Transfer& transfer) {
  const auto previous = state.open_transfers.withdrawals.extract(transfer.number);
  state.open_transfers.take(transfer);
  const auto open = state.open_transfers.withdrawals.find(transfer.number);
  if (!matches_transfers_to_cash(state.rules) || open == state.open_transfers.withdrawals.end()) return;
  if (previous)
    open->second = previous.mapped();
  else
    state.transit.withdrawals -= std::min(state.transit.withdrawals, transfer.amount);
}

std::optional<CashCheck> legacy_cash_check(const ReconciliationState& state, const CashDifference& difference,
                                           std::uint64_t& new_drifts, Time now, Output& out) {
  const NumberedDrift* open = cash_drift_of(state, {}, {});
  auto [new_part, known_part, transfers] = proves_cash(state.rules) ? least_favourable(state, difference) : difference;
  const Money ignored = proves_cash(state.rules) ? cash_tolerance(state) : state.balance_rounding;
  if (abs(new_part + known_part) < ignored)
    new_part = -known_part;
  else if (abs(new_part) < ignored)
    new_part = {};
  add_to_cash_drift(state, {}, new_part, {}, "the venue's balance is " + state.balance->text(), {{}, {}, {}, new_part},
                    new_drifts, now, out);
  if (!detects_missing_cash(state.rules)) return std::nullopt;

  const bool agrees = open && open->second.amount + new_part == Money{};
  const Money unexplained = agrees ? Money{} : new_part + known_part;
  CashCheck check = check_cash(state.transit, unexplained, cash_tolerance(state), state.transit_ms, now);
  if (proves_cash(state.rules)) keep_unproven_deposits_pending(state, difference, now, check);
  if (check.missing > state.transit.missing)
    out(AlertTriggered{Code::CASH_MISSING, Severity::critical, state.currency,
                       "The broker's cash balance is " + recorded_money_text(check.missing) +
                           " lower than the books, after allowing for deposits in transit. No withdrawal is paid until the "
                           "difference is explained. See docs/operations.md#missing-cash",
                       now});
  return check;
}

// Returns the largest deficit that transfers could hide. It is zero if the balance matches the books apart from whole transfers.
// Otherwise each transfer that may be at the broker can hide its own amount. cash_difference() must have a value.
Money hidden_deficit_max(const ReconciliationState& state) {
  const Money excess = cash_difference(state)->excess();
  if (is_sum_of_open_transfers(state, excess)) return {};
  Money unproven = state.transit.withdrawals - excess;
  for (const auto& [number, amount] : state.open_transfers.deposits) unproven += amount;
  for (const auto& [number, amount] : state.open_transfers.withdrawals) unproven += abs(amount);
  return unproven < cash_tolerance(state) ? Money{} : unproven;
}

Money legacy_deficit_with_open_drifts(const ReconciliationState& state, Money excess, Money noise, Time now) {
  excess -= pending_sum(state.open_transfers.withdrawals);
  if (excess >= noise) excess -= surplus_from_transfers_max(state, excess, now);
  return -excess < noise ? Money{} : -excess;
}

void note_legacy_flow(ReconciliationState& state, const InvestorLedgerUpdated& booking) {
  const Money unsent = untracked_withdrawals(state, booking.at);
  const Time withdrawn_at = state.transit.withdrawn_at;
  // An operator confirms a deposit when the broker shows it, so it is not in transit.
  if (matches_transfers_to_cash(state.rules) && booking.amount > Money{} && transfer_of_deposit_key(booking.key) != 0)
    state.transit.surplus -= std::min(state.transit.surplus, booking.amount);
  else
    note_transfer(state.transit, booking, state.transit_ms);
  // A correction is not an outstanding payment, so it must not cast doubt on a deposit of the same amount.
  if (const Money added = untracked_withdrawals(state, booking.at) - unsent;
      matches_transfers_to_cash(state.rules) && added > Money{}) {
    if (booking.reverses) state.transit.surplus += added;
    if (booking.reverses || (booking.value_at && added == state.transit.deposits)) {
      state.transit.withdrawals = unsent;
      state.transit.withdrawn_at = withdrawn_at;
    }
  }
  record_recent_transfer(state, booking);
}

// Also maintains the pending list that rules version 9 takes over. A transfer stays in it while it may be in transit, or may be
// part of the missing cash or the surplus.
void note_legacy_check(ReconciliationState& state, const CashCheck& check) {
  note_check(state.transit, check);
  if (matches_transfers_to_cash(state.rules)) mark_sent_withdrawals(state);
  PendingTransfers& pending = state.pending;
  std::erase_if(pending.open, [&](const auto& line) {
    const PendingTransfer& flow = line.second;
    const bool is_young = (state.asked_at - flow.at) / ns_per_ms < state.transit_ms;
    const bool is_payout = flow.kind == PendingKind::payout;
    const bool in_transit = is_payout ? check.withdrawals > Money{} : state.transit.depositors.contains(flow.investor);
    return flow.number == 0 && (is_young ? !in_transit : check.missing + check.surplus == Money{} && !in_transit);
  });
  pending.confirmed.clear();
  pending.has_balance = true;
  if (pending.open.empty()) pending.known = pending.unbooked = check.surplus - check.missing;
}

}  // namespace tally::reconciling

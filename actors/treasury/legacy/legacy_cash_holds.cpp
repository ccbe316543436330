// Withdrawal holds for books whose last reconciliation lists no pending transfers (rules version 8 and earlier). They compare the
// broker's balance with the books to infer which deposits and withdrawals are still in transit.
#include "actors/treasury/legacy/legacy_cash_holds.hpp"

#include <algorithm>
#include <ranges>

#include "actors/rules/payments/legacy_transfer_noise.hpp"
#include "actors/rules/old_journals.hpp"

namespace tally {
namespace {

constexpr std::size_t subset_amounts_max = 12;

// Returns the sum of every subset of `amounts`. To bound the work, each amount after the first subset_amounts_max adds only a
// running total.
std::vector<Money> transfer_subset_sums(const std::vector<Money>& amounts) {
  std::vector<Money> sums{Money{}};
  for (std::size_t next = 0; next < amounts.size(); ++next)
    for (std::size_t count = sums.size(), i = next < subset_amounts_max ? 0 : count - 1; i < count; ++i)
      sums.push_back(sums[i] + amounts[next]);
  return sums;
}

// Whether the booking is a deposit or withdrawal that was recorded directly, without the transfer workflow.
bool is_untracked_transfer(const Booking& booking) {
  const bool is_transfer = booking.id.kind == BookingKind::deposit || booking.id.kind == BookingKind::withdrawal;
  return is_transfer && booking.transfer == 0 && !booking.reversed_by && !booking.rows.empty();
}

// Returns the amounts that may have been in transit at the last reconciliation, newest first. Withdrawals are positive and
// deposits negative, matching their effect on the broker's surplus. Transfers may arrive out of order, so those booked shortly
// before the newest transfer are included too.
std::vector<Money> transfer_amounts_in_transit(const TreasuryState& state) {
  InvestorAmounts totals;  // by depositor. The withdrawals have the empty id
  for (const DepositInTransit& deposit : state.cash_check.depositors) totals[deposit.investor] += deposit.amount;
  if (state.cash_check.withdrawals > Money{}) totals[InvestorId{}] = state.cash_check.withdrawals;
  std::map<InvestorId, Time> newest;
  std::vector<Money> transfers;
  for (const auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (totals.empty()) break;
    if (serial > state.bookings.compared || !is_untracked_transfer(booking)) continue;
    const auto& [holder, row] = *booking.rows.begin();
    const auto total = totals.find(booking.id.kind == BookingKind::deposit ? holder.first : InvestorId{});
    if (total == totals.end()) continue;
    const Time last = newest.try_emplace(total->first, booking.at).first->second;
    if (total->second <= Money{} && (last - booking.at) / ns_per_ms >= default_cash_transit_ms) {
      totals.erase(total);
      continue;
    }
    total->second -= abs(row.amount);
    transfers.push_back(-row.amount);
  }
  return transfers;
}

}  // namespace

// If some recorded deposits add up to a deficit within the bounds, marks them as not yet received and returns true.
bool attribute_deficit_to_deposits(TreasuryState& state, Money deficit_min, Money deficit_max) {
  std::vector<DepositInTransit> deposits = state.cash_check.depositors;
  std::vector<Money> amounts;
  for (const Money transfer : transfer_amounts_in_transit(state))
    if (transfer < Money{} && -transfer <= state.cash_check.deposits) amounts.push_back(-transfer);
  for (const auto& [serial, booking] : state.bookings.kept) {
    if (serial <= state.bookings.compared || booking.id.kind != BookingKind::deposit || !is_untracked_transfer(booking)) continue;
    const DepositInTransit deposit{booking.rows.begin()->first.first, booking.rows.begin()->second.amount, booking.at};
    amounts.insert(amounts.begin(), deposit.amount);
    if (std::ranges::count(state.cash_check.depositors, deposit) == 0) deposits.push_back(deposit);
  }
  Money awaited;
  for (const Money sum : transfer_subset_sums(amounts))
    if (sum >= deficit_min && sum <= deficit_max) awaited = std::max(awaited, sum);
  if (awaited == Money{}) return false;
  state.cash_check.awaited = state.cash_check.deposits = awaited;
  state.cash_check.depositors = std::move(deposits);
  return true;
}

// Returns the largest cash deficit that transfers in transit may be masking. Zero if a set of transfers explains the balance.
Money hidden_deficit(const TreasuryState& state) {
  const CashCheck& check = state.cash_check;
  if (!proves_cash(state.rules) || state.proof.doubt || check.missing > Money{}) return {};
  if (check.awaited > check.deposits) return check.awaited - check.deposits;  // the rest of announced deposits
  Money unexplained;
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::cash && drift.product.empty() && drift.currency.empty()) unexplained += drift.origin.unexplained;
  // An open position break suspends the cash break, so the last reconciliation's figures are used.
  const auto is_position = [](const auto& drift) { return drift.second.kind == DriftKind::position; };
  if (check.deposits == Money{} && std::ranges::any_of(state.drifts, is_position))
    unexplained = check.withdrawals + check.surplus;
  const std::vector<Money> transfers = unexplained == Money{} ? std::vector<Money>() : transfer_amounts_in_transit(state);
  if (transfers.empty()) return {};
  Money expected;
  for (const Money transfer : transfers) expected += std::max(transfer, Money{});
  const Money tolerance = std::max(transfer_noise(transfers), state.minimum_unit);
  for (const Money sum : transfer_subset_sums(transfers))
    if (abs(sum - unexplained) <= std::min(tolerance, abs(expected - unexplained))) expected = sum;
  return whole_units(std::max(expected - unexplained, Money{}), state.minimum_unit).whole;
}

// Blocks the withdrawal of deposits that have not arrived. Returns the amount that the depositors' equity does not cover.
Money hold_back_deposits(const TreasuryState& state, Solvencies& solvencies) {
  const Money awaited = awaited_deposits(state);
  Money uncovered = awaited;
  for (const DepositInTransit& deposit : state.cash_check.depositors)
    if (const auto index = state.account_index.find(deposit.investor); index != state.account_index.end())
      uncovered -= std::min(uncovered, hold_back(solvencies[index->second], std::min(deposit.amount, awaited)));
  return uncovered;
}

// Each investor may have to bear the whole deficit. The deficit includes the awaited deposits and the unconfirmed income, which
// are already held back.
void hold_back_hidden_deficit(const TreasuryState& state, Solvencies& solvencies) {
  const Money hidden = hidden_deficit(state), awaited = awaited_deposits(state);
  if (hidden == Money{}) return;
  InvestorAmounts held;
  for (const DepositInTransit& deposit : state.cash_check.depositors) held[deposit.investor] += std::min(deposit.amount, awaited);
  for (InvestorIndex i = 0; i < solvencies.size(); ++i)
    hold_back(solvencies[i], std::max(hidden - held[state.accounts[i].investor] - solvencies[i].unconfirmed, Money{}));
}

}  // namespace tally

#include "actors/treasury/cash_proof.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "actors/capital.hpp"
#include "actors/rule_changes.hpp"
#include "actors/transfer_noise.hpp"
#include "actors/venue_operator.hpp"

namespace tally {
namespace {

constexpr std::size_t combined_flows_max = 12;

// The sums of all combinations. The amounts beyond the limit count only together with all that precede them.
std::vector<Money> combined_flows(const std::vector<Money>& amounts) {
  std::vector<Money> sums{Money{}};
  for (std::size_t next = 0; next < amounts.size(); ++next)
    for (std::size_t count = sums.size(), i = next < combined_flows_max ? 0 : count - 1; i < count; ++i)
      sums.push_back(sums[i] + amounts[next]);
  return sums;
}

bool is_untracked_flow(const Booking& booking) {
  const bool is_transfer = booking.id.kind == BookingKind::deposit || booking.id.kind == BookingKind::withdrawal;
  return is_transfer && booking.transfer == 0 && !booking.reversed_by && !booking.rows.empty();
}

// The bookings behind the totals of the last comparison, newest first. A withdrawal is positive, because it leaves a surplus.
// Transfers may overtake each other, so those shortly before the newest one count too.
std::vector<Money> flows_in_transit(const TreasuryState& state) {
  InvestorAmounts totals;  // by depositor. The withdrawals have the empty id
  for (const DepositInTransit& deposit : state.cash_check.depositors) totals[deposit.investor] += deposit.amount;
  if (state.cash_check.withdrawals > Money{}) totals[InvestorId{}] = state.cash_check.withdrawals;
  std::map<InvestorId, Time> newest;
  std::vector<Money> flows;
  for (const auto& [serial, booking] : std::views::reverse(state.bookings.kept)) {
    if (totals.empty()) break;
    if (serial > state.bookings.compared || !is_untracked_flow(booking)) continue;
    const auto& [place, row] = *booking.rows.begin();
    const auto total = totals.find(booking.id.kind == BookingKind::deposit ? place.first : InvestorId{});
    if (total == totals.end()) continue;
    const Time last = newest.try_emplace(total->first, booking.at).first->second;
    if (total->second <= Money{} && (last - booking.at) / ns_per_ms >= default_cash_transit_ms) {
      totals.erase(total);
      continue;
    }
    total->second -= abs(row.amount);
    flows.push_back(-row.amount);
  }
  return flows;
}

// If whole deposits explain a deficit between the two amounts, they are held back until the next exact comparison.
bool await_deposits_beside_drifts(TreasuryState& state, Money least, Money most) {
  std::vector<DepositInTransit> deposits = state.cash_check.depositors;
  std::vector<Money> amounts;
  for (const Money flow : flows_in_transit(state))
    if (flow < Money{} && -flow <= state.cash_check.deposits) amounts.push_back(-flow);
  for (const auto& [serial, booking] : state.bookings.kept) {
    if (serial <= state.bookings.compared || booking.id.kind != BookingKind::deposit || !is_untracked_flow(booking)) continue;
    const DepositInTransit deposit{booking.rows.begin()->first.first, booking.rows.begin()->second.amount, booking.at};
    amounts.insert(amounts.begin(), deposit.amount);
    if (std::ranges::count(state.cash_check.depositors, deposit) == 0) deposits.push_back(deposit);
  }
  Money awaited;
  for (const Money sum : combined_flows(amounts))
    if (sum >= least && sum <= most) awaited = std::max(awaited, sum);
  if (awaited == Money{}) return false;
  state.cash_check.awaited = state.cash_check.deposits = awaited;
  state.cash_check.depositors = std::move(deposits);
  return true;
}

// A trade may have an unreported fee of 1 %, and a purchase without a price may have cost 10 % more than its market value. The
// cash of a foreign trade is not in `deficit`, but the broker may have converted it.
void note_deficit_beside_drifts(TreasuryState& state, Money deficit) {
  Money most = deficit;  // if the trades had no fee, and prices that were 10 % better
  Money proceeds;        // of the sales without a price, at 10 % below their market value
  for (const auto& [number, drift] : state.drifts) {
    if (drift.kind != DriftKind::position || deficit < state.minimum_unit) continue;
    const auto market = state.markets.find(drift.product);
    const bool is_counted = drift.origin.cash && (market == state.markets.end() || market->second.terms.currency.empty());
    const Money value = is_counted ? *drift.origin.cash : value_of_drift(state, drift);
    deficit -= Money::from_units(abs(value).units() / 100 * (!is_counted && value > Money{} ? 110 : 1));
    if (is_counted) continue;
    const Money tenth = Money::from_units(abs(value).units() / 10);
    most += tenth - value;
    proceeds += std::max(-value - tenth, Money{});
  }
  if (deficit >= state.minimum_unit && await_deposits_beside_drifts(state, deficit + proceeds, most)) deficit = {};
  for (auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position) drift.charges = whole_units(std::max(deficit, Money{}), state.minimum_unit).whole;
}

}  // namespace

Money value_of_drift(const TreasuryState& state, const UnassignedDrift& drift) {
  const auto market = state.markets.find(drift.product);
  if (market == state.markets.end()) return {};
  const std::string& currency = market->second.terms.currency;
  const Money value = market_value(market->second, drift.quantity);
  return currency.empty() ? value : in_account_currency(value, rate_of(state, currency));
}

Money missing_cash(const TreasuryState& state) {
  Money missing = state.cash_check.missing;
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position) missing = std::max(missing, drift.charges);
  return missing;
}

Money hidden_deficit(const TreasuryState& state) {
  const CashCheck& check = state.cash_check;
  if (!proves_cash(state.rules) || check.missing > Money{}) return {};
  if (check.awaited > check.deposits) return check.awaited - check.deposits;  // the rest of announced deposits
  Money unexplained;
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::cash && drift.product.empty() && drift.currency.empty()) unexplained += drift.origin.unexplained;
  // A position drift sets the cash drift aside, and the last comparison stands.
  const auto is_position = [](const auto& drift) { return drift.second.kind == DriftKind::position; };
  if (check.deposits == Money{} && std::ranges::any_of(state.drifts, is_position))
    unexplained = check.withdrawals + check.surplus;
  const std::vector<Money> flows = unexplained == Money{} ? std::vector<Money>() : flows_in_transit(state);
  if (flows.empty()) return {};
  Money expected;
  for (const Money flow : flows) expected += std::max(flow, Money{});
  const Money noise = std::max(transfer_noise(flows), state.minimum_unit);
  for (const Money sum : combined_flows(flows))
    if (abs(sum - unexplained) <= std::min(noise, abs(expected - unexplained))) expected = sum;
  return whole_units(std::max(expected - unexplained, Money{}), state.minimum_unit).whole;
}

std::optional<BrokerDoubt> awaited_cash_check(const TreasuryState& state, std::uint64_t requested_after) {
  const CashProof& proof = state.proof;
  const std::uint64_t too_early = std::max(requested_after, proof.before_booking);
  if (!proves_cash(state.rules) || !state.balance_reported || proof.compared > too_early) return std::nullopt;
  return BrokerDoubt{{}, proof.requested > std::max(too_early, proof.answered) ? proof.requested : 0};
}

// New income does not count, because a comparison precedes its payment. A reversal counts at once.
Money unconfirmed_income(const CashProof& proof, InvestorId investor) {
  const auto doubted = proof.doubted_income.find(investor), added = proof.new_income.find(investor);
  if (doubted == proof.doubted_income.end()) return {};
  return added == proof.new_income.end() ? doubted->second
                                         : std::clamp(doubted->second + added->second, Money{}, doubted->second);
}

void note_new_income(TreasuryState& state, InvestorId investor, const std::string& currency, Money amount) {
  state.proof.new_income[investor] += currency.empty() ? amount : in_account_currency(amount, rate_of(state, currency));
}

void note_in_proof(CashProof& proof, const FactRecorded& recorded) {
  const bool is_reported =
      recorded.by == venue_as_operator || (recorded.by.empty() && recorded.key.text().starts_with("remainder:"));
  proof.reported_fact = is_reported ? recorded.number : 0;
  if (!is_reported && !recorded.by.empty()) void_cash_proof(proof);
}

// While positions differ, the comparison of the balance is not exact, so it confirms no income.
void note_in_proof(TreasuryState& state, const ReconciliationCompleted& completed) {
  CashProof& proof = state.proof;
  proof.answered = completed.request;
  proof.reported_fact = 0;
  if (completed.cash_skipped) return;
  proof.compared = completed.request;
  note_deficit_beside_drifts(state, completed.cash ? Money{} : completed.unproven);
  const bool confirms = completed.cash || completed.clean;
  for (const auto& [investor, amount] : std::exchange(proof.new_income, {}))
    proof.doubted_income[investor] += confirms ? std::min(amount, completed.unproven) : amount;
  // An earlier comparison may have taken a deficit for the part of a withdrawal that had left.
  if (confirms && (!completed.cash || completed.cash->withdrawals + completed.cash->surplus == Money{}))
    for (auto& [investor, amount] : proof.doubted_income) amount = std::min(amount, completed.unproven);
  std::erase_if(proof.doubted_income, [](const auto& income) { return income.second <= Money{}; });
}

}  // namespace tally

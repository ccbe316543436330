// Tracks the reconciliation with the broker's cash that must precede a payout (the cash proof). Income that the broker has not
// reported stays unconfirmed until a balance shows it.
#include "actors/treasury/payouts/cash_proof.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/capital.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/legacy/legacy_cash_holds.hpp"
#include "actors/rules/venue_operator.hpp"

namespace tally {
namespace {

// Records the part of a cash deficit that unassigned trades (position drifts) cannot explain. A trade may have an unreported fee
// of 1 %, and a purchase without a price may have cost 10 % more than its market value. The cash of a foreign-currency trade is
// not in `deficit`, but the broker may have converted it.
void record_deficit_during_drifts(TreasuryState& state, Money deficit) {
  Money deficit_max = deficit;  // upper bound: assumes no fees, and prices that were 10 % better
  Money proceeds;               // from sales without a known price, at 10 % below their market value
  for (const auto& [number, drift] : state.drifts) {
    if (drift.kind != DriftKind::position || deficit < state.minimum_unit) continue;
    const auto market = state.markets.find(drift.product);
    const bool is_counted = drift.origin.cash && (market == state.markets.end() || market->second.terms.currency.empty());
    const Money value = is_counted ? *drift.origin.cash : value_of_drift(state, drift);
    deficit -= Money::from_units(abs(value).units() / 100 * (!is_counted && value > Money{} ? 110 : 1));
    if (is_counted) continue;
    const Money tenth = Money::from_units(abs(value).units() / 10);
    deficit_max += tenth - value;
    proceeds += std::max(-value - tenth, Money{});
  }
  if (state.proof.doubt)
    deficit = update_suspense_during_drifts(state, deficit, proceeds, deficit_max);
  else if (deficit >= state.minimum_unit && attribute_deficit_to_deposits(state, deficit + proceeds, deficit_max))
    deficit = {};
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

// Returns the reconciliation to wait for, or nullopt if it is complete or not needed. It must have been requested after both
// `requested_after` and the last manual booking. All values compared here are reconciliation request numbers.
std::optional<BrokerDoubt> awaited_cash_check(const TreasuryState& state, std::uint64_t requested_after) {
  const CashProof& proof = state.proof;
  const std::uint64_t last_outdated_request = std::max(requested_after, proof.before_booking);
  if (!state.balance_reported || proof.compared > last_outdated_request) return std::nullopt;
  return BrokerDoubt{{}, proof.requested > std::max(last_outdated_request, proof.answered) ? proof.requested : 0};
}

// Income booked since the last reconciliation is excluded, because another reconciliation precedes any payout. A reversal reduces
// the amount at once.
Money unconfirmed_income(const CashProof& proof, InvestorId investor) {
  const auto doubted = proof.doubted_income.find(investor), added = proof.new_income.find(investor);
  if (doubted == proof.doubted_income.end()) return {};
  return added == proof.new_income.end() ? doubted->second
                                         : std::clamp(doubted->second + added->second, Money{}, doubted->second);
}

void note_new_income(TreasuryState& state, InvestorId investor, const std::string& currency, Money amount) {
  state.proof.new_income[investor] += currency.empty() ? amount : in_account_currency(amount, rate_of(state, currency));
}

void update_cash_proof(CashProof& proof, const FactRecorded& recorded) {
  const bool is_reported =
      recorded.by == venue_as_operator || (recorded.by.empty() && recorded.key.text().starts_with("remainder:"));
  proof.reported_fact = is_reported ? recorded.number : 0;
  if (!is_reported && !recorded.by.empty()) require_new_cash_check(proof);
}

// While positions differ, the cash reconciliation is not exact, so it confirms no income.
void update_cash_proof(TreasuryState& state, const ReconciliationCompleted& completed) {
  CashProof& proof = state.proof;
  proof.answered = completed.request;
  proof.reported_fact = 0;
  if (completed.cash_skipped) return;
  proof.compared = completed.request;
  if (completed.range) record_expected_cash_range(state, completed);
  record_deficit_during_drifts(state, completed.cash    ? Money{}
                                      : completed.range ? completed.range->suspense
                                                        : completed.unproven);
  const bool confirms = completed.cash || completed.clean;
  for (const auto& [investor, amount] : std::exchange(proof.new_income, {}))
    proof.doubted_income[investor] += confirms ? std::min(amount, completed.unproven) : amount;
  // Before rules version 9, an earlier reconciliation may have mistaken a deficit for a partly paid withdrawal.
  if (confirms && (!completed.cash || completed.range || completed.cash->withdrawals + completed.cash->surplus == Money{}))
    for (auto& [investor, amount] : proof.doubted_income) amount = std::min(amount, completed.unproven);
  std::erase_if(proof.doubted_income, [](const auto& income) { return income.second <= Money{}; });
}

}  // namespace tally

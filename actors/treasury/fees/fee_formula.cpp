// The formulas for the management fee, the performance fee (with high-water mark and hurdle) and the signal provider's share.
#include "actors/treasury/fees/fee_formula.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/capital.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {
namespace {

Money fee_on_gain(Money gain, Ratio rate) { return scaled(std::max(gain, Money{}), rate, Ratio::whole(1), Rounding::down); }

// Withdrawing a fraction of net equity crystallizes that fraction of the accrued fee, and shrinks the high-water mark and the
// hurdle by the same fraction.
void crystallize_on_outflow(const FeeBasis& basis, Money unit, FeeResult& fee) {
  const Money hurdle = std::exchange(fee.hurdle, {});  // stays zero if the investor withdraws everything
  if (basis.terms == FeeTermsChange::leaves && fee.high_water_mark > basis.equity + basis.outflow) {
    fee.high_water_mark -= basis.outflow;
    return;
  }
  const Money accrued = fee_on_gain(basis.equity + basis.outflow - fee.high_water_mark - hurdle, basis.rate);
  const Money net = basis.equity + basis.outflow - accrued;
  if (net - basis.outflow < unit) {
    fee.charged = whole_units(accrued, unit).whole;
    fee.high_water_mark = basis.equity - fee.charged;
    return;
  }
  fee.charged = whole_units(proportion_of(accrued, basis.outflow.units(), net.units()), unit).whole;
  const Money shrink = proportion_of(abs(fee.high_water_mark), basis.outflow.units(), net.units());
  fee.high_water_mark -= fee.high_water_mark < Money{} ? -shrink : shrink;
  fee.hurdle = hurdle - proportion_of(hurdle, basis.outflow.units(), net.units());
}

// Computes a performance fee or a signal provider's share. The share is based on the equity of subscriptions, which falls only
// when a fee is paid from them. Its high-water mark therefore includes the charged fee, and is lowered on payment.
FeeResult compute_gain_fee(const FeeBasis& basis, FeeOccasion occasion, Money unit) {
  FeeResult fee{basis.carried};
  if (basis.terms == FeeTermsChange::first) fee.high_water_mark = basis.equity;
  if (basis.terms == FeeTermsChange::changed) fee.high_water_mark = std::max(basis.carried, basis.equity);
  const bool continues_hurdle = basis.hurdle && basis.terms != FeeTermsChange::first && basis.terms != FeeTermsChange::changed;
  if (continues_hurdle) fee.hurdle = std::max(basis.hurdle->carried, Money{});
  if (basis.outflow > Money{}) crystallize_on_outflow(basis, unit, fee);
  if (continues_hurdle && occasion == FeeOccasion::day_end)
    fee.hurdle += daily_hurdle(std::max(fee.high_water_mark - basis.hurdle->later_deposits, Money{}), basis.hurdle->rate);
  fee.accrued = fee_on_gain(basis.equity - fee.charged - fee.high_water_mark - fee.hurdle, basis.rate);
  if (basis.charged_by != 0 && fee.accrued >= unit) {
    fee.charged += whole_units(std::exchange(fee.accrued, {}), unit).whole;
    fee.high_water_mark = basis.equity - fee.charged;
  }
  // A gain within the hurdle raises the high-water mark too. Otherwise the next period would charge it.
  if (basis.charged_by != 0 && basis.hurdle) return {std::max(fee.high_water_mark, basis.equity - fee.charged), {}, fee.charged};
  if (basis.kind == FactKind::provider_share) fee.high_water_mark += fee.charged;
  return fee;
}

}  // namespace

// Rounds up to 1e-18, so that daily fees whose exact sum is a whole number of currency units do not fall one unit short.
Money daily_management_fee(Money equity, Ratio yearly_rate) {
  return equity < Money{} ? -scaled(-equity, yearly_rate, Ratio::whole(365), Rounding::down)
                          : scaled(equity, yearly_rate, Ratio::whole(365), Rounding::up);
}

// A hurdle reduces a fee, so it is rounded down for the same reason that the daily fee is rounded up.
Money daily_hurdle(Money high_water_mark, Ratio yearly_rate) { return -daily_management_fee(-high_water_mark, yearly_rate); }

FeeResult compute_fee(const FeeBasis& basis, FeeOccasion occasion, Money unit) {
  if (basis.kind != FactKind::management_fee) return compute_gain_fee(basis, occasion, unit);
  Money accrued = std::max(basis.carried, Money{});
  if (occasion == FeeOccasion::day_end) accrued += daily_management_fee(std::max(basis.equity, Money{}), basis.rate);
  const Money charged = basis.charged_by == 0 ? Money{} : whole_units(accrued, unit).whole;
  return {{}, accrued - charged, charged};
}

// A restated assessment lists each row twice: the original, then the restated one. Visits the extra cost of each pair.
void RestatedFeeCosts::take(const FeeBasisRecorded& basis, Money unit, const Visit& visit) {
  const auto scope_of = [](const FeeBasis& row) { return std::tuple(row.investor, row.kind, row.source); };
  for (std::size_t i = 1; i < basis.rows.size() && scope_of(basis.rows[i - 1]) == scope_of(basis.rows[i]); i += 2) {
    const FeeBasis& row = basis.rows[i];
    const FeeResult original = compute_fee(basis.rows[i - 1], basis.occasion, unit),
                    restated = compute_fee(row, basis.occasion, unit);
    const Money payable = whole_units(restated.accrued, unit).whole - whole_units(original.accrued, unit).whole;
    const Money cost = restated.charged - original.charged + payable - std::exchange(payables_[scope_of(row)], payable);
    if (cost != Money{}) visit(row, cost);
  }
}

}  // namespace tally

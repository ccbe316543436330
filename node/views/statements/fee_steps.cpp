// The step-by-step fee calculation shown on an investor's statement. Closed statements are hashed with the texts in this file, so
// changing a text needs a new statement_layout.
#include "node/views/statements/fee_steps.hpp"

#include <algorithm>

#include "actors/rules/capital.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "messages/money_text.hpp"

namespace tally {
namespace {

StatementFee fee_step(const FeeBalance& balance, FeeStep step, Money cost) {
  StatementFee fee{balance.kind, balance.source, std::string(balance.recipient.text()), balance.rate, step, -cost};
  if (balance.hurdle) fee.hurdle_rate = balance.hurdle->rate;
  return fee;
}

// The amount on which `fee` was charged at `rate`, that is, fee / rate.
Money fee_base(Money fee, Ratio rate) {
  return rate == Ratio{} || fee <= Money{} ? Money{} : scaled(fee, Ratio::whole(1), rate, Rounding::down);
}

// `base` holds the sum of the exact daily fees until the period closes.
void add_management_day(std::vector<StatementFee>& steps, const FeeBalance& row, Money exact, Money booked) {
  const auto same_terms = [&](const StatementFee& one) {
    return one.step == FeeStep::daily && one.rate == row.rate && one.recipient == row.recipient.text();
  };
  const auto found = std::ranges::find_if(steps, same_terms);
  StatementFee& step = found == steps.end() ? steps.emplace_back(fee_step(row, FeeStep::daily, {})) : *found;
  step.amount -= booked;
  step.base += exact;
  ++step.days;
}

// A charge at the end of a fee period raises the high-water mark by the gain less the fee. A charge at a withdrawal covers only
// part of the gain.
StatementFee charge_on_gain(const FeeBalance& before, const FeeBalance& row, FeeOccasion occasion, Money unit) {
  StatementFee step = fee_step(row, FeeStep::charged, row.charged);
  step.high_water_mark = before.high_water_mark;
  step.base = fee_base(row.charged, row.rate);
  Money hurdle = before.accrued_hurdle();
  if (before.hurdle && occasion == FeeOccasion::day_end) hurdle += daily_hurdle(before.high_water_mark, before.hurdle->rate);
  const Money gain = row.high_water_mark + row.charged - before.high_water_mark - hurdle;
  const bool explains_fee = gain >= step.base && gain < fee_base(row.charged + unit, row.rate);
  if (explains_fee) step.base = gain;
  if (row.hurdle && (explains_fee || occasion == FeeOccasion::flow)) step.hurdle = hurdle;
  return step;
}

std::string statement_hurdle_text(const StatementFee& fee, Money unit) {
  if (!fee.hurdle_rate) return "";
  const std::string rate = Ratio::from_units(fee.hurdle_rate->units() * 100).text() + "% a year";
  return " plus a hurdle of " +
         (fee.hurdle.value_or(Money{}) > Money{} ? money_text(*fee.hurdle, unit) + " (" + rate + ')' : rate);
}

}  // namespace

void open_fee_steps(PeriodBook& book, Money unit) {
  for (const FeeBalance& fee : book.fees)
    if (fee.kind != FactKind::management_fee && fee.accrued >= unit)
      book.fee_steps.push_back(fee_step(fee, FeeStep::accrued_before, -whole_units(fee.accrued, unit).whole));
}

void add_fee_step(PeriodBook& book, const FeeBalance& row, const FeesAssessed& assessed, Money unit) {
  const auto known =
      std::ranges::find_if(book.fees, [&](const FeeBalance& fee) { return fee.kind == row.kind && fee.source == row.source; });
  const FeeBalance before = known == book.fees.end() ? FeeBalance{} : *known;
  const bool is_management = row.kind == FactKind::management_fee;
  Money cost = row.charged;
  if (is_management) cost += whole_units(row.accrued, unit).whole - whole_units(before.accrued, unit).whole;
  if (const Money exact = row.charged + row.accrued - before.accrued;
      is_management && assessed.occasion == FeeOccasion::day_end && exact > Money{})
    return add_management_day(book.fee_steps, row, exact, cost);
  if (cost == Money{}) return;
  const bool corrects = is_management || cost < Money{} || assessed.occasion == FeeOccasion::reversal;
  book.fee_steps.push_back(corrects ? fee_step(row, FeeStep::corrected, cost)
                                    : charge_on_gain(before, row, assessed.occasion, unit));
  book.fee_steps.back().at = assessed.effective_at + (assessed.occasion == FeeOccasion::day_end ? -1 : 0);
}

std::vector<StatementFee> closed_fee_steps(const PeriodBook& book, Money unit) {
  std::vector<StatementFee> steps = book.fee_steps;
  for (StatementFee& step : steps)
    if (step.step == FeeStep::daily)
      step.base = Money::from_units(prorated_units(fee_base(step.base, step.rate).units(), 365, step.days));
  for (const FeeBalance& fee : book.fees) {
    const bool is_management = fee.kind == FactKind::management_fee;
    const Money accrued = is_management ? Money{} : whole_units(fee.accrued, unit).whole;
    const auto shows_terms = [&](const StatementFee& one) {
      return one.kind == fee.kind && one.source == fee.source && one.rate == fee.rate &&
             one.hurdle_rate.value_or(Ratio{}) == fee.hurdle_rate();
    };
    if (accrued == Money{} && (fee.rate == Ratio{} || std::ranges::any_of(steps, shows_terms))) continue;
    StatementFee& step = steps.emplace_back(fee_step(fee, is_management ? FeeStep::daily : FeeStep::accrued, accrued));
    if (!is_management) step.base = fee_base(fee.accrued, fee.rate);
    step.high_water_mark = fee.high_water_mark;
    if (fee.hurdle) step.hurdle = fee.hurdle->accrued;
  }
  std::ranges::stable_sort(steps, {}, [](const StatementFee& one) { return std::pair(one.kind, one.source); });
  return steps;
}

std::string fee_rate_text(const StatementFee& fee) {
  return Ratio::from_units(fee.rate.units() * 100).text() + (fee.kind == FactKind::management_fee ? "% a year" : "%");
}

std::string fee_calculation_text(const StatementFee& fee, Money unit, const Zone& zone) {
  const std::string base = money_text(fee.base, unit), above = " above the high-water mark of " +
                                                               money_text(fee.high_water_mark, unit) +
                                                               statement_hurdle_text(fee, unit);
  switch (fee.step) {
    case FeeStep::daily:
      return fee.days == 0 ? "No day has accrued"
                           : "Average equity of " + base + " for " + std::to_string(fee.days) + " of 365 days";
    case FeeStep::accrued_before:
      return "Less the accrual in earlier statements";
    case FeeStep::charged:
      return "Charged " + zone.date(fee.at.ns) + " on " + base + above;
    case FeeStep::accrued:
      return (fee.base == Money{} ? "No gain" : "Accrued on " + base) + above;
    case FeeStep::corrected:
      break;
  }
  return "Corrected " + zone.date(fee.at.ns);
}

}  // namespace tally

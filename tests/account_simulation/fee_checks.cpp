#include "tests/account_simulation/fee_checks.hpp"

#include <algorithm>
#include <cmath>

namespace tally::account_simulation {

// Before the performance fee of the current period.
long double FeeChecks::gross_equity(InvestorId investor, const Payer& payer) const {
  return approximately(oracle_.equity(investor)) + payer.performance_booked - payer.performance_charged;
}

long double FeeChecks::performance_accrued(InvestorId investor, const Payer& payer) const {
  return performance_rate_ * std::max(gross_equity(investor, payer) - payer.high_water_mark, 0.0L);
}

void FeeChecks::take(const Message& event) {
  if (const auto* set = std::get_if<FeeTermsSet>(&event)) {
    has_terms_ = true;
    for (const FeeTerms& terms : set->terms) {
      if (terms.kind == FactKind::performance_fee) performance_rate_ = approximately(terms.rate);
      if (terms.kind == FactKind::management_fee) management_rate_ = approximately(terms.rate);
    }
    for (const auto& [investor, holding] : oracle_.investors())
      if (investor != recipient()) payers_[investor].high_water_mark = std::max(approximately(oracle_.equity(investor)), 0.0L);
  }
  if (const auto* flow = std::get_if<InvestorLedgerUpdated>(&event); flow && has_terms_ && flow->investor != recipient())
    take_flow(*flow);
  const auto* fee = std::get_if<CashAttributed>(&event);
  if (!fee || (fee->kind != FactKind::performance_fee && fee->kind != FactKind::management_fee)) return;
  for (const CashRow& row : fee->rows) {
    if (row.investor == recipient()) continue;
    Payer& payer = payers_[row.investor];
    (fee->kind == FactKind::performance_fee ? payer.performance_booked : payer.management_booked) -= approximately(row.amount());
  }
}

// A withdrawal of a part of the net equity charges that part of the accrued fee, and shrinks the high-water mark by it.
void FeeChecks::take_flow(const InvestorLedgerUpdated& flow) {
  Payer& payer = payers_[flow.investor];
  const long double amount = approximately(flow.amount);
  if (flow.reason == LedgerReason::deposit) return void(payer.high_water_mark = std::max(payer.high_water_mark + amount, 0.0L));
  const long double accrued = performance_accrued(flow.investor, payer);
  const long double part = std::min(-amount / (gross_equity(flow.investor, payer) - accrued), 1.0L);
  payer.performance_charged += part * accrued;
  payer.high_water_mark *= 1 - part;
  ++payer.roundings;
}

void FeeChecks::end_day() {
  for (auto& [investor, payer] : payers_) {
    const long double equity = gross_equity(investor, payer) + payer.management_booked - payer.management_charged;
    const long double fee = std::max(equity, 0.0L) * management_rate_ / 365;
    payer.management_expected += fee;
    payer.largest_day = std::max(payer.largest_day, fee);
  }
}

void FeeChecks::check_charges() {
  for (auto& [investor, payer] : payers_) {
    const long double tolerance = 0.02L * ++payer.roundings;
    const long double accrued = performance_accrued(investor, payer);
    if (std::abs(payer.performance_booked - payer.performance_charged - accrued) > tolerance)
      violate("the performance fee is the rate times the gain above the high-water mark", investor, "has paid",
              std::to_string(payer.performance_booked), "instead of", std::to_string(payer.performance_charged + accrued));
    if (std::abs(payer.management_booked - payer.management_expected) > tolerance + payer.largest_day / 2)
      violate("the management fee is the sum of its daily accruals", investor, "has paid",
              std::to_string(payer.management_booked), "instead of", std::to_string(payer.management_expected));
    payer.performance_charged = payer.performance_booked;
    payer.management_charged = payer.management_booked;
    if (accrued >= 0.01L) payer.high_water_mark = approximately(oracle_.equity(investor));
  }
}

}  // namespace tally::account_simulation

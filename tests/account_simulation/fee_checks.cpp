#include "tests/account_simulation/fee_checks.hpp"

#include <algorithm>
#include <cmath>

#include "market/calendar/civil_day.hpp"

namespace tally::account_simulation {

// Before the performance fee of the current period.
long double FeeChecks::gross_equity(InvestorId investor, const Payer& payer) const {
  return approximately(oracle_.equity(investor)) + payer.performance_booked - payer.performance_charged;
}

long double FeeChecks::performance_accrued(InvestorId investor, const Payer& payer) const {
  return terms_of(investor).performance_rate * std::max(gross_equity(investor, payer) - payer.high_water_mark, 0.0L);
}

FeeChecks::Terms FeeChecks::terms_of(InvestorId investor) const {
  const auto found = terms_.find(terms_.contains(investor) ? investor : InvestorId{});
  return found == terms_.end() ? Terms{} : found->second;
}

void FeeChecks::take(const Message& event) {
  if (const auto* set = std::get_if<FeeTermsSet>(&event)) take_terms(*set);
  if (const auto* awaited = std::get_if<ClosingMarksAwaited>(&event)) awaited_ = awaited->day_end;
  if (std::holds_alternative<DayAccrued>(event))
    for (auto& [investor, payer] : payers_) payer.waiting_day = 0;
  if (const auto* flow = std::get_if<InvestorLedgerUpdated>(&event); flow && has_terms() && flow->investor != recipient())
    take_flow(*flow);
  if (const auto* cash = std::get_if<CashAttributed>(&event); cash && has_terms()) take_rows(*cash);
  const auto* closed = std::get_if<InvestorClosed>(&event);
  if (closed && closed->paid > Money{} && payers_.contains(closed->investor))
    check_charge(closed->investor, payers_.at(closed->investor));
}

// Other terms end the period, and a loss that is carried forward stays.
void FeeChecks::take_terms(const FeeTermsSet& set) {
  const InvestorId named = set.terms.front().investor;
  const Terms terms{approximately(set.terms.at(1).rate), approximately(set.terms.front().rate), set.terms.front().period_months};
  for (const auto& [investor, holding] : oracle_.investors()) {
    const bool applies = named.empty() ? !terms_.contains(investor) : investor == named;
    if (!applies || investor == recipient() || terms == terms_of(investor)) continue;
    Payer& payer = payers_[investor];
    check_charge(investor, payer);
    payer.high_water_mark = std::max(payer.high_water_mark, approximately(oracle_.equity(investor)));
  }
  terms_[named] = terms;
}

void FeeChecks::take_rows(const CashAttributed& cash) {
  for (const CashRow& row : cash.rows) {
    if (row.investor == recipient()) continue;
    Payer& payer = payers_[row.investor];
    const long double amount = approximately(cash.currency.empty() ? row.amount() : oracle_.in_dollars(row.amount()));
    if (cash.kind == FactKind::management_fee) payer.management_booked -= amount;
    if (cash.kind == FactKind::performance_fee)
      payer.performance_booked -= amount;
    else if (payer.closing_gain && cash.effective_at == month_end_)
      *payer.closing_gain += amount;
  }
}

void FeeChecks::end_month(InvestorId investor, Payer& payer) const {
  if (!payer.closing_gain) return;
  const long double gain = std::max(*payer.closing_gain, 0.0L), fee = gain * terms_of(investor).performance_rate;
  payer.closing_gain.reset();
  payer.performance_charged += fee;
  payer.high_water_mark += gain - fee;
  payer.management_charged = payer.management_booked;
  ++payer.roundings;
}

// A withdrawal of a part of the net equity charges that part of the accrued fee, and shrinks the high-water mark by it.
void FeeChecks::take_flow(const InvestorLedgerUpdated& flow) {
  Payer& payer = payers_[flow.investor];
  const long double amount = approximately(flow.amount);
  if (flow.reason == LedgerReason::deposit) return void(payer.high_water_mark = std::max(payer.high_water_mark + amount, 0.0L));
  end_month(flow.investor, payer);
  const long double accrued = performance_accrued(flow.investor, payer);
  const long double part = std::min(-amount / (gross_equity(flow.investor, payer) - accrued), 1.0L);
  payer.performance_charged += part * accrued;
  payer.high_water_mark *= 1 - part;
  payer.management_expected -= part * payer.waiting_day;  // that day is assessed on the equity that remains
  payer.waiting_day *= 1 - part;
  ++payer.roundings;
}

void FeeChecks::end_day(Time midnight) {
  const CivilDay next = civil_day(midnight.ns / ns_per_day);
  if (next.day == 1) month_end_ = midnight;
  for (auto& [investor, payer] : payers_) {
    end_month(investor, payer);
    const Terms terms = terms_of(investor);
    if (next.day == 1 && terms.months > 0 && (next.month - 1) % terms.months == 0)
      payer.closing_gain = gross_equity(investor, payer) - payer.high_water_mark;
    const long double equity = gross_equity(investor, payer) + payer.management_booked - payer.management_charged;
    const long double fee = std::max(equity, 0.0L) * terms.management_rate / 365;
    payer.management_expected += fee;
    payer.waiting_day = midnight == awaited_ ? fee : 0;
    payer.largest_day = std::max(payer.largest_day, fee);
  }
}

void FeeChecks::check_charges() {
  for (auto& [investor, payer] : payers_) check_charge(investor, payer);
}

void FeeChecks::check_charge(InvestorId investor, Payer& payer) const {
  end_month(investor, payer);
  const long double tolerance = 0.02L * ++payer.roundings;
  const long double accrued = performance_accrued(investor, payer);
  if (std::abs(payer.performance_booked - payer.performance_charged - accrued) > tolerance)
    violate("the performance fee is the rate times the gain above the high-water mark", investor, "has paid",
            std::to_string(payer.performance_booked), "instead of", std::to_string(payer.performance_charged + accrued));
  if (std::abs(payer.management_booked - payer.management_expected) > tolerance + payer.largest_day / 2)
    violate("the management fee is the sum of its daily accruals", investor, "has paid", std::to_string(payer.management_booked),
            "instead of", std::to_string(payer.management_expected));
  payer.performance_charged = payer.performance_booked;
  payer.management_charged = payer.management_booked;
  if (accrued >= 0.01L) payer.high_water_mark = approximately(oracle_.equity(investor));
}

}  // namespace tally::account_simulation

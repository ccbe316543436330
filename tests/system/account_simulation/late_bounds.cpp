// Tolerances for the test that runs one history twice: with punctual broker reports, and with late ones.
//
// Interest and account charges are allocated to the investors by their daily balances. A late report delays a fee correction,
// which changes those balances for some days, and thus each investor's share of a broker's posting.
#include "tests/system/account_simulation/late_bounds.hpp"

#include "actors/treasury/periods/calendar.hpp"
#include "actors/treasury/interest/cost_shares.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

bool is_shared_by_balance(FactKind kind) { return kind == FactKind::interest || kind == FactKind::account_charge; }

Money sum_of_absolute_amounts(const std::map<InvestorId, Money>& amounts) {
  Money sum;
  for (const auto& [investor, amount] : amounts) sum += abs(amount);
  return sum;
}

// The most interest that `balance` can earn or cost in one day. The first terms are those of the account's currency.
Money daily_interest_max(const TreasuryState& treasury, Money balance) {
  if (treasury.interest.empty()) return {};
  const InterestTerms& terms = treasury.interest.front();
  return scaled(balance, std::max(terms.credit_rate, terms.debit_rate), Ratio::whole(terms.days_per_year), Rounding::up);
}

// How far fees make the two runs' balances differ, summed over the investors and over the days that the posting covers.
Money summed_daily_fee_differences(const FactRecord& record, const CostHistory& late, const CostHistory& punctual) {
  Money sum;
  const Time from = record.fact.period_from.value();
  const std::int64_t days = (record.fact.effective_at - from) / ns_per_day;
  const CostPeriod period = record.period.value_or({from, from + days * ns_per_day, static_cast<std::uint32_t>(days)});
  for (std::uint32_t day = 0; day < period.days; ++day) {
    std::map<InvestorId, Money> differences;
    for (const CostHistory* run : {&late, &punctual})
      for (const accounting::DatedChange& change : run->fee_changes) {
        const Money amount = record.fact.kind == FactKind::interest ? change.cash : change.cash + change.unpaid;
        if (period_day_of(period, change.at) <= day) differences[change.investor] += run == &late ? amount : -amount;
      }
    sum += sum_of_absolute_amounts(differences);
  }
  return sum;
}

// The money that the late run's postings allocate to different investors than the punctual run's. Each posting counts separately,
// because a fee may be charged between two whose differences cancel.
Money differently_allocated_amount(const TreasuryState& treasury, const CostHistory& late, const CostHistory& punctual) {
  std::map<Time, std::map<InvestorId, Money>> postings{{Time{INT64_MAX}, {}}};
  for (const auto& [number, record] : treasury.facts.records)
    if (is_shared_by_balance(record.fact.kind)) postings.try_emplace(record.fact.effective_at);
  for (const CostHistory* run : {&late, &punctual})
    for (const accounting::DatedChange& change : run->share_changes) {
      const Money amount = change.cash + change.unpaid;
      postings.lower_bound(change.at)->second[change.investor] += run == &late ? amount : -amount;
    }
  Money sum;
  for (const auto& [at, differences] : postings) sum += sum_of_absolute_amounts(differences);
  return fraction_of(sum, 1, 2);
}

}  // namespace

void CostHistory::on_event(const Message& event) {
  if (const auto* assessed = get_if<FeesAssessed>(&event))
    for (const FeeBalance& row : assessed->rows)
      for (const InvestorId party : {row.investor, row.recipient})
        if (row.charged != Money{}) rounding[party] += one_cent;
  const auto* cash = get_if<CashAttributed>(&event);
  if (!cash) return;
  const bool is_share = is_shared_by_balance(cash->kind);
  if (!is_share && !is_fee(cash->kind)) return;
  for (const CashRow& row : cash->rows) {
    (is_share ? shares : fees)[row.investor] += row.amount();
    const accounting::DatedChange change{
        .at = cash->effective_at, .investor = row.investor, .cash = row.cash, .unpaid = row.amount() - row.cash};
    (is_share ? share_changes : fee_changes).push_back(change);
  }
}

Money daily_interest_on_fees(const TreasuryState& treasury, const CostHistory& one, const CostHistory& other) {
  std::map<InvestorId, Money> differences;
  for (const accounting::DatedChange& change : one.fee_changes) differences[change.investor] += change.cash;
  for (const accounting::DatedChange& change : other.fee_changes) differences[change.investor] -= change.cash;
  return daily_interest_max(treasury, fraction_of(sum_of_absolute_amounts(differences), 1, 2));
}

// If weights with the sum W change by D in total, a share of an amount changes by at most amount x D / W. If a posting was
// accrued daily, the accruals are its weights, and only the difference between the posting and the accruals is divided.
Money share_difference_max(const TreasuryState& treasury, const CostHistory& late, const CostHistory& punctual) {
  Money bound;
  if (treasury.facts.accruals.contains({})) {
    const Time end = treasury.day_end.value() + -ns_per_day;
    const FactRecord open{{}, {.kind = FactKind::interest, .effective_at = end, .period_from = start_of_month(treasury, end)}};
    bound = daily_interest_max(treasury, summed_daily_fee_differences(open, late, punctual));
  }
  for (const auto& [number, record] : treasury.facts.records) {
    if (!is_shared_by_balance(record.fact.kind) || record.holders->empty()) continue;
    Money weight_difference = summed_daily_fee_differences(record, late, punctual),
          amount_to_allocate = record.fact.broker_amount.value_or(Money{}), weights;
    for (const FactHolder& holder : *record.holders) weights += holder.weight;
    if (record.accrued) {
      weight_difference = daily_interest_max(treasury, weight_difference);
      bound += weight_difference;
      if (record.fact.broker_amount) amount_to_allocate -= weights;
    }
    bound += prorated(abs(amount_to_allocate), std::min(weight_difference, abs(weights)), abs(weights));
  }
  return bound;
}

// Fees cannot enlarge a difference between the runs. They only move a part of it to the fee's recipient. Each fee charge and each
// open accrual adds a cent, because the two runs may round it differently.
Money equity_difference_max(const TreasuryState& treasury, const CostHistory& late, const CostHistory& punctual,
                            InvestorId investor) {
  Money bound = differently_allocated_amount(treasury, late, punctual);
  if (bound == Money{}) return bound;
  if (punctual.rounding.contains(investor)) bound += punctual.rounding.at(investor);
  for (const auto& [payer, fees] : treasury.fees.balances)
    for (const FeeLine& line : fees.lines)
      if (payer == investor || line.balance.recipient == investor) bound += one_cent;
  return bound;
}

}  // namespace tally::account_simulation

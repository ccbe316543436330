// An investor's portfolio, and the valuations between which returns are measured. It is valued just before each cash flow, and at
// each period's start and end. An amount that is booked late restates the valuations since it was earned.
#include "node/views/statements/period_book.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/capital.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"

namespace tally {
namespace {

Money net_of_performance_fee(const FeeBalance& fee, Money equity) {
  if (fee.rate == Ratio{}) return equity;
  const Money gain = std::max(equity + fee.accrued - fee.high_water_mark - fee.accrued_hurdle(), Money{});
  return equity + fee.accrued - scaled(gain, fee.rate, Ratio::whole(1), Rounding::down);
}

// Distributes an amount over the time in which it was earned, weighted by equity. Almost none of it therefore falls on the days
// after a full withdrawal.
class EarningCurve {
 public:
  EarningCurve(const EarningTime& earned, const std::vector<CashFlow>& flows) : earned_(earned) {
    if (earned.from >= earned.to) return;
    auto flow = std::ranges::upper_bound(flows, earned.from, {}, &CashFlow::at);
    if (flow != flows.begin()) --flow;
    for (; flow != flows.end() && flow->at < earned.to; ++flow) {
      const Time at = std::max(flow->at, earned.from);
      const Money equity = std::max(flow->equity + flow->invested(), Money{});
      steps_.push_back({at, weight_until(at), equity.units() / millionth});
    }
    total_ = weight_until(earned.to);
  }

  // Returns the part earned before `at`. With `inclusive`, an amount earned exactly at `at` counts too.
  Money before(Time at, bool inclusive, const ValueAt& value) const {
    if (total_ == 0) return earned_.to < at || (inclusive && earned_.to == at) ? value(at) : Money{};
    return Money::from_units(prorated_units(value(at).units(), weight_until(std::min(at, earned_.to)), total_));
  }

 private:
  static constexpr Int128 millionth = 1'000'000'000'000;
  struct Step {
    Time at;
    Int128 weight_before = 0;
    Int128 equity = 0;
  };

  Int128 weight_until(Time at) const {
    const auto later = std::ranges::upper_bound(steps_, at, {}, &Step::at);
    if (later == steps_.begin()) return 0;
    const Step& step = *std::prev(later);
    return step.weight_before + step.equity * ((at - step.at) / ns_per_s);
  }

  EarningTime earned_;
  std::vector<Step> steps_;
  Int128 total_ = 0;
};

constexpr std::size_t facts_with_parts_max = 64;

// Records how much a fact (such as a dividend) adds to this valuation, and returns `amount`. For a reversal, returns the negative
// of the recorded total.
Money record_fact_part(PeriodBook& book, const EarningTime& earned, ValuationId valuation, Money amount) {
  if (earned.fact == 0 || valuation.first < earned.from || valuation.first > earned.to || valuation.second >= earned.entry)
    return amount;
  auto& parts = book.fact_parts[earned.fact];
  if (!earned.reverses)
    parts[valuation] += amount;
  else if (parts.contains(valuation))
    amount = -std::exchange(parts.at(valuation), {});
  if (book.fact_parts.size() > facts_with_parts_max) book.fact_parts.erase(book.fact_parts.begin());
  return amount;
}

// Marks the reversed cash flow, and returns its index.
std::optional<std::size_t> undo_flow(PeriodBook& book, const InvestorLedgerUpdated& reversal) {
  const auto original = std::find_if(book.flows.rbegin(), book.flows.rend(), [&](const CashFlow& flow) {
    return flow.booked_at == reversal.reverses && flow.invested() == -reversal.amount;
  });
  if (original == book.flows.rend()) return std::nullopt;
  if (original->role == FlowRole::final_payout) book.closed_at.reset();
  if (original->role == FlowRole::returns_only) original->amount = {};
  original->role = FlowRole::reversed;
  return static_cast<std::size_t>(book.flows.rend() - original) - 1;
}

// Inserts a cash flow at its value date, and returns its index. It is never placed before a final payout. A withdrawal is placed
// only where equity covers it, such as after a deposit on the same day.
std::optional<std::size_t> insert_dated_flow(PeriodBook& book, const InvestorLedgerUpdated& moved) {
  if (!moved.value_at || (book.closed_at && moved.amount < Money{})) return std::nullopt;
  std::vector<CashFlow>& flows = book.flows;
  auto position =
      std::ranges::find_if(flows, [&](const CashFlow& flow) { return flow.at >= moved.value_at && flow.is_valuation(); });
  const auto cannot_cover = [&](Money equity) { return moved.amount < Money{} && equity < -moved.amount; };
  for (auto flow = position; flow != flows.end(); ++flow) {
    if (flow->role == FlowRole::final_payout || cannot_cover(flow->equity)) position = flow;
    if (cannot_cover(flow->equity + flow->invested())) position = flow + 1;
  }
  if (position == flows.end()) return std::nullopt;
  for (PeriodBound* bound : {&book.period, &book.year, &book.end})
    if (std::cmp_greater(bound->flows, position - flows.begin())) ++bound->flows;
  const CashFlow dated{position->at,   position->equity + position->invested(), moved.amount, moved.at, FlowRole::returns_only,
                       position->entry};
  position = flows.insert(position->is_valuation() ? position : position + 1, dated);
  return static_cast<std::size_t>(position - flows.begin());
}

}  // namespace

Money PeriodBook::net_equity(const ValuationPrices& prices) const {
  return net_of_performance_fee(performance_fee, portfolio.value(prices).equity());
}

Money PeriodBook::net_gain(Money gain, const ValuationPrices& prices) const {
  if (performance_fee.rate == Ratio{}) return gain;
  const Money equity = portfolio.value(prices).equity() + end.late;
  return net_of_performance_fee(performance_fee, equity + gain) - net_of_performance_fee(performance_fee, equity);
}

void PeriodBook::add_shortfall(Time at, Offset entry, Money amount) {
  flows.push_back({at, -amount, {}, {}, FlowRole::ordinary, entry});
}

void PeriodBook::add_flow(Time at, Offset entry, const InvestorLedgerUpdated& moved, const ValuationPrices& prices) {
  const bool restates_past = restate_flow(moved), reverses = restates_past && moved.reverses;
  const bool deposits = moved.amount > Money{} && !reverses;
  awaits_assessment = !restates_past;
  if (deposits) closed_at.reset();
  CashFlow flow{at, deposits ? net_equity(prices) : portfolio.value(prices).equity(), moved.amount, moved.at};
  flow.entry = entry;
  if (closed_at) flow.role = FlowRole::final_payout;
  if (restates_past) {
    flow.role = reverses ? FlowRole::reversal : FlowRole::totals_only;
    flow.equity += moved.amount;
  }
  flows.push_back(flow);
  performance_fee.high_water_mark += moved.amount;  // until the treasury's assessment follows
  portfolio.balances[""].cash += moved.amount;
}

void PeriodBook::add_fee_flow(Time at, Offset entry, const ValuationPrices& prices) {
  const Money amount = std::exchange(new_fee_income, {});
  if (amount == Money{} || closed_at) return;
  flows.push_back({at, net_equity(prices) - amount, amount, {}, FlowRole::returns_only, entry});
  awaits_assessment = false;
}

void PeriodBook::add_valuation(Time at, Offset entry, const ValuationPrices& prices) {
  flows.push_back({at, net_equity(prices), {}, {}, FlowRole::totals_only, entry});
}

bool PeriodBook::restate_flow(const InvestorLedgerUpdated& moved) {
  const auto index = moved.reverses ? undo_flow(*this, moved) : insert_dated_flow(*this, moved);
  if (!index) return false;
  for (std::size_t i = *index + 1; i < flows.size(); ++i) flows[i].equity += moved.amount;
  for (PeriodBound* bound : {&period, &year, &end})
    if (bound->flows > *index) add_late(*bound, moved.amount);
  if (on_restated) on_restated({flows[*index].at, flows[*index].at}, [&](Time) { return moved.amount; });
  return true;
}

bool PeriodBook::add_assessment(const FeeBalance& row, FeeOccasion occasion, Time at) {
  if (row.kind == FactKind::performance_fee) performance_fee = row;
  const auto known =
      std::ranges::find_if(fees, [&](const FeeBalance& fee) { return fee.kind == row.kind && fee.source == row.source; });
  (known == fees.end() ? fees.emplace_back() : *known) = row;
  return std::exchange(awaits_assessment, false) && occasion == FeeOccasion::flow && flows.back().at == at;
}

void PeriodBook::revalue_flow(Offset entry, const ValuationPrices& prices) {
  flows.back().equity = net_equity(prices) - new_fee_income - flows.back().amount;
  flows.back().entry = entry;
}

int PeriodBook::add_change(const LedgerChange& change, Multiplier multiplier) {
  if (change.row && change.row->earned) performance_fee.high_water_mark += change.row->amount();
  const int opened = portfolio.apply(change, change.subscription, multiplier);
  if (opened != 0) flat_since = portfolio.positions.empty() ? std::optional(change.at) : std::nullopt;
  return opened;
}

// Only fee income can be earned before the first deposit. Any other amount counts from that deposit at the earliest.
bool PeriodBook::restate(EarningTime earned, const ValueAt& value) {
  const bool starts_empty = !flows.empty() && flows.front().equity == Money{};
  if (starts_empty && earned.kind != EarningKind::fee) earned.to = std::max(earned.to, flows.front().at);
  const EarningCurve curve(earned, flows);
  if (on_restated) on_restated(earned, [&](Time at) { return curve.before(at, false, value); });
  if (earned.from > std::max({flows.empty() ? end.at : flows.back().at, period.at, year.at, end.at})) return false;
  std::pair<ValuationId, Money> last;
  bool flow_is_later = false;  // orders a flow and an amount that have the same time
  for (auto flow = std::ranges::lower_bound(flows, earned.from, {}, &CashFlow::at); flow != flows.end(); ++flow) {
    if (flow->at == earned.to && !(starts_empty && flow == flows.begin()))
      flow_is_later =
          flow_is_later || flow->entry >= earned.entry || (earned.kind == EarningKind::income && flow->amount < Money{});
    // Cash flows of the same journal entry are adjusted by the same amount.
    const ValuationId valuation{flow->at, flow->entry};
    const Money amount = curve.before(flow->at, flow_is_later, value);
    if (valuation != last.first || (!earned.reverses && amount != last.second))
      last = {valuation, record_fact_part(*this, earned, valuation, amount)};
    flow->equity += last.second;
  }
  Offset index = 0;
  for (PeriodBound* bound : {&period, &year, &end})
    add_late(*bound, record_fact_part(*this, earned, {bound->at, index++}, curve.before(bound->at, false, value)));
  return true;
}

void PeriodBook::add_late(PeriodBound& bound, Money amount) const {
  bound.late += amount;
  if (end.at != PeriodBound{}.at) bound.later += amount;
}

void PeriodBook::close(const InvestorClosed& closed) {
  const bool is_supplement = closed_at && is_supplementary_payout(closed.key);
  if (!is_supplement) closed_at = closed.at;
  if (is_supplement && closed.paid > Money{}) later_payouts.push_back({closed.at, closed.paid});
  if (!flows.empty() && closed.paid > Money{}) flows.back().role = FlowRole::final_payout;
}

}  // namespace tally

#include "node/statements/period_book.hpp"

#include <algorithm>
#include <utility>

#include "actors/capital.hpp"

namespace tally {
namespace {

Money net_of_performance_fee(const FeeBalance& fee, Money equity) {
  if (fee.rate == Ratio{}) return equity;
  const Money gain = std::max(equity + fee.accrued - fee.high_water_mark, Money{});
  return equity + fee.accrued - scaled(gain, fee.rate, Ratio::whole(1), Rounding::down);
}

// Spreads an amount over its span by equity x time, so that hardly any falls on the days after a full withdrawal.
class EarningCurve {
 public:
  EarningCurve(const EarnedAmount& earned, const std::vector<CashFlow>& flows) : earned_(earned) {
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

  // With `inclusive`, an amount of that very instant counts too.
  Money before(Time at, bool inclusive) const {
    if (at > earned_.until) return {};
    if (total_ == 0) return earned_.to < at || (inclusive && earned_.to == at) ? earned_.amount : Money{};
    return Money::from_units(prorated_units(earned_.amount.units(), weight_until(std::min(at, earned_.to)), total_));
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

  EarnedAmount earned_;
  std::vector<Step> steps_;
  Int128 total_ = 0;
};

}  // namespace

Money PeriodBook::net_equity(const ValuationPrices& prices) const {
  return net_of_performance_fee(performance_fee, portfolio.value(prices).equity());
}

void PeriodBook::add_flow(Time at, const InvestorLedgerUpdated& moved, const ValuationPrices& prices) {
  const bool reverses = moved.reverses && undo_flow(moved);
  const bool deposits = moved.amount > Money{} && !reverses;
  awaits_assessment = !reverses;
  if (deposits) closed_at.reset();
  CashFlow flow{at, deposits ? net_equity(prices) : portfolio.value(prices).equity(), moved.amount, moved.at};
  if (closed_at) flow.role = FlowRole::last;
  if (reverses) {
    flow.role = FlowRole::reversal;
    flow.equity += moved.amount;
  }
  flows.push_back(flow);
  performance_fee.high_water_mark += moved.amount;  // until the treasury's assessment follows
  portfolio.balances[""].cash += moved.amount;
}

bool PeriodBook::undo_flow(const InvestorLedgerUpdated& reversal) {
  const auto mistake = std::find_if(flows.rbegin(), flows.rend(), [&](const CashFlow& flow) {
    return flow.booked_at == reversal.reverses && flow.invested() == -reversal.amount;
  });
  if (mistake == flows.rend()) return false;
  if (std::exchange(mistake->role, FlowRole::mistake) == FlowRole::last) closed_at.reset();
  const auto next = static_cast<std::size_t>(flows.rend() - mistake);
  for (std::size_t i = next; i < flows.size(); ++i) flows[i].equity += reversal.amount;
  for (PeriodBound* bound : {&period, &year, &end})
    if (bound->flows >= next) add_late(*bound, reversal.amount);
  return true;
}

bool PeriodBook::add_assessment(const FeeBalance& row, FeeOccasion occasion, Time at) {
  if (row.kind == FactKind::performance_fee) performance_fee = row;
  const auto known =
      std::ranges::find_if(fees, [&](const FeeBalance& fee) { return fee.kind == row.kind && fee.source == row.source; });
  (known == fees.end() ? fees.emplace_back() : *known) = row;
  return std::exchange(awaits_assessment, false) && occasion == FeeOccasion::flow && flows.back().at == at;
}

void PeriodBook::revalue_flow(const ValuationPrices& prices) { flows.back().equity = net_equity(prices) - flows.back().amount; }

int PeriodBook::add_change(const LedgerChange& change, Multiplier multiplier) {
  if (change.row && change.row->earned) performance_fee.high_water_mark += change.row->amount();
  const int opened = portfolio.apply(change, change.subscription, multiplier);
  if (opened != 0) flat_since = portfolio.positions.empty() ? std::optional(change.at) : std::nullopt;
  return opened;
}

// The performance fee on the amount moves with it. Nothing is earned before the first deposit.
bool PeriodBook::restate(const EarnedAmount& earned, const ValuationPrices& prices) {
  if (flows.empty() || earned.from > std::max({flows.back().at, period.at, year.at, end.at})) return false;
  EarnedAmount net = earned;
  net.to = std::max(earned.to, flows.front().at);
  if (performance_fee.rate != Ratio{}) {
    const Money equity = portfolio.value(prices).equity() + end.late;
    net.amount =
        net_of_performance_fee(performance_fee, equity + earned.amount) - net_of_performance_fee(performance_fee, equity);
  }
  const EarningCurve curve(net, flows);
  bool withdrawn = false;  // an amount precedes a withdrawal of the same instant, and follows a deposit
  for (auto flow = std::ranges::lower_bound(flows, earned.from, {}, &CashFlow::at); flow != flows.end(); ++flow) {
    withdrawn = withdrawn || (flow->at == net.to && flow->amount < Money{});
    flow->equity += curve.before(flow->at, withdrawn);
  }
  for (PeriodBound* bound : {&period, &year, &end}) add_late(*bound, curve.before(bound->at, false));
  return true;
}

void PeriodBook::add_late(PeriodBound& bound, Money amount) const {
  bound.late += amount;
  if (end.at != PeriodBound{}.at) bound.later += amount;
}

void PeriodBook::close(const InvestorClosed& closed) {
  closed_at = closed.at;
  if (!flows.empty() && closed.paid > Money{}) flows.back().role = FlowRole::last;
}

}  // namespace tally

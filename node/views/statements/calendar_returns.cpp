// Daily and monthly returns from the samples of an EquityHistory.
#include <algorithm>

#include "actors/rules/capital.hpp"
#include "market/lots/ledger_changes.hpp"
#include "node/views/statements/equity_history.hpp"

namespace tally {
namespace {

// The valuation of one book (an investor, a source or the account) at the start or end of a period. The default value means that
// the book did not exist yet.
struct BoundaryValuation {
  Money equity{};
  Money net_deposits{};
  double growth = 1;
  Money measured{};  // the restated equity, on which returns are measured
  Offset entry = 0;  // the last journal entry included

  bool is_opened() const { return entry != 0; }
};

// At the end of a day, the booked accruals replace the estimate of the performance fee, as in a statement.
BoundaryValuation boundary_valuation(const EquitySample* sample, std::size_t index, Money unit) {
  if (!sample || index >= sample->books.size()) return {};
  const SampledEquity& book = sample->books[index];
  if (std::isnan(book.growth) && book.equity + book.accrued == 0 && book.net_deposits == 0) return {};
  BoundaryValuation bound{sampled_money(book.equity + book.accrued, unit), sampled_money(book.net_deposits, unit), book.growth};
  const double estimated = book.equity - book.unassessed_fee + book.late;
  const double measured =
      sample->ends_day ? book.equity + (book.accrued - book.fee_income) + book.accrued_late + book.late : estimated;
  if (estimated >= sampled_units(unit)) bound.growth *= measured / estimated;
  if (std::isnan(bound.growth) && book.equity == 0 && book.net_deposits == 0) bound.growth = 1;  // a recipient's first fee
  bound.measured = Money::from_units(static_cast<Int128>(measured));
  bound.entry = sample->entry;
  return bound;
}

// Chains the growth over the period's cash flows. Returns NaN if the return is undefined, or if some flows are no longer kept.
double growth_over_flows(const BoundaryValuation& start, const BoundaryValuation& end, const std::vector<CashFlow>& flows,
                         Money unit) {
  if (flows.size() >= EquityHistory::open_flows_max && flows.front().entry > start.entry) return NAN;
  GrowthChain chain(start.measured);
  for (const CashFlow& flow : flows) {
    if (flow.entry <= start.entry)
      chain = GrowthChain(start.measured, flow.role == FlowRole::final_payout);
    else if (flow.entry <= end.entry)
      chain.add(flow, unit);
  }
  return chain.growth(end.measured, unit).value_or(NAN);
}

// A period can have a return although the growth since inception is undefined: after negative equity, or without any deposit.
PeriodPerformance performance_between(std::string period, const BoundaryValuation& start, const BoundaryValuation& end,
                                      const PeriodBook* book, Money unit) {
  const bool idle = start.equity == Money{} && end.equity == Money{} && start.growth == end.growth;
  double growth = !idle && start.growth > 0 ? end.growth / start.growth : NAN;
  if (!book) return {std::move(period), return_of_growth(growth)};
  if (std::isnan(growth)) growth = growth_over_flows(start, end, book->flows, unit);
  return {std::move(period), return_of_growth(growth), end.equity - start.equity - end.net_deposits + start.net_deposits};
}

}  // namespace

void EquityHistory::apply_day_end_accrual(const Message& event) {
  const auto* cash = get_if<CashAttributed>(&event);
  for (AccrualWindow& window : accruing_) {
    if (!window.belongs_to_day(event)) continue;
    EquitySample& day_end = *samples_.find(window.day_end());
    if (std::holds_alternative<FillSplit>(event))
      for_each_ledger_change(event, [&](const LedgerChange& fill) { add_last_fill(fill, day_end); });
    if (!cash) continue;
    std::vector<SampledEquity>& books = day_end.books;
    for (const CashRow& row : cash->rows)
      for (const std::size_t index : {std::size_t{0}, book_index_.at(row.investor)}) {
        if (index >= books.size()) books.resize(index + 1);  // a recipient's first fee
        const double amount = sampled_units(in_account_currency(row.amount(), prices_.rate(cash->currency)));
        books[index].accrued += amount;
        if (row.earned && index != 0) books[index].fee_income += amount;
      }
  }
}

void EquityHistory::add_last_fill(const LedgerChange& fill, EquitySample& day_end) {
  Portfolio traded;
  traded.apply(fill, {}, lots_.multiplier(fill.product));
  const auto add = [&](std::size_t index, Money gain) {
    if (index < day_end.books.size()) day_end.books[index].accrued += sampled_units(gain);
  };
  const Money gain = traded.value(prices_).equity();
  add(0, gain);
  add(book_index_.at(fill.investor), gain);
  if (const auto follower = followers_.find(fill.subscription); follower != followers_.end())
    add(follower->second.book, gain - (fill.currency.empty() ? fill.residual : Money{}));
}

void EquityHistory::close_month(const PeriodSeal& seal) {
  const EquitySample* start = samples_.find(seal.from);
  const EquitySample* end = samples_.find(seal.to);
  if (!end || (!start && seal.from > started_at_)) return;
  const Money unit = books_.account.minimum_unit;
  for (std::size_t index = 0; index < end->books.size(); ++index)
    all_[index].closed_months[seal.period] = performance_between(seal.period, boundary_valuation(start, index, unit),
                                                                 boundary_valuation(end, index, unit), &all_[index].period, unit);
}

const EquitySample* EquityHistory::last_sample(std::optional<Time> to) const {
  if (!latest_) return nullptr;
  if (!to || latest_->at <= *to) return &*latest_;
  const auto later = std::ranges::upper_bound(samples_.all(), *to, {}, &EquitySample::at);
  return later == samples_.all().begin() ? nullptr : &*std::prev(later);
}

PerformanceReport EquityHistory::performance(const EquityQuery& query) const {
  const EquitySample* last = last_sample(query.to);
  const std::optional<std::size_t> index = index_of(query);
  if (!last || !index) return {};
  const auto bound = [&](const EquitySample* one) { return boundary_valuation(one, *index, books_.account.minimum_unit); };
  if (!bound(last).is_opened()) return {};
  const auto between = [&](const std::string& period, const EquitySample* start, const EquitySample* end) {
    if (!query.source && end != last && all_[*index].closed_months.contains(period)) return all_[*index].closed_months.at(period);
    return performance_between(period, bound(start), bound(end), query.source ? nullptr : &all_[*index].period,
                               books_.account.minimum_unit);
  };
  const Zone& zone = samples_.zone();
  const auto month_of = [&](Time at) { return zone.date(at.ns).substr(0, 7); };
  const Time since = std::max(all_[*index].first_flow.at, started_at_);
  PerformanceReport report{last->at, since, between("all", nullptr, last)};

  const Time day_start{zone.day_start(std::max(last->at + -1, since).ns)};
  if (day_start <= started_at_) report.today = between(zone.date(day_start.ns), nullptr, last);
  const EquitySample* month_start = nullptr;
  for (const EquitySample& one : samples_.all()) {
    if (one.at > last->at) break;
    if (one.at == day_start) report.today = between(zone.date(day_start.ns), &one, last);
    if (!one.ends_month || !bound(&one).is_opened()) continue;
    const std::string month = month_of(one.at + -2 * ns_per_day);  // the zone may have changed since
    if (!report.months.empty() && report.months.back().period == month) continue;
    report.months.push_back(between(month, month_start, &one));
    month_start = &one;
  }
  if (report.months.empty() || report.months.back().period != month_of(last->at))
    report.months.push_back(between(month_of(last->at), month_start, last));
  return report;
}

std::vector<InvestorReturn> EquityHistory::investor_returns(std::optional<Time> to) const {
  const EquitySample* last = last_sample(to);
  std::vector<InvestorReturn> rows;
  for (const auto& [investor, index] : book_index_)
    if (const BoundaryValuation bound = boundary_valuation(last, index, books_.account.minimum_unit); bound.is_opened())
      rows.push_back({investor, return_of_growth(bound.growth)});
  std::ranges::sort(rows, {}, &InvestorReturn::investor);
  return rows;
}

std::optional<Ratio> EquityHistory::composite_return(const std::vector<InvestorId>& investors, std::optional<Time> to) const {
  struct Step {
    double gain = 0, equity = 0;
  };
  std::map<Time, Step> steps;
  for (const InvestorId investor : investors) {
    const std::vector<EquityChartPoint> curve = points({investor, {}, to});
    for (std::size_t i = 1; i < curve.size(); ++i) {
      const EquityChartPoint &before = curve[i - 1], &after = curve[i];
      if (!before.time_weighted || !after.time_weighted || *before.time_weighted <= Ratio::whole(-1)) continue;
      const double change = static_cast<double>((*after.time_weighted - *before.time_weighted).units()) /
                            static_cast<double>((Ratio::whole(1) + *before.time_weighted).units());
      steps[after.at].gain += change * sampled_units(before.equity);
      steps[after.at].equity += sampled_units(before.equity);
    }
  }
  double growth = 1;
  for (const auto& [at, step] : steps) growth *= step.equity > 0 ? 1 + step.gain / step.equity : 1;
  return steps.empty() ? std::nullopt : return_of_growth(growth);
}

}  // namespace tally

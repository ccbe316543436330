// Time-weighted returns of the account, of investors and of signal sources.
#include "app/gateway/charts/charts.hpp"
#include "app/gateway/reads/history_query.hpp"
#include "app/gateway/reads/requested_plan.hpp"
#include "node/views/statements/equity_history.hpp"

namespace tally {
namespace {

constexpr int performance_poll_ms = 700;

// Selects the account, an investor or a signal source. Returns nullopt for a source that nobody follows.
std::optional<EquityQuery> performance_subject(QueryContext& query) {
  EquityQuery subject;
  if (!query.now) subject.to = query.account.at();
  const auto source = query.followed_source();
  if (const auto investor = query.investor(); investor && !source) {
    for (const InvestorStatement& one : query.account.statement().investors)
      if (one.investor.text() == *investor) subject.investor = one.investor;
    if (!subject.investor)
      throw NotFound("investor '" + *investor + "' not found. An investor exists from their first deposit on");
  } else if (source) {
    for (const SourcePnl& one : query.account.statement().sources)
      if (one.source.text() == *source) subject.source = one.source;
    if (!subject.source) return std::nullopt;
  }
  return subject;
}

// Calls `visit` with the equity history and the query for it. HistoryRequest first unlocks the account's state, because the
// history may still be loading.
template <class Visit>
void visit_equity_history(QueryContext& query, Visit visit) {
  std::optional<EquityQuery> subject = performance_subject(query);
  const HistoryRequest request(query);
  if (!subject) return;
  subject->from = request.filter.from;
  if (const auto& to = request.filter.to) subject->to = std::min(*to, subject->to.value_or(*to));
  query.charts->read_history(request.account, query.may_wait, [&](const EquityHistory& history) { visit(history, *subject); });
}

Keyed<PerformanceReport> shown_performance(QueryContext& query) {
  PerformanceReport report;
  visit_equity_history(query,
                       [&](const EquityHistory& history, const EquityQuery& subject) { report = history.performance(subject); });
  return {{"", std::move(report)}};
}

Keyed<InvestorReturn> listed_investor_returns(QueryContext& query) {
  Keyed<InvestorReturn> rows;
  visit_equity_history(query, [&](const EquityHistory& history, const EquityQuery& subject) {
    for (const InvestorReturn& row : history.investor_returns(subject.to)) rows.emplace_back(row.investor.text(), row);
  });
  return rows;
}

Keyed<PeriodPerformance> shown_plan_performance(QueryContext& query) {
  const PlanId plan = requested_plan(query).name;
  std::vector<InvestorId> investors;
  for (const auto& [investor, follower] : query.account.states().state<Treasury>(query.account.account()).plans.followers)
    if (follower.plan == plan) investors.push_back(investor);
  PeriodPerformance total{"all"};
  visit_equity_history(query, [&](const EquityHistory& history, const EquityQuery& subject) {
    total.time_weighted = history.composite_return(investors, subject.to);
  });
  return {{"", total}};
}

Keyed<SourceReturn> listed_source_returns(QueryContext& query) {
  Keyed<SourceReturn> rows;
  visit_equity_history(query, [&](const EquityHistory& history, const EquityQuery& subject) {
    for (const SourceReturn& row : history.source_returns(subject.to)) rows.emplace_back(row.source.text(), row);
  });
  return rows;
}

Keyed<EquityChartPoint> listed_source_equity(QueryContext& query) {
  Keyed<EquityChartPoint> rows;
  visit_equity_history(query, [&](const EquityHistory& history, const EquityQuery& subject) {
    for (const EquityChartPoint& point : history.points(subject)) rows.emplace_back(exact_iso_time(point.at), point);
  });
  return rows;
}

Read performance_read(std::string path, std::string summary, Visibility visibility) {
  return read_of<PerformanceReport>(std::move(path), std::move(summary), visibility, false, shown_performance)
      .polled_every(performance_poll_ms);
}

}  // namespace

std::vector<Read> performance_reads() {
  return {
      performance_read("performance", "The account's return and P&L: in total, today and by month",
                       Visibility::operators_and_auditors),
      performance_read("investors/{investor}/performance", "An investor's return and P&L: in total, today and by month",
                       Visibility::by_investors),
      performance_read("sources/{source}/performance", "The track record of a strategy or signal provider",
                       Visibility::by_investors_and_providers),
      read_of<PeriodPerformance>("plans/{plan}/performance", "The time-weighted return of a plan's present investors together",
                                 Visibility::operators_and_auditors, false, shown_plan_performance)
          .polled_every(performance_poll_ms),
      read_of<InvestorReturn>("performance/investors", "Each investor's time-weighted return", Visibility::operators_and_auditors,
                              true, listed_investor_returns)
          .polled_every(performance_poll_ms),
      read_of<SourceReturn>("performance/sources",
                            "Return, maximum drawdown and a short curve of each strategy and signal provider",
                            Visibility::operators_and_auditors, true, listed_source_returns)
          .polled_every(performance_poll_ms),
      read_of<EquityChartPoint>("sources/{source}/equity", "Equity and return of the capital that follows a source, oldest first",
                                Visibility::operators_and_auditors, true, listed_source_equity,
                                {{"from", "Start of the range, and the base of the returns"}, {"to", "End of the range"}})
          .polled_every(performance_poll_ms),
  };
}

}  // namespace tally

// Equity curves, and P&L by signal source.
#include <algorithm>

#include "app/gateway/charts/chart_rows.hpp"
#include "app/gateway/charts/charts.hpp"
#include "app/gateway/reads/read.hpp"
#include "node/views/investor_in_books.hpp"
#include "node/views/statement_sums.hpp"

namespace tally {
namespace {

struct WorthRow {
  Time at;
  Money worth;    // equity
  Money paid_in;  // net deposits
};
BOOST_DESCRIBE_STRUCT(WorthRow, (), (at, worth, paid_in))

struct SourcePnlRow : SourcePnl {
  bool strategy = false;  // a strategy of this account has signalled under this name
};
BOOST_DESCRIBE_STRUCT(SourcePnlRow, (SourcePnl), (strategy))

Keyed<WorthRow> equity_curve(QueryContext& query) {
  EquityQuery wanted;
  if (const auto name = query.investor()) {
    wanted.investor = investor_in_books(query.account.books(), *name);
    if (!wanted.investor) return {};
  }
  if (!query.now) wanted.to = query.account.at();
  Keyed<WorthRow> rows;
  for (const EquityChartPoint& point : query.charts->equity(query.account.account(), wanted).points)
    rows.push_back({exact_iso_time(point.at), {point.at, point.equity, point.net_deposits}});
  return rows;
}

std::vector<SourcePnl> visible_source_pnl(QueryContext& query) {
  const auto only = query.investor();
  const AccountStatement& all = query.account.statement();
  if (!only) return all.sources;
  for (const InvestorStatement& investor : all.investors)
    if (*only == investor.investor.text()) return pnl_by_source({&investor, 1});
  return {};
}

Keyed<SourcePnlRow> source_pnl(QueryContext& query) {
  std::map<std::string, SourcePnlRow> sums;
  for (const SourcePnl& row : visible_source_pnl(query)) sums.emplace(row.source.text(), SourcePnlRow{row});
  for (const auto& [key, decision] : query.account.happenings().decisions())
    if (const auto row = sums.find(std::string(key.first.text())); row != sums.end()) row->second.strategy = true;
  return {sums.begin(), sums.end()};
}

}  // namespace

std::vector<Read> chart_reads() {
  return {
      read_of<WorthRow>("investors/{investor}/worth", "An investor's equity curve, oldest first", Visibility::by_investors, true,
                        equity_curve)
          .refreshed_every(1'000),
      read_of<WorthRow>("worth", "Total equity curve of all investors, oldest first", Visibility::operators_and_auditors, true,
                        equity_curve)
          .refreshed_every(1'000),
      read_of<SourcePnlRow>("sources", "P&L of each strategy and signal provider (investors: of their own subscriptions)",
                            Visibility::by_investors, true, source_pnl, {{"investor", "Filter by investor"}})
          .with_prices()
          .refreshed_every(500),
  };
}

}  // namespace tally

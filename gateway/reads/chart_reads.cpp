// Equity curves, and P&L by signal source.
#include <algorithm>

#include "actors/stake_changes.hpp"
#include "gateway/charts/chart_rows.hpp"
#include "gateway/charts/charts.hpp"
#include "gateway/reads/read.hpp"

namespace tally {
namespace {

struct WorthRow {
  Time at;
  Money worth;    // equity
  Money paid_in;  // net deposits
};
BOOST_DESCRIBE_STRUCT(WorthRow, (), (at, worth, paid_in))

// The sums over the subscriptions that follow one source, in the account's currency at the present rates.
struct SourcePnlRow {
  SignalSourceId source;
  bool strategy = false;  // a strategy of this account has signalled under this name
  std::uint32_t subscriptions = 0;
  std::uint32_t open_positions = 0;
  Money equity;
  Money realized;
  Money unrealized;
  Money fees;
  Money income;  // dividends, funding and other facts; a cost is negative
  Money net;     // realized + unrealized - fees + income
};
BOOST_DESCRIBE_STRUCT(SourcePnlRow, (),
                      (source, strategy, subscriptions, open_positions, equity, realized, unrealized, fees, income, net))

Keyed<WorthRow> equity_curve(QueryContext& query) {
  EquityQuery wanted;
  if (const auto name = query.investor()) {
    for (const auto& [investor, flows] : query.account.books().flows)
      if (investor.text() == *name) wanted.investor = investor;
    if (!wanted.investor) return {};
  }
  if (!query.now) wanted.to = query.account.at();
  Keyed<WorthRow> rows;
  for (const EquityChartPoint& point : query.charts->equity(query.account.account(), wanted).points)
    rows.push_back({exact_iso_time(point.at), {point.at, point.equity, point.net_deposits}});
  return rows;
}

void add_to_source(SourcePnlRow& row, const SubscriptionStatement& line) {
  const auto in_account = [&](Money amount) {
    return line.currency.empty() ? amount : in_account_currency(amount, line.rate.value_or(Price{}));
  };
  row.source = line.source;
  ++row.subscriptions;
  row.open_positions += line.position == Quantity{} ? 0 : 1;
  row.equity += line.virtual_capital;
  row.realized += in_account(line.realized);
  row.unrealized += in_account(line.unrealized);
  row.fees += in_account(line.fees);
  for (const KindAmount& income : line.income) row.income += income.amount;
  row.net = row.realized + row.unrealized - row.fees + row.income;
}

Keyed<SourcePnlRow> source_pnl(QueryContext& query) {
  const auto only = query.investor();
  std::map<std::string, SourcePnlRow> sums;
  for (const InvestorStatement& investor : query.account.statement().investors)
    if (!only || *only == investor.investor.text())
      for (const SubscriptionStatement& line : investor.subscriptions) add_to_source(sums[std::string(line.source.text())], line);
  for (const auto& [key, decision] : query.account.happenings().decisions())
    if (const auto row = sums.find(std::string(key.first.text())); row != sums.end()) row->second.strategy = true;
  return {sums.begin(), sums.end()};
}

}  // namespace

std::vector<Read> chart_reads() {
  return {
      read_of<WorthRow>("investors/{investor}/worth", "An investor's equity curve, oldest first", Visibility::by_investors, true,
                        equity_curve)
          .each(1'000),
      read_of<WorthRow>("worth", "Total equity curve of all investors, oldest first", Visibility::by_nobody_else, true,
                        equity_curve)
          .each(1'000),
      read_of<SourcePnlRow>("sources", "P&L of each strategy and signal provider (investors: of their own subscriptions)",
                            Visibility::by_investors, true, source_pnl, {{"investor", "Filter by investor"}})
          .with_prices()
          .each(500),
  };
}

}  // namespace tally

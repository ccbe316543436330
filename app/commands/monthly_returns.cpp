#include "app/commands/monthly_returns.hpp"

#include "app/commands/row_table.hpp"
#include "messages/money_text.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/equity_history.hpp"
#include "node/views/statements/statement_tables.hpp"
#include "node/views/accounting_rows.hpp"

namespace tally {
namespace {

Table monthly_returns_table(const PerformanceReport& report, Money unit) {
  std::vector<PeriodPerformance> rows = report.months;
  if (report.today) rows.push_back(*report.today);
  rows.push_back(report.total);
  ListColumns<PeriodPerformance> columns{
      {{"PERIOD"}, &PeriodPerformance::period},
      {{"TIME-WEIGHTED", true}, [](const auto& row) { return return_text(row.time_weighted, "undefined"); }}};
  if (report.total.profit)
    columns.emplace_back(Column{"NET P&L", true}, [&](const auto& row) { return money_text(*row.profit, unit); });
  return row_table(rows, columns);
}

}  // namespace

void print_monthly_returns(const CommandLine& line, std::optional<InvestorId> investor, std::optional<SignalSourceId> source) {
  const OpenedJournal opened = open_journal(line.where);
  EquityHistory history;
  history.follow(report_source(opened, line.where), std::atomic<bool>{false});
  const EquityQuery query{.investor = investor, .source = source};
  if (!history.knows(query))
    throw NotFound(source ? "nobody follows the source '" + std::string(source->text()) + "'. See `tally subscription list`"
                          : "there is no investor '" + std::string(investor->text()) + "'. `tally statement` lists them");
  const PerformanceReport report = history.performance(query);
  const Money unit = history.books().account.minimum_unit;
  boost::json::value json = state_json(report);
  if (!source) return print(line, json, monthly_returns_table(report, unit));

  ShardReading reading(*opened.journal, opened.account);
  const ProviderShare share = provider_share_of(reading, history.books(), source->text());
  json.as_object()["share"] = state_json(share);
  print(line, json, monthly_returns_table(report, unit));
  if (!line.json && (share.rate || share.earned + share.accrued != Money{}))
    std::cout << "\nProvider's share: paid " << money_text(share.paid, unit) << ", due " << money_text(share.due, unit)
              << ", accrued " << money_text(share.accrued, unit) << '\n';
}

}  // namespace tally

// Final checks of the accounting simulation. They compare the reports built from the journal (yearly export, returns, period
// books and history index) with the model broker and with the oracle, an independent ledger.
#include "tests/system/account_simulation/report_checks.hpp"

#include <cmath>

#include "node/views/history/history_index.hpp"
#include "node/views/statements/reports.hpp"
#include "node/views/compared_books.hpp"

namespace tally::account_simulation {
namespace {

using InvestorTransfers = std::map<InvestorId, std::vector<Money>>;

// Once an investor holds only dollars, their gains and income explain their whole P&L.
void check_yearly_export(const ReportSource& source, const AccountingOracle& oracle, const InvestorTransfers& transfers) {
  std::map<InvestorId, Money> explained;
  const YearlyExport year = yearly_export(source, std::nullopt, "2024");
  for (const RealizedGain& gain : year.gains) explained[gain.investor] += gain.gain;
  for (const IncomeTotal& income : year.income)
    if (income.kind != "return_of_capital" && income.kind != "cash_in_lieu")
      explained[income.investor] += income.amount;  // the gains already include the two other kinds
  for (const auto& [investor, amounts] : transfers)
    for (const Money amount : amounts) explained[investor] += amount;
  for_each_statement(source, "2024", [&](const PeriodStatement& statement) {  // an opening balance includes its old gains
    for (const StatementLine& line : statement.lines)
      if (line.key == "gains_before_import") explained[statement.investor] += line.amount;
  });
  for (const auto& [id, holding] : oracle.subscriptions())
    if (holding.position != Quantity{} || holding.product == euro_share) explained.erase(holding.investor);
  for (const auto& [investor, sum] : explained)
    if (abs(sum - oracle.equity(investor)) > one_cent)
      violate("the yearly export agrees with the oracle", investor, "has", sum, "instead of", oracle.equity(investor));
}

// After a single deposit, the return needs no valuation in between. It is undefined if equity has been negative.
// The present performance fee replaces the `accrued` one. Earlier charges count as booked, because each was rounded down.
void check_simple_returns(const ReportSource& source, const AccountingOracle& oracle, const FeeChecks& fees,
                          const InvestorTransfers& transfers, const std::set<InvestorId>& insolvent,
                          std::map<InvestorId, Money> accrued) {
  for_each_statement(source, "2024", [&](const PeriodStatement& statement) {
    const auto own = transfers.find(statement.investor);
    if (own == transfers.end() || own->second.size() != 1 || own->second.front() <= Money{}) return;
    if (!statement.inception_return.time_weighted && insolvent.contains(statement.investor)) return;
    Money final_equity = oracle.equity(statement.investor);
    for (const StatementLine& line : statement.lines)
      if (line.key.ends_with("_earned")) final_equity -= line.amount;  // fee income does not count as return
    const long double net =
        as_long_double(final_equity + accrued[statement.investor]) - fees.accrued_performance_fee(statement.investor);
    const long double expected = net / as_long_double(own->second.front()) - 1;
    const Ratio shown = statement.inception_return.time_weighted.value_or(Ratio::whole(-1));
    // Fees are booked in whole cents, which shows in the return of a small deposit.
    if (std::abs(as_long_double(shown) - expected) > std::max(1e-5L, 0.01L / as_long_double(own->second.front())))
      violate("the returns agree with the oracle", statement.investor, "has", shown, "instead of", std::to_string(expected));
  });
}

void check_compared_books(const ReportSource& source, const AccountingOracle& oracle, const AccountingBroker& broker) {
  constexpr std::string_view invariant = "the broker's own statement would agree with the books";
  ComparedBooks books = books_for_period(*source.journal, source.account, {{}, Time{INT64_MAX}});
  Money equity = books.cash["USD"] + oracle.in_dollars(books.cash[euro]);
  for (const auto& [product, position] : books.positions) {
    if (position != broker.position(product)) violate(invariant, product, "has", position);
    equity += oracle.equity(AccountingOracle::Holding{{}, product, {}, position});
  }
  if (abs(equity - broker.equity()) > one_cent) violate(invariant, equity, "against", broker.equity());
}

}  // namespace

void check_reports(const Journal& journal, const AccountingOracle& oracle, const FeeChecks& fees,
                   const AccountingBroker& broker) {
  const ReportSource source{&journal, universe().account.symbol()};
  InvestorTransfers transfers;
  std::set<InvestorId> insolvent;
  std::map<InvestorId, Money> accrued;
  for_each_entry(journal, source.account, 1, journal.end(source.account), [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* shortfall = get_if<ShortfallUpdated>(&event.body)) insolvent.insert(shortfall->investor);
      if (const auto* assessed = get_if<FeesAssessed>(&event.body))
        for (const FeeBalance& row : assessed->rows)
          if (row.kind == FactKind::performance_fee) accrued[row.investor] = multiple_of(row.accrued, one_cent);
      if (const auto* moved = get_if<InvestorLedgerUpdated>(&event.body)) transfers[moved->investor].push_back(moved->amount);
    }
  });
  check_yearly_export(source, oracle, transfers);
  check_simple_returns(source, oracle, fees, transfers, insolvent, accrued);
  check_compared_books(source, oracle, broker);
}

void check_history_index(const Journal& journal, const AccountingOracle& oracle) {
  const Symbol account = universe().account.symbol();
  HistoryIndex index(journal, account, std::nullopt);
  const HistoryQuery all{journal.end(account), 100'000};
  std::map<SubscriptionId, Quantity> positions;
  for (const FillRow& fill : index.page<FillRow>(all).rows)
    if (fill.product != euro_pair) positions[fill.subscription] += fill.quantity;
  for (const BookingRow& booking : index.page<BookingRow>(all).rows) {
    positions[booking.subscription] += booking.position_change;
    positions[booking.receiver] += booking.delivered;
  }
  for (const auto& [id, holding] : oracle.subscriptions())
    if (positions[id] != holding.position)
      violate("the history index agrees with the oracle", id, "has", positions[id], "instead of", holding.position);
}

}  // namespace tally::account_simulation

// Checks that the account's statements, tables, published topics and ledger export agree with the oracle (the simulation's
// independent ledger). `mirror_` is the console's copy of the account, which supplies the current statement.
#include "tests/system/account_simulation/accounting_views.hpp"

#include "node/views/statements/closing.hpp"
#include "node/views/topics/position_rows.hpp"
#include "node/views/ledger_export.hpp"
#include "tests/system/account_simulation/view_checks.hpp"

namespace tally::account_simulation {
namespace {

// The cost basis of the lots must survive every split and delivery.
void check_result(const InvestorStatement& investor) {
  Money explained = investor.realized + investor.unrealized - investor.fees + investor.fx_effect;
  for (const KindAmount& line : investor.income) explained += line.amount;
  if (abs(explained - investor.result) > conversion_tolerance)
    violate("P&L, income and fees explain each investor's result", investor.investor, "has", investor.result, "and lines of",
            explained);
}

}  // namespace

void AccountingViews::apply_entry(const Entry& entry) {
  for (const tables::Change& change : tables_.fold(entry))
    if (const auto* row = std::get_if<tables::OpenPositionsRollup>(&change.row))
      table_positions_[{row->strategyId, row->symbol}] = change.what == tables::Change::What::removed ? Quantity{} : row->netQty;
  for (const Event& event : entry.events)
    for (const PositionUpdated& row : positions_in(event.body)) topic_positions_[row.subscription] += row.quantity;
}

void AccountingViews::check_positions() const {
  auto errors = table_positions_;
  for (const auto& [id, holding] : oracle_.subscriptions()) {
    errors[{holding.source, holding.product}] -= holding.position;
    const auto published = topic_positions_.find(id);
    if ((published == topic_positions_.end() ? Quantity{} : published->second) != holding.position)
      violate("the topics agree with the oracle", "the rows of", id, "do not add up to", holding.position);
  }
  for (const auto& [key, error] : errors)
    if (error != Quantity{})
      violate("the tables agree with the oracle", "the position of", key.first, "in", key.second, "is off by", error);
}

void AccountingViews::check_statement(const std::vector<MarkCaptured>& marks, bool with_equity) {
  constexpr std::string_view invariant = "each investor's equity equals the oracle's";
  mirror_.follow(journal_.end(mirror_.account()));
  mirror_.see(marks);
  const AccountStatement& statement = mirror_.statement();
  if (!statement.conservation.holds) violate(invariant, "conservation is off by", statement.conservation.difference);
  Money missing = oracle_.total_equity();
  for (const InvestorStatement& investor : statement.investors) {
    for (const SubscriptionStatement& line : investor.subscriptions)
      if (const Quantity held = oracle_.subscriptions().at(line.subscription).position; line.position != held)
        violate(invariant, line.subscription, "holds", line.position, "instead of", held);
    if (with_equity) check_result(investor);
    const Money equity = oracle_.equity(investor.investor);
    missing -= equity;
    if (with_equity && abs(investor.virtual_capital - equity) > conversion_tolerance)
      violate(invariant, investor.investor, "has", investor.virtual_capital, "instead of", equity);
  }
  if (missing != Money{}) violate(invariant, "the statement lacks an investor with", missing);
  check_positions();
}

void AccountingViews::check_ledger_export() const {
  constexpr std::string_view invariant = "the ledger export agrees with the oracle";
  std::map<InvestorId, Money> values;
  for (const auto& [key, balance] : ledger_balances(ledger_export(journal_, mirror_.account(), std::nullopt), invariant)) {
    const auto& [account, commodity] = key;
    if (!account.starts_with("Assets:") && !account.starts_with("Liabilities:")) continue;
    const std::size_t from = account.find(':') + 1;
    Money& value = values[InvestorId(account.substr(from, account.find(':', from) - from))];
    if (!account.ends_with(":Position")) {
      value += commodity.find(euro) == std::string::npos ? balance : oracle_.in_dollars(balance);
      continue;
    }
    const ProductId product(commodity.substr(1, commodity.size() - 2));
    value += oracle_.equity(AccountingOracle::Holding{{}, product, {}, Quantity::parse(balance.text())});
  }
  for (const auto& [investor, holding] : oracle_.investors())
    if (abs(values[investor] - oracle_.equity(investor)) > conversion_tolerance)
      violate(invariant, investor, "has", values[investor], "instead of", oracle_.equity(investor));
}

// Also rebuilds the proofs of closed periods, which throws if a later journal entry has changed a closed statement.
void AccountingViews::check_period_statements() const {
  constexpr std::string_view invariant = "the period statements agree with the oracle";
  const ReportSource source{&journal_, mirror_.account()};
  for_each_statement(source, "2024", [&](const PeriodStatement& statement) {
    const Money equity = oracle_.equity(statement.investor);
    if (abs(statement.closing - equity) > one_cent)
      violate(invariant, statement.investor, "has", statement.closing, "of", equity);
    for (const StatementLine& line : statement.lines)
      if (line.key == "rounding" && abs(line.amount) > fraction_of(one_cent, 10, 1))
        violate(invariant, "the lines of", statement.investor, "leave", line.amount, "unexplained");
  });
  for (const PeriodClosed& closed : closed_periods(journal_, mirror_.account()))
    for_each_sealed_statement(source, closed.seal.period, [](const PeriodStatement&, const StatementProof&) {});
}

}  // namespace tally::account_simulation

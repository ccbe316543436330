// Reads the opening and closing positions and the ending cash of an Interactive Brokers statement. A string such as "reportdate
// todate" lists alternative column names.
#include <algorithm>
#include <set>

#include "files/statements/ibkr.hpp"
#include "files/tables/column_names.hpp"

namespace tally {
namespace {

// A Flex query with daily breakout repeats positions and balances. Only those of the last day count.
std::vector<ExportRow> newest_rows(std::vector<ExportRow> rows) {
  const auto date = [](const ExportRow& row) {
    return row.text("reportdate todate").empty() ? Time{} : row.time("reportdate todate");
  };
  Time newest;
  for (const ExportRow& row : rows) newest = std::max(newest, date(row));
  std::erase_if(rows, [&](const ExportRow& row) { return date(row) != newest; });
  return rows;
}

// The summary in the base currency is a balance only if the account has no other currency.
void read_cash_balances(const IbkrSections& sections, BrokerStatement& statement) {
  std::vector<ImportedCash> summaries;
  for (const ExportRow& row : newest_rows(sections.balances)) {
    const auto ending = row.amount_if(row.text("currencysummary") == "Ending Cash" ? "total" : "endingcash");
    if (!ending) continue;
    const std::string currency = ibkr_currency(row);
    if (name_key(currency).starts_with("base"))
      summaries.push_back({ibkr_account(row), sections.base_currency, ending->value, row.line()});
    else
      statement.cash.push_back({ibkr_account(row), currency, ending->value, row.line()});
  }
  if (statement.cash.empty()) statement.cash = std::move(summaries);
}

ImportedPosition ibkr_position(const ExportRow& row, std::string_view quantity) {
  const auto mark = row.amount_if("closeprice markprice currentprice");
  return {ibkr_account(row),
          ibkr_symbol(row),
          row.quantity(quantity),
          mark ? std::optional(nearest_written_price(*mark).value) : std::nullopt,
          row.money_if("costbasis costbasismoney"),
          ibkr_currency(row),
          declared_ibkr_multiplier(row, row.amount_if("mult multiplier")),
          row.line()};
}

void read_closing_positions(const IbkrSections& sections, BrokerStatement& statement) {
  const auto is_lot = [](const ExportRow& row) { return name_key(row.text("datadiscriminator levelofdetail")) == "lot"; };
  const bool only_lot_history_missing = std::ranges::all_of(sections.positions, is_lot);
  for (const ExportRow& row : newest_rows(sections.positions)) {
    if (is_lot(row) && !only_lot_history_missing) continue;
    if (!statement.positions) statement.positions.emplace();
    statement.positions->push_back(ibkr_position(row, "quantity position"));
  }
}

// The mark-to-market summary has both the opening and the closing quantity. If the account ends flat, no other section lists its
// positions.
void read_opening_positions(const IbkrSections& sections, BrokerStatement& statement) {
  const bool has_positions = statement.positions.has_value();
  for (const ExportRow& row : sections.opening) {
    if (row.text("symbol").empty() || is_ibkr_forex(row) || !row.amount_if("priorquantity prevclosequantity")) continue;
    statement.opening.push_back(ibkr_position(row, "priorquantity prevclosequantity"));
    if (has_positions || !row.amount_if("currentquantity")) continue;
    if (!statement.positions) statement.positions.emplace();
    if (row.quantity("currentquantity") != Quantity{}) statement.positions->push_back(ibkr_position(row, "currentquantity"));
  }
}

// A ticker change is not listed as a corporate action. It is detected by the unchanged contract id (conid).
std::map<std::string, std::string> changed_tickers(const IbkrSections& sections) {
  std::map<std::string, std::string> first, names;
  std::set<std::string> converted;
  for (const ExportRow& row : sections.actions) converted.insert(current_ibkr_symbol(row.text("symbol")));
  for (const auto* list : {&sections.actions, &sections.positions, &sections.trades, &sections.opening})
    for (const ExportRow& row : *list) {
      const std::string id = row.text("conid"), symbol = current_ibkr_symbol(row.text("symbol"));
      if (id.empty() || symbol.empty() || is_ibkr_forex(row)) continue;
      const std::string& first_symbol = first.try_emplace(id + ' ' + row.text("isin"), symbol).first->second;
      if (first_symbol != symbol && !converted.contains(symbol)) names[symbol] = first_symbol;
    }
  return names;
}

}  // namespace

void rename_symbols(const std::map<std::string, std::string>& names, BrokerStatement& statement) {
  const auto rename = [&](std::string& symbol) {
    const auto found = names.find(symbol);
    if (found == names.end()) return;
    ++statement.notes["of " + symbol + " booked as " + found->second];
    symbol = found->second;
  };
  for (ImportedTrade& one : statement.trades) rename(one.trade.key.symbol);
  for (ImportedPosition& one : statement.opening) rename(one.symbol);
  if (!statement.positions) return;
  for (ImportedPosition& one : *statement.positions) rename(one.symbol);
}

void read_ibkr_balances(const IbkrSections& sections, BrokerStatement& statement) {
  read_closing_positions(sections, statement);
  read_opening_positions(sections, statement);
  read_cash_balances(sections, statement);
  rename_symbols(changed_tickers(sections), statement);
}

}  // namespace tally

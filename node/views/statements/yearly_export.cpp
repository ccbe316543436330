#include "node/views/statements/yearly_export.hpp"

#include <algorithm>

#include "node/views/statements/statement_tables.hpp"

namespace tally {
namespace {

void add_export_row(std::string& text, std::initializer_list<std::string> cells) {
  for (const std::string& cell : cells) text.append(cell) += ',';
  text.back() = '\n';
}

constexpr std::string_view lot_columns =
    "product,isin,quantity,opened,closed,proceeds,cost,gain,days_held,currency,open_rate,close_rate,account_gain";

std::string lot_cells(const RealizedGain& row) {
  std::string text;
  add_export_row(text, {inert_csv_cell(row.product.text()), inert_csv_cell(row.isin), row.quantity.text(), row.opened, row.closed,
                        row.proceeds.text(), row.cost.text(), row.gain.text(), std::to_string(row.days_held),
                        inert_csv_cell(row.currency), row.open_rate.text(), row.close_rate.text(), row.account_gain.text()});
  text.pop_back();
  return text;
}

}  // namespace

std::string gains_csv(const YearlyExport& year) {
  std::string text = "investor," + std::string(lot_columns) + '\n';
  for (const RealizedGain& row : year.gains) add_export_row(text, {inert_csv_cell(row.investor.text()), lot_cells(row)});
  return text;
}

std::string account_gains_csv(const AccountGains& year) {
  std::string text = std::string(lot_columns) + ",account_total,investors_total,difference\n";
  for (const RealizedGain& row : year.gains) add_export_row(text, {lot_cells(row), "", "", ""});
  const std::string no_lot(static_cast<std::size_t>(std::ranges::count(lot_columns, ',')), ',');
  for (const GainComparison& row : year.products)
    add_export_row(text, {inert_csv_cell(row.product.text()) + no_lot, row.account_total.text(), row.investors_total.text(),
                          row.difference.text()});
  return text;
}

std::string income_csv(const YearlyExport& year) {
  std::string text = "investor,kind,product,currency,amount,from_issuer,account_amount\n";
  for (const IncomeTotal& row : year.income)
    add_export_row(text, {inert_csv_cell(row.investor.text()), row.kind, inert_csv_cell(row.product.text()),
                          inert_csv_cell(row.currency), row.amount.text(), row.from_issuer.text(), row.account_amount.text()});
  return text;
}

std::string dividends_csv(const YearlyExport& year) {
  std::string text = "investor,product,isin,ex_date,pay_date,currency,gross,tax,net,from_issuer,account_amount\n";
  for (const DividendPayment& row : year.dividends)
    add_export_row(text, {inert_csv_cell(row.investor.text()), inert_csv_cell(row.product.text()), inert_csv_cell(row.isin),
                          row.ex_date, row.pay_date, inert_csv_cell(row.currency), row.gross.text(), row.tax.text(),
                          row.net.text(), row.from_issuer.text(), row.account_amount.text()});
  return text;
}

}  // namespace tally

// Verification of an Interactive Brokers statement's ending cash against its starting cash and its rows.
//
// Some cash movements have no rows, such as the daily settlement of futures or a section that was not exported. If the rows do
// not explain the ending cash, the rows that an import books are checked against the line items of the cash report instead.
#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "files/statements/ibkr.hpp"
#include "files/tables/column_names.hpp"

namespace tally {
namespace {

struct CashReportItem {
  std::string_view row_type;  // a substring of the type of the matching cash rows
  std::string_view lines;     // line names in an activity statement, or column names in a Flex query
};
constexpr std::array<CashReportItem, 4> cash_report_items{{
    {"withholding", "withholdingtax 871mwithholding withholding871m"},
    {"dividend", "dividends paymentinlieu paymentinlieuofdividends"},
    {"interest", "interest brokerinterest brokerinterestpaidandreceived bondinterest bondinterestpaidandreceived"},
    {"fees", "fees otherfees advisorfees brokerfees clientfees"},
}};
using CashByItem = std::map<std::string_view, Money>;

// The sums over all periods, because a query with daily breakout has one report per day.
struct CashReportSums {
  int starting_balance_count = 0, ending_balance_count = 0;
  Money change{};
  std::optional<Money> line_total{};  // sum of an activity statement's lines between starting and ending cash
  CashByItem items{};

  void add(const std::string& name, const ExportRow& row, const std::string& column) {
    const auto item = std::ranges::find_if(cash_report_items, [&](const CashReportItem& one) {
      return index_in_name_list(one.lines, name) != std::string_view::npos;
    });
    const bool is_balance = name == "startingcash" || name == "endingcash",
               is_line_item = column == "total" && starting_balance_count > ending_balance_count;
    const auto amount = is_balance || is_line_item || item != cash_report_items.end() ? row.money_if(column) : std::nullopt;
    if (!amount) return;
    if (is_balance) {
      ++(name == "endingcash" ? ending_balance_count : starting_balance_count);
      change += name == "endingcash" ? *amount : -*amount;
    } else if (is_line_item) {
      line_total = line_total.value_or(Money{}) + *amount;
    }
    if (item != cash_report_items.end()) items[item->row_type] += *amount;
  }
};

struct CashRowSums {
  Money change{};
  CashByItem items{};
  bool settles_daily = false;
};

using BrokerBalanceKey = std::pair<std::string, std::string>;  // account and currency

class EndingCashCheck {
 public:
  EndingCashCheck(const IbkrSections& sections, BrokerStatement& statement) : statement_(statement) {
    for (const ImportedCash& cash : statement.cash) accounts_.insert(cash.account);
    for (const ExportRow& row : sections.balances) add_report(row);
    add_trades(sections);
    add_cash_rows(sections);
  }

  void verify(ImportedCash& cash) {
    BrokerBalanceKey account_and_currency = balance_key(cash.account, cash.currency);
    const bool is_summary = cash.currency.empty() || !reports_.contains(account_and_currency);
    const CashReportSums report = std::exchange(reports_[is_summary ? balance_key(cash.account, "") : account_and_currency], {});
    if (report.starting_balance_count == 0 || report.starting_balance_count != report.ending_balance_count) return;
    if (is_summary) {
      if (cash.currency.empty() && !rows_.empty()) account_and_currency.second = rows_.begin()->first.second;
      if (std::ranges::any_of(rows_, [&](const auto& sums) { return sums.first.second != account_and_currency.second; })) return;
    }
    const CashRowSums& rows = rows_[account_and_currency];
    const Money residual = report.change - rows.change;
    Money turnover = Money::whole(20);  // this floor makes any difference below 1.00 acceptable
    for (const auto& [item, amount] : rows.items) turnover += abs(amount);
    const auto is_within_tolerance = [&](Money difference) {
      return abs(difference) <= one_cent || statement_.accepts(cash.subject(), difference, turnover);
    };
    const std::optional<Money> itemized = difference_of_items(report, rows);
    if (itemized || !rows.settles_daily) ++statement_.checked;
    if (is_within_tolerance(residual)) return;
    if (!itemized && rows.settles_daily)
      statement_.accepted.push_back(cash.subject() + " is not checked, because futures and CFDs settle without rows");
    else if (itemized && is_within_tolerance(*itemized))
      statement_.accepted.push_back(cash.subject() + " includes " + residual.text() + " that only the cash report lists");
    else
      cash.unexplained = itemized.value_or(residual);
  }

 private:
  // Compares the report's line items with the rows. Returns nullopt if the report lacks a line for some of the rows. An activity
  // statement omits only the lines that are zero.
  static std::optional<Money> difference_of_items(const CashReportSums& report, const CashRowSums& rows) {
    if (!report.line_total && report.items.empty()) return std::nullopt;
    Money difference = report.change - report.line_total.value_or(report.change), without_rows;
    for (const auto& [item, amount] : rows.items) {
      if (!report.line_total && !report.items.contains(item)) return std::nullopt;
      difference -= amount;
    }
    for (const auto& [item, amount] : report.items) (rows.items.contains(item) ? difference : without_rows) += amount;
    // The report may count a row under a line other than its section's.
    return abs(difference + without_rows) < abs(difference) ? difference + without_rows : difference;
  }

  // Not every section names the account, so a statement with a single account uses it as the default.
  BrokerBalanceKey balance_key(const std::string& account, const std::string& currency) const {
    const bool use_only_account = accounts_.size() == 1 && (account.empty() || accounts_.contains(""));
    return {use_only_account ? *accounts_.begin() : account, name_key(currency).starts_with("base") ? "" : currency};
  }

  CashRowSums& sums_of(const ExportRow& row) { return rows_[balance_key(ibkr_account(row), ibkr_currency(row))]; }

  void add_report(const ExportRow& row) {
    CashReportSums& report = reports_[balance_key(ibkr_account(row), ibkr_currency(row))];
    if (const std::string label = row.text("currencysummary"); !label.empty()) return report.add(name_key(label), row, "total");
    for (const std::string& column : *row.header()) report.add(column, row, column);
  }

  void add_trades(const IbkrSections& sections) {
    for (const ImportedTrade& one : statement_.trades) {
      if (one.origin == TradeOrigin::transfer) continue;
      const auto& [account, strategy, symbol] = one.trade.key;
      rows_[balance_key(account, one.trade.currency)].change -= one.paid() + one.trade.fee.value;
      if (!one.fee_asset.empty()) rows_[balance_key(account, one.fee_asset)].change -= one.asset_fee;
      if (!one.exchanges_cash) continue;
      Money& first = rows_[balance_key(account, symbol.substr(0, symbol.find('.')))].change;
      first += notional(Price::whole(1), one.change());
      if (one.first_currency_fee == Money{}) continue;
      first -= one.first_currency_fee;
      rows_[balance_key(account, one.trade.currency)].change += one.trade.fee.value;
    }
    for (const auto* list : {&sections.trades, &sections.positions, &sections.opening})
      for (const ExportRow& row : *list)
        if (index_in_name_list("fut* fsfop fsopt cfd* fxcfd forexcfd*", name_key(row.text("assetcategory assetclass"))) !=
            std::string_view::npos)
          sums_of(row).settles_daily = true;
  }

  void add_cash_rows(const IbkrSections& sections) {
    const bool only_action_summaries = std::ranges::all_of(sections.actions, is_ibkr_summary);
    for (const ExportRow& row : sections.actions)
      if (only_action_summaries || !is_ibkr_summary(row)) sums_of(row).change += row.amount_or_zero("proceeds");
    for (const ExportRow& row : sections.transfers) sums_of(row).change += row.amount_or_zero("cashamount cashtransfer");
    const bool only_summaries = std::ranges::all_of(sections.cash, is_ibkr_summary, &IbkrCashRow::row);
    for (const IbkrCashRow& cash : sections.cash) {
      if (!only_summaries && is_ibkr_summary(cash.row)) continue;
      const Money amount = cash.row.amount_or_zero(cash.amount_columns());
      CashRowSums& sums = sums_of(cash.row);
      sums.change += amount;
      const auto item = std::ranges::find_if(
          cash_report_items, [&](const CashReportItem& one) { return cash.type.find(one.row_type) != std::string::npos; });
      if (item != cash_report_items.end()) sums.items[item->row_type] += amount;
    }
  }

  BrokerStatement& statement_;
  std::set<std::string> accounts_;
  std::map<BrokerBalanceKey, CashReportSums> reports_;  // the summary in the base currency has an empty currency
  std::map<BrokerBalanceKey, CashRowSums> rows_;
};

}  // namespace

void verify_ibkr_ending_cash(const IbkrSections& sections, BrokerStatement& statement) {
  if (statement.cash.empty()) return;
  EndingCashCheck checker(sections, statement);
  for (ImportedCash& cash : statement.cash) checker.verify(cash);
}

}  // namespace tally

// Checks the subtotals and totals of an Interactive Brokers activity statement against its rows, to detect lost or misread rows.
#include "files/statements/ibkr_totals.hpp"

#include <set>

#include "files/tables/column_names.hpp"

namespace tally {
namespace {

constexpr Money row_rounding = Money::from_units(10'000'000'000'000'000);  // 0.01

}  // namespace

void ActivityTotals::add_trade(const ExportRow& row) {
  Sum& sum = trades_[name_key(row.text("datadiscriminator"))];
  sum.quantity += row.amount_or_zero("quantity");
  sum.amount += row.amount_or_zero("proceeds notionalvalue");
  sum.rounding += row_rounding;
}

void ActivityTotals::check_trades(const ExportRow& subtotal, BrokerStatement& statement) {
  const Sum sum = trades_[trades_.contains("trade") ? "trade" : "order"];
  const std::string symbol = subtotal.text("symbol");
  if (symbol.empty()) return;
  trades_.clear();
  if (const auto quantity = subtotal.money_if("quantity"))
    statement.check(subtotal.line(), "the traded quantity of " + symbol, *quantity, sum.quantity, row_rounding);
  if (const auto amount = subtotal.money_if("proceeds notionalvalue"))
    statement.check(subtotal.line(), "the sum of the proceeds of " + symbol, *amount, sum.amount, sum.rounding);
}

void ActivityTotals::add_cash_row_or_check_total(const std::string& section, const ExportRow& row, BrokerStatement& statement) {
  const std::string label = row.text("currency subtitle");
  const auto amount = row.money_if("amount");
  if (!amount) return;
  std::map<std::string, Sum>& sums = cash_[section];
  if (!label.starts_with("Total")) {
    sums[label].amount += *amount;
    sums[label].rounding += row_rounding;
    return;
  }
  if (label == "Total" && sums.size() == 1)
    statement.check(row.line(), "the total in " + sums.begin()->first, *amount, sums.begin()->second.amount,
                    sums.begin()->second.rounding);
  sums.clear();
}

void check_realized_summary(const IbkrSections& sections, BrokerStatement& statement) {
  if (sections.performance.empty()) return;
  std::map<std::string, std::pair<Money, Money>> sums;  // symbol -> realized P&L and rounding tolerance
  std::map<std::string, Money> turnovers;
  std::set<std::string> incomparable;
  for (const ImportedTrade& one : statement.trades) {
    if (!one.realized || one.other_method || one.trade.currency != sections.base_currency)
      incomparable.insert(one.trade.key.symbol);
    turnovers[one.trade.key.symbol] += abs(one.paid());
    auto& [realized, rounding] = sums[one.trade.key.symbol];
    realized += one.realized.value_or(Money{});
    rounding += row_rounding;
  }
  for (const ImportedAction& action : statement.actions) incomparable.insert({action.symbol, action.into});
  std::map<std::string, std::pair<Money, std::size_t>> stated;  // symbol -> realized P&L and line number
  for (const ExportRow& row : sections.performance) {
    if (is_ibkr_forex(row) || !row.money_if("realizedtotal")) continue;
    if (row.amount_or_zero("costadj") != Money{}) incomparable.insert(row.text("symbol"));
    auto& [realized, line] = stated[row.text("symbol")];
    realized += row.amount_or_zero("realizedtotal");
    line = row.line();
  }
  for (const auto& [symbol, total] : stated) {
    if (!sums.contains(symbol) || incomparable.contains(symbol)) continue;
    const auto& [realized, rounding] = sums[symbol];
    const std::string subject = "the total realized P&L of " + symbol;
    const Money difference = abs(total.first - realized);
    const bool accepted = difference > rounding && statement.accepts(subject, difference, turnovers[symbol]);
    statement.check(total.second, subject, total.first, realized, accepted ? difference : rounding);
  }
}

}  // namespace tally

// The base of the readers of tables in which each row names an investor and has amounts of money. A doubtful amount is an error.
#pragma once

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/predicate.hpp>

#include "files/lots/coin_holdings.hpp"
#include "files/lots/opening_file.hpp"
#include "files/tables/column_mapping.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

// The currency in a heading such as "Cash (EUR)", or an empty string.
inline std::string currency_in_heading(std::string_view heading) {
  const std::string key = boost::to_upper_copy(name_key(heading));
  return key.size() > 3 && is_cash_asset(key.substr(key.size() - 3)) && !key.ends_with("ENTRY") ? key.substr(key.size() - 3) : "";
}

class InvestorTable {
 protected:
  InvestorTable(const std::filesystem::path& file, const TableKind& kind, const TableOptions& options,
                const OpeningAccount& account)
      : table_(file, kind, options),
        account_(account),
        zone_(options.file_zone.empty() ? account.zone : Zone(options.file_zone)) {}

  // Each sign with the currencies that use it.
  static constexpr std::pair<std::string_view, std::string_view> currency_signs[] = {
      {"$", "USD* BUSD FDUSD TUSD CAD AUD NZD SGD HKD TWD MXN ARS CLP COP BRL"},
      {"€", "EUR"},
      {"£", "GBP"},
      {"¥", "JPY CNY CNH"}};

  std::string text(std::string_view name) const {
    const auto column = table_.column(name);
    return column ? std::string(table_.cell(*column)) : std::string();
  }

  void warn(const std::string& warning) { questions_.push_back("line " + std::to_string(table_.line()) + ": " + warning); }

  std::string header_currency(std::string_view name) const {
    const auto column = table_.column(name);
    return column ? currency_in_heading(table_.written()[*column]) : "";
  }

  void check_currency(const std::string& name, std::string_view unit, const std::string& currency) const {
    const std::string quoted_cell = table_.written()[*table_.column(name)] + ": '" + text(name) + "'",
                      stated = unit.empty() ? header_currency(name) : std::string(unit);
    const auto contradicts = [&](const auto& sign) {
      return quoted_cell.find(sign.first) != std::string::npos &&
             index_in_name_list(sign.second, currency) == std::string_view::npos;
    };
    if (std::ranges::any_of(currency_signs, contradicts) || (!stated.empty() && !boost::istarts_with(currency, stated)))
      table_.fail(InputProblem::doubt,
                  quoted_cell + " does not seem to be in " + currency + ". " +
                      (name == "cash" ? "Name its currency in the column `currency`" : "Give it in that currency"));
  }

  // Detects numbers such as 1.500, whose separator is ambiguous. That is an error only for money, because prices and quantities
  // often have three decimals.
  void check_thousands(const std::string& name, const std::string& number, bool is_money) {
    const std::string cell = text(name);
    if (cell.find(table_.decimal()) == std::string::npos || decimal_sign_in(cell) ||
        ColumnMapping(table_.options().columns).of("decimal"))
      return;
    std::string whole = number;
    std::erase(whole, '.');
    const std::string warning = name + ": '" + cell + "' may mean " + Money::parse(number).text() + " or " + whole;
    if (is_money)
      table_.fail(InputProblem::doubt, warning + ". Write it without a thousands separator, or with two or four decimals");
    if (number.ends_with('0')) warn(warning + ". It is read as the first");
  }

  // `currency` is empty for a quantity.
  template <class D>
  std::optional<D> number(const std::string& name, const std::string& currency = {}) {
    const auto column = table_.column(name);
    if (!column || table_.blank(*column)) return std::nullopt;
    const NumberText written = table_.amount(*column);
    check_thousands(name, written.text, std::same_as<D, Money>);
    if (currency.empty()) return table_.number<D>(*column).value;
    check_currency(name, written.unit, currency);
    return Written<D>::parse(written.text).value;
  }

  TableFile table_;
  const OpeningAccount& account_;
  Zone zone_;
  std::vector<std::string> questions_;  // warnings about possible typos
};

}  // namespace tally

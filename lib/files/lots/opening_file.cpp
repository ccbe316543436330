// Reads the table of investors' opening balances (cash and lots), with which an existing account is taken over. Likely typos are
// returned as warnings in `questions`.
#include "files/lots/opening_file.hpp"

#include <algorithm>
#include <boost/algorithm/string/case_conv.hpp>

#include "files/lots/investor_table.hpp"
#include "files/lots/row_problems.hpp"
#include "files/tables/row_labels.hpp"

namespace tally {
namespace {

// Each row has the standard column name, its space-separated aliases (* matches any suffix), and true if the column is numeric.
constexpr KnownColumn opening_columns[] = {
    {"investor",
     "owner client investorid investorname clientname ownername customer customername accountholder holder member partner person "
     "fullname name accountname account"},
    {"cash", "cashbalance cash* freecash availablecash openingcash", true},
    {"currency", "ccy curr"},
    {"product", "symbol ticker instrument tickersymbol stock security asset holding coin"},
    {"quantity", "qty shares position units noofshares numberofshares sharesheld contracts", true},
    {"cost",
     "unitcost* costprice costper* costshare costbasisper* averagecost* avgcost* purchaseprice* averageprice* avgprice* "
     "avgbuyprice averagebuyprice avgentry* averageentry* buyprice* entryprice pricepaid openprice costusd costeur costgbp",
     true},
    {"total_cost", "costbasis costbasistotal totalcost* bookcost bookvalue", true},
    {"date",
     "opendate openedat acquired dateacquired purchasedate acquisitiondate tradedate buydate entrydate datebought "
     "datepurchased dateofpurchase dateopened bought boughton purchased opened since"},
    {"price", "mark marketprice closeprice currentprice lastprice markprice last", true},
    {"subscription", ""},
    {"high_water_mark", "hwm highwater* watermark", true},
    {"note", "notes comment comments remark remarks memo description"},
};
constexpr std::string_view opening_required_columns[] = {"investor cash", "investor product"};
const TableKind opening_table{"opening balances", opening_columns, opening_required_columns, false, "date", true};

// One letter is missing, added, wrong or out of place.
bool is_misspelling_of(std::string_view word, std::string_view name) {
  while (!word.empty() && !name.empty() && word.front() == name.front()) {
    word.remove_prefix(1);
    name.remove_prefix(1);
  }
  while (!word.empty() && !name.empty() && word.back() == name.back()) {
    word.remove_suffix(1);
    name.remove_suffix(1);
  }
  return std::max(word.size(), name.size()) <= 1 || (word.size() == 2 && std::ranges::is_permutation(word, name));
}

class OpeningReader : InvestorTable {
 public:
  OpeningReader(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account)
      : InvestorTable(file, opening_table, options, account), mapping_(options.columns) {}

  OpeningFile read() && {
    table_.allow_short_rows(table_.required_column("investor"));
    for (std::size_t i = 0; i < table_.header().size(); ++i) {
      const std::string &name = table_.header()[i], &heading = table_.written()[i];
      if (std::ranges::count(opening_columns, name, &KnownColumn::name) > 0)
        result_.reading.columns.push_back({name, heading});
      else if (!name.empty())
        ignore_column(name);
    }
    if (!table_.column("product") && !table_.column("high_water_mark"))
      table_.required_column(table_.column("quantity") ? "product" : "cash");
    RowProblems problems;
    problems.read_rows([this] { return read_next_row(); });
    std::string products;  // reported here, because an invalid table never reaches the account's own check
    for (const auto& [name, line] : unknown_products_)
      products += RowProblems::line_text(line, "the account has no product '" + name + "'. Add it to the profile");
    problems.throw_if_any(products);
    if (result_.rows.size() > opening_rows_max)
      table_.fail(InputProblem::out_of_range,
                  "the table has more than " + std::to_string(opening_rows_max) + " rows. Split it by investor");
    result_.questions = std::move(questions_);
    return std::move(result_);
  }

 private:
  bool read_next_row() try {
    if (!table_.next()) return false;
    if (std::ranges::none_of(opening_columns, [&](const KnownColumn& known) { return !text(known.name).empty(); })) return true;
    const bool is_negative = number_text(text(text("quantity").empty() ? "cash" : "quantity"), table_.decimal())
                                 .value_or(NumberText{})
                                 .text.starts_with('-');
    const std::string reason =
        reason_to_skip_row(table_.written(), table_.cells(), is_negative, mapping_, table_.file_name(), table_.line());
    if (reason.empty())
      result_.rows.push_back(read_row());
    else
      result_.reading.skip(table_.line(), text("investor"), reason);
    return result_.rows.size() <= opening_rows_max;
  } catch (const NameError& error) {
    table_.fail(InputProblem::no_value, error.what());
  } catch (const DecimalError& error) {
    table_.fail(InputProblem::no_number, error.what());
  }

  // Warns about an unknown column. Fails if it looks like a misspelling of a known one, because an amount would then be lost.
  void ignore_column(const std::string& name) {
    const std::string key = name_key(name);
    for (const std::string_view known : {"cash", "currency", "product", "quantity", "subscription", "high_water_mark"})
      if ((!table_.column(known) && is_misspelling_of(key, name_key(known))) ||
          (known == "cash" && key.find(known) != std::string::npos))
        table_.fail(InputProblem::missing_column, "column '" + name + "' is not known, but looks like '" + std::string(known) +
                                                      "'. Use one column of that name, or remove this one");
    result_.notes.push_back("column '" + name + "' is ignored");
  }

  // A cell such as "n/a" is not silently read as zero, because it may be a placeholder for an unknown amount.
  std::optional<Money> balance(const std::string& name, const std::string& currency, bool needed) {
    const std::string cell = text(name);
    if (is_missing_value(cell) && cell.find_first_not_of('-') != std::string::npos) {
      if (needed) table_.fail(InputProblem::doubt, name + ": '" + cell + "' is not an amount. If there is none, write 0");
      warn(name + ": '" + cell + "' is read as none");
    }
    return number<Money>(name, currency);
  }

  InvestorId investor() {
    constexpr std::string_view totals[] = {"total", "total:", "totals", "subtotal", "grand total", "sum"};
    const std::string name = text("investor");
    if (name.empty()) table_.fail(InputProblem::no_value, "the investor is missing. Name one in every row");
    if (std::ranges::any_of(totals, [&](std::string_view label) { return boost::iequals(name, label); }) ||
        boost::istarts_with(name, "total ") || boost::istarts_with(name, "subtotal ") || boost::iends_with(name, " total"))
      table_.fail(InputProblem::no_value, "this row looks like a total. Remove it");
    const InvestorId id = account_.investor_named ? account_.investor_named(name) : InvestorId(name);
    if (id.text() != name) result_.names.emplace(id, name);
    return id;
  }

  ProductId product() const {
    const std::string name = text("product");
    std::vector<ProductId> similar;
    for (const auto& [id, defined] : account_.products) {
      if (id.text() == name) return id;
      if (name_key(id.text()) == name_key(name) || (!name.empty() && defined.isin == name)) similar.push_back(id);
    }
    return is_missing_value(name) ? ProductId{} : similar.size() == 1 ? similar.front() : ProductId(name);
  }

  void read_lot(OpeningRow& row) {
    const auto found = account_.products.find(row.product);
    if (found == account_.products.end() && unknown_products_.size() < RowProblems::listed_max)
      unknown_products_.emplace(row.product.text(), table_.line());
    const ProductDefined defined = found == account_.products.end() ? ProductDefined{} : found->second;
    const std::string& currency = defined.currency.empty() ? account_.currency : defined.currency;
    const auto cost = number<Price>("cost", currency);
    row.total_cost = number<Money>("total_cost", currency);
    row.price = number<Price>("price", currency);
    if (!cost && !row.total_cost)
      table_.fail(InputProblem::no_value,
                  "a lot needs its cost per unit in `cost`, or its whole cost in `total_cost`. `price` is today's price");
    if (!row.total_cost) row.cost = *cost;
    if (cost && row.total_cost) {
      const Money computed = abs(notional(*cost, row.quantity, multiplier_of(defined)));
      if (abs(computed - *row.total_cost).units() > computed.units() / 50)
        table_.fail(InputProblem::contradiction, "the total cost is " + row.total_cost->text() +
                                                     ", but the cost per unit gives " + computed.text() +
                                                     ". Correct or remove one of them");
    }
    if (row.cash == Money{} && !is_missing_value(text("currency")) && row.currency != currency)
      warn("the cost is read in " + currency + ", the product's currency, and not in " + row.currency);
    const std::string date = text("date");
    if (date.empty()) table_.fail(InputProblem::no_time, "a lot needs its purchase date in `date`, such as 2024-05-17");
    const std::size_t column = table_.required_column("date");
    const auto written = written_time(date);
    row.opened_at = written && written->of_day ? table_.time_of(column) : Time{zone_.start_of(table_.day_of(column))};
  }

  OpeningRow read_row() {
    OpeningRow row{investor()};
    row.currency = is_missing_value(text("currency")) ? header_currency("cash") : text("currency");
    if (const std::string upper = boost::to_upper_copy(row.currency); row.currency != "GBp" && is_cash_asset(upper))
      row.currency = upper;
    row.product = product();
    row.cash = balance("cash", row.currency.empty() ? account_.currency : row.currency, true).value_or(Money{});
    row.quantity = number<Quantity>("quantity").value_or(Quantity{});
    if (!is_missing_value(text("subscription"))) row.subscription = SubscriptionId(text("subscription"));
    row.high_water_mark = balance("high_water_mark", account_.currency, false);
    if (!row.product.empty()) read_lot(row);
    return row;
  }

  ColumnMapping mapping_;
  OpeningFile result_;
  std::map<std::string, std::size_t> unknown_products_;  // the first line on which each appears
};

}  // namespace

OpeningFile read_opening_file(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account) {
  return OpeningReader(file, options, account).read();
}

}  // namespace tally

#include "files/lots/opening_file.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>

#include "files/tables/table_file.hpp"

namespace tally {
namespace {

constexpr KnownColumn opening_columns[] = {
    {"investor", "owner client"},
    {"cash", "cashbalance", true},
    {"currency", "ccy"},
    {"product", "symbol ticker instrument"},
    {"quantity", "qty shares position", true},
    {"cost", "unitcost costprice costpershare averagecost purchaseprice", true},
    {"total_cost", "costbasis", true},
    {"date", "opendate openedat acquired dateacquired purchasedate"},
    {"price", "mark marketprice closeprice", true},
    {"subscription", ""},
    {"high_water_mark", "hwm", true},
    {"note", "notes comment comments remark remarks memo description"},
};
constexpr std::string_view opening_needs[] = {"investor cash", "investor product"};
const TableKind opening_table{"opening balances", opening_columns, opening_needs};

std::string opening_text(const TableFile& table, std::string_view name) {
  const auto column = table.column(name);
  return column ? std::string(table.cell(*column)) : std::string();
}

template <class Id>
Id opening_name(const TableFile& table, const char* column, const char* remedy) {
  try {
    return Id(opening_text(table, column));
  } catch (const NameError& error) {
    table.fail(InputProblem::no_value, std::string(column) + ": " + error.what() + ". " + remedy);
  }
}

bool is_opening_total(const TableFile& table) {
  constexpr std::string_view labels[] = {"total", "total:", "totals", "subtotal", "grand total", "sum"};
  const std::string name = opening_text(table, "investor");
  return std::ranges::any_of(labels, [&](std::string_view label) { return boost::iequals(name, label); });
}

template <class D>
std::optional<D> opening_number(const TableFile& table, const char* name) {
  const auto column = table.column(name);
  return column ? table.number_if<D>(*column) : std::nullopt;
}

void read_opening_lot(const TableFile& table, const Zone& zone, OpeningRow& row) {
  const auto cost = opening_number<Price>(table, "cost");
  row.total_cost = opening_number<Money>(table, "total_cost");
  if (cost.has_value() == row.total_cost.has_value())
    table.fail(InputProblem::no_value, "a lot needs either its cost per unit in `cost`, or its whole cost in `total_cost`");
  row.cost = cost.value_or(Price{});
  row.price = opening_number<Price>(table, "price");
  const std::string date = opening_text(table, "date");
  if (date.empty()) table.fail(InputProblem::no_time, "a lot needs its purchase date in `date`, such as 2024-05-17");
  const std::size_t column = table.required_column("date");
  const auto written = written_time(date);
  row.opened_at = written && written->of_day ? table.time_of(column) : Time{zone.start_of(table.day_of(column))};
}

OpeningRow read_opening_row(const TableFile& table, const Zone& zone) {
  if (is_opening_total(table)) table.fail(InputProblem::no_value, "this row looks like a total. Remove it");
  OpeningRow row{
      opening_name<InvestorId>(table, "investor", "Use an id such as ann-lee, and set the full name with `tally investor name`")};
  if (row.investor.empty()) table.fail(InputProblem::no_value, "the investor is missing. Name one in every row");
  row.cash = opening_number<Money>(table, "cash").value_or(Money{});
  row.currency = opening_text(table, "currency");
  row.product = opening_name<ProductId>(table, "product", "Write it as in the profile");
  row.quantity = opening_number<Quantity>(table, "quantity").value_or(Quantity{});
  row.subscription = opening_name<SubscriptionId>(table, "subscription", "See `tally subscription list`");
  row.high_water_mark = opening_number<Money>(table, "high_water_mark");
  if (!row.product.empty()) read_opening_lot(table, zone, row);
  return row;
}

}  // namespace

std::vector<OpeningRow> read_opening_file(const std::filesystem::path& file, const TableOptions& options, const Zone& zone) {
  TableFile table(file, opening_table, options);
  table.allow_short_rows(table.required_column("investor"));
  for (const std::string& name : table.header())  // a misspelt column would silently drop an amount
    if (!name.empty() && std::ranges::count(opening_columns, name, &KnownColumn::name) == 0)
      table.fail(InputProblem::missing_column,
                 "column '" + name + "' is not known. Rename or remove it. See docs/investors.md#opening-balances");
  const Zone local = options.file_zone.empty() ? zone : Zone(options.file_zone);
  std::vector<OpeningRow> rows;
  while (table.next()) {
    const auto is_blank = [&](const KnownColumn& known) { return opening_text(table, known.name).empty(); };
    if (std::ranges::all_of(opening_columns, is_blank)) continue;
    if (rows.size() == opening_rows_max)
      table.fail(InputProblem::out_of_range,
                 "the table has more than " + std::to_string(opening_rows_max) + " rows. Split it by investor");
    rows.push_back(read_opening_row(table, local));
  }
  return rows;
}

}  // namespace tally

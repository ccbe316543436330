// Detection of a table's decimal separator and of the unit of its prices. Results go to `search.layout`, whose `taken` list
// collects notes for the user.
#include "files/tables/cell_formats.hpp"
#include "files/tables/layout_search.hpp"

namespace tally {
namespace {

bool holds_numbers(const LayoutSearch& search, std::size_t column) {
  if (search.kind.columns.empty()) return column != search.layout.time;
  const auto could_be = [&](const KnownColumn& known) {
    return known.number && is_in_name_list(known.also, name_key(search.layout.written[column]));
  };
  if (search.kind.free_headings && !search.has_standard_name(column)) return std::ranges::any_of(search.kind.columns, could_be);
  // The selected symbol may have no prices in the first rows, so the columns of the others count too.
  if (search.layout.symbol_in_header && search.layout.names[column].empty()) return true;
  const auto definition = std::ranges::find(search.kind.columns, search.layout.names[column], &KnownColumn::name);
  return definition != search.kind.columns.end() && definition->number;
}

void find_decimal(LayoutSearch& search) {
  Layout& layout = search.layout;
  const std::optional<std::size_t> date = layout.time ? layout.time : layout.column("date");
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < layout.names.size(); ++i)
    if (holds_numbers(search, i)) columns.push_back(i);
  DecimalEvidence evidence;
  if (!search.kind.columns.empty() || layout.separator != ',')
    search.for_each_sample_row(LayoutSearch::sample_rows, [&] {
      for (const std::size_t i : columns) evidence.add(search.cells[i], date ? search.cells[*date] : std::string_view());
      return true;
    });
  layout.decimal = evidence.decimal(layout.separator, search.options, search.file);
  if (layout.decimal == ',' && !search.mapping.of("decimal")) layout.taken.emplace_back("commas read as decimal separators");
}

// Databento writes prices as integers in units of 1e-9, unless the download asks for decimals.
bool has_integer_prices(LayoutSearch& search, const std::vector<std::size_t>& prices) {
  const auto is_scaled = [](std::string_view cell) {
    return cell == "0" || (cell.size() >= 7 && cell.find_first_not_of("-0123456789") == std::string_view::npos);
  };
  return (search.layout.column("ts_event") || search.layout.column("rtype")) && !prices.empty() &&
         std::ranges::all_of(prices, [&](std::size_t column) { return search.all_sampled_cells(column, is_scaled); });
}

void find_price_unit(LayoutSearch& search) {
  constexpr std::string_view names =
      "open high low close price bid ask bid_open bid_high bid_low bid_close ask_open ask_high ask_low ask_close";
  Layout& layout = search.layout;
  std::vector<std::size_t> prices;
  for (std::size_t i = 0; i < layout.names.size(); ++i)
    if (index_in_name_list(names, layout.names[i]) != std::string_view::npos) prices.push_back(i);
  const std::string* const unit = search.mapping.of("prices");
  const bool pence = unit && *unit == "pence";
  if (!pence && !has_integer_prices(search, prices)) return;
  layout.scaled_columns = std::move(prices);
  if (pence) layout.scale_digits = 2;
  layout.taken.emplace_back(pence ? "prices converted from pence to pounds" : "integer prices read in units of 1e-9");
}

void require_choice(const LayoutSearch& search, const std::string& key, std::string_view choices) {
  if (const std::string* const value = search.mapping.of(key);
      value && index_in_name_list(choices, *value) == std::string_view::npos)
    search.fail(InputProblem::no_value, 0,
                "--columns " + key + '=' + *value + " is not valid. Use one of: " + std::string(choices));
}

}  // namespace

void find_number_format(LayoutSearch& search) {
  require_choice(search, "prices", "pence pounds");
  require_choice(search, "dividends", "pence pounds none");
  find_decimal(search);
  if (search.kind.timed) find_price_unit(search);
}

}  // namespace tally

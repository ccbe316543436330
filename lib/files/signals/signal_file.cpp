// Reads a file of trading signals: a time, a product, a direction and an optional stop ratio per row.
#include "files/signals/signal_file.hpp"

#include <algorithm>
#include <tuple>

#include "files/tables/product_name.hpp"
#include "files/tables/table_file.hpp"

namespace tally {
namespace {

// Each row has the standard column name, its space-separated aliases, and true if the column is numeric.
constexpr KnownColumn signal_columns[] = {
    {"product", "symbol ticker instrument pair"},
    {"direction", "signal side position"},
    {"stop_loss_ratio", "stopratio stoploss stop", true},
};
constexpr std::string_view signal_needs[] = {"direction"};
const TableKind signal_table{"signals", signal_columns, signal_needs, true};

Direction direction_in(const TableFile& rows, std::size_t column) {
  std::string_view cell = rows.cell(column);
  if (cell.ends_with(".0")) cell.remove_suffix(2);  // pandas writes integers as floats if the column has gaps
  const std::string word = name_key(cell);
  if (cell == "1" || cell == "+1" || word == "long" || word == "true") return {1};
  if (cell == "-1" || word == "short") return {-1};
  if (cell == "0" || cell == "-0" || word == "flat" || word == "exit" || word == "false") return {0};
  rows.fail(InputProblem::no_value, "direction: '" + std::string(rows.cell(column).substr(0, 48)) +
                                        "' is not valid. Expected 1, 0 or -1, or long, flat or short. A signal has no size");
}

std::optional<Ratio> stop_ratio_in(const TableFile& rows, std::size_t column) {
  if (rows.blank(column)) return std::nullopt;
  constexpr Int128 per_unit = 1'000'000'000;  // a printed float is rounded to the nine decimals of a ratio
  const Written<Money> written = rows.measurement(column);
  const Int128 units = (std::min(written.value, Money::whole(2)).units() + per_unit / 2) / per_unit;
  if (units <= 0 || units > Ratio::whole(1).units())
    rows.fail(InputProblem::out_of_range, "stop_loss_ratio: " + written.text() +
                                              " must be above 0 and at most 1. Write 5 % as 0.05, or leave the cell empty");
  return Ratio::from_units(static_cast<std::int64_t>(units));
}

ProductId signal_product_in(const TableFile& rows, std::size_t column) try {
  if (rows.cell(column).empty()) rows.fail(InputProblem::no_value, "product: the cell is empty. Name the product");
  return ProductId(product_name_of(rows.cell(column)));
} catch (const NameError& error) {
  rows.fail(InputProblem::no_value, std::string("product: ") + error.what());
}

void refuse_contradictions(std::vector<SignalFileRow>& signals, const std::filesystem::path& file) {
  const auto key = [](const SignalFileRow& row) { return std::tuple(row.at.ns, row.product.text()); };
  std::ranges::stable_sort(signals, {}, key);
  for (std::size_t i = 1; i < signals.size(); ++i)
    if (key(signals[i]) == key(signals[i - 1]) && signals[i].direction != signals[i - 1].direction)
      throw InputError(InputProblem::contradiction, file.string(), signals[i].line,
                       "line " + std::to_string(signals[i - 1].line) +
                           " has another direction for the same product and time. Remove one of them");
}

}  // namespace

std::vector<SignalFileRow> read_signal_file(const std::filesystem::path& file, const TableOptions& options,
                                            ProductId only_product) {
  TableFile rows(file, signal_table, options);
  rows.require_time("ts_utc");
  const std::size_t direction = rows.required_column("direction");
  const auto product = only_product.empty() ? std::optional(rows.required_column("product")) : rows.column("product");
  const auto stop = rows.column("stop_loss_ratio");
  const Zone zone(options.file_zone.empty() ? "UTC" : options.file_zone);
  const bool instants = rows.written()[*rows.time_column()] == "ts_utc";
  std::vector<SignalFileRow> signals;
  while (rows.next()) {
    if (signals.size() == signal_rows_max)
      rows.fail(InputProblem::out_of_range, "the file has too many rows. Keep only those in which a direction changes");
    if (rows.blank(direction)) {
      rows.count_skipped_row("without a direction");
      continue;
    }
    const auto day = rows.dated() ? std::optional(rows.time().ns / ns_per_day) : std::nullopt;
    SignalFileRow row{day ? Time{zone.start_of(*day + 1)} : rows.time(),
                      product ? signal_product_in(rows, *product) : only_product,
                      direction_in(rows, direction),
                      std::nullopt,
                      rows.line(),
                      day};
    if (stop && row.direction.value != 0) row.stop_loss_ratio = stop_ratio_in(rows, *stop);
    if (!day && !instants && rows.local_time_ns() % ns_per_day == 0) row.midnight_of = rows.local_time_ns() / ns_per_day;
    row.is_instant = instants && !day;
    row.east_ns = rows.local_time_ns() - rows.time().ns;
    signals.push_back(row);
  }
  refuse_contradictions(signals, file);
  std::ranges::stable_sort(signals, {}, [](const SignalFileRow& row) { return std::pair(row.at.ns, row.direction.value != 0); });
  return signals;
}

std::string signal_time_column(const std::filesystem::path& file, TableOptions options) {
  options.say = {};
  const TableFile rows(file, signal_table, options);
  rows.require_time("ts_utc");
  return rows.written()[*rows.time_column()];
}

}  // namespace tally

// A quick scan of a table's timestamps, which determines whether its rows must be sorted.
#include "files/tables/row_order.hpp"

#include <algorithm>
#include <cstring>
#include <unordered_map>

#include "files/tables/row_cells.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

bool is_stamp_digit(char c) { return c >= '0' && c <= '9'; }

// True if the text alone shows that `stamp` is later: both have one format, and the first digit that differs is greater. That
// holds anywhere in a time that starts with its year or is a plain number, and otherwise only within the time of day.
bool is_later_as_text(std::string_view stamp, std::string_view previous) {
  if (stamp.size() != previous.size() || stamp.size() < 4 || (stamp.back() | ' ') == 'm') return false;  // AM and PM
  const auto [digit, earlier] = std::mismatch(stamp.begin(), stamp.end(), previous.begin());
  if (digit == stamp.end() || *digit < *earlier || !is_stamp_digit(*digit) || !is_stamp_digit(*earlier)) return false;
  return std::all_of(stamp.begin(), stamp.begin() + 4, is_stamp_digit) ||
         static_cast<std::size_t>(digit - stamp.begin()) + 2 >= stamp.find(':');
}

// Checks the order of one series by comparing each timestamp with the previous one.
class TimestampOrderCheck {
 public:
  // The fast path for a row whose first cell is a later time in the same ISO format. Returns false for any other row.
  bool try_add_iso_timestamp(std::string_view row, char separator) {
    const std::size_t size = previous_date_.size();
    const auto is_iso_format = [](std::string_view text) { return text[4] == '-' && text[13] == ':' && text[16] == ':'; };
    if (size < 19 || size > 20 || row.size() <= size || row[size] != separator) return false;
    if (!is_iso_format(row) || !is_iso_format(previous_date_) || !is_stamp_digit(row[18]) || row[10] != previous_date_[10])
      return false;
    if ((size == 20 && (row[19] != 'Z' || previous_date_[19] != 'Z')) || std::memcmp(row.data(), previous_date_.data(), 19) <= 0)
      return false;
    std::memcpy(previous_date_.data(), row.data(), 19);
    return true;
  }

  RowOrder add(std::string_view date, std::string_view of_day, const RowTime& times) {
    RowOrder order = RowOrder::increasing;
    if (of_day.empty() ? !is_later_as_text(date, previous_date_)
                       : date != previous_date_ || !is_later_as_text(of_day, previous_time_of_day_)) {
      if (date == previous_date_ && of_day == previous_time_of_day_) return RowOrder::with_ties;
      RowTime reader = times;
      const std::optional<Time> previous =
          previous_date_.empty() ? std::nullopt : parse(reader, previous_date_, previous_time_of_day_);
      const std::optional<Time> at = parse(reader, date, of_day);
      if (!at) return order;
      if (previous && *at <= *previous) order = *at < *previous ? RowOrder::unsorted : RowOrder::with_ties;
    }
    if (previous_date_.size() != date.size()) previous_date_.resize(date.size());
    date.copy(previous_date_.data(), date.size());  // much faster than an assignment
    if (!of_day.empty()) previous_time_of_day_ = of_day;
    return order;
  }

 private:
  static std::optional<Time> parse(RowTime& reader, std::string_view date, std::string_view of_day) {
    try {
      return reader.at(date, of_day);
    } catch (const TimeError&) {
      return std::nullopt;
    }
  }

  std::string previous_date_, previous_time_of_day_;
};

// Returns one cell of a row without splitting the rest. `cells` is scratch space for the slow path, such as a row with quotes.
std::string_view cell_in_row(std::string_view row, std::size_t column, char separator, RowCells& cells) {
  std::size_t begin = 0;
  for (std::size_t i = 0; i < column; ++i) {
    begin = row.find(separator, begin);
    if (begin == std::string_view::npos) return {};
    ++begin;
  }
  const std::string_view cell = row.substr(begin, row.find(separator, begin) - begin);
  if (!cell.empty() && is_stamp_digit(cell.front()) && (begin == 0 || row.substr(0, begin).find('"') == std::string_view::npos))
    return cell;
  return cells.split(row) && column < cells.size() ? cells[column] : std::string_view();
}

}  // namespace

// Stops when `visit` returns false.
template <class Visit>
void RowOrderScan::for_each_row(Visit visit) const {
  if (first_ >= rows_.held()) return;
  if (std::error_code error; rows_.holds_all() || !std::filesystem::is_regular_file(file_, error)) {
    for (std::size_t i = first_; i < rows_.held(); ++i)
      if (!visit(rows_.held(i))) return;
    return;
  }
  try {
    const std::size_t first_line = rows_.held_line(first_);
    TextLines lines(rows_.bytes());
    for (std::string_view line; lines.next_plain(line) || lines.next(line);)
      if (lines.number() >= first_line && !line.empty() && !visit(line)) return;
  } catch (const TextFileError&) {
    return;  // TableFile reports the error when it reaches that line
  }
}

RowOrder RowOrderScan::overall() const {
  RowOrder order = RowOrder::increasing;
  if (!layout_.time) return order;
  TimestampOrderCheck stamps;
  RowCells date_cells(layout_.separator), clock_cells(layout_.separator);
  for_each_row([&, column = *layout_.time](std::string_view row) {
    if (column == 0 && stamps.try_add_iso_timestamp(row, layout_.separator)) return true;
    const std::string_view date = cell_in_row(row, column, layout_.separator, date_cells);
    const std::string_view of_day =
        layout_.time_of_day ? cell_in_row(row, *layout_.time_of_day, layout_.separator, clock_cells) : std::string_view();
    if (!date.empty()) order = std::max(order, stamps.add(date, of_day, times_));
    return order != RowOrder::unsorted;
  });
  return order;
}

RowOrderScan::Series RowOrderScan::by_series(std::span<const std::size_t> columns) const {
  Series found;
  if (!layout_.time) return found;
  const std::optional<std::size_t> symbol = layout_.column("symbol");
  std::unordered_map<std::string, TimestampOrderCheck> series;
  RowCells cells(layout_.separator);
  std::string key;
  for_each_row([&, time = *layout_.time](std::string_view row) {
    if (!cells.split(row) || cells.size() < layout_.names.size()) return true;
    key.clear();
    for (const std::size_t column : columns) key.append(cells[column]).append(1, ',');
    const auto [entry, is_new] = series.try_emplace(key);
    if (is_new && symbol) found.symbols.emplace(cells[*symbol]);
    const std::string_view of_day = layout_.time_of_day ? cells[*layout_.time_of_day] : std::string_view();
    if (entry->second.add(cells[time], of_day, times_) == RowOrder::unsorted) found.sorted = false;
    return true;
  });
  return found;
}

}  // namespace tally

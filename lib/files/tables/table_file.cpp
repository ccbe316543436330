// The reader for all tabular input. It checks the order and width of the rows, parses their cells, and collects a note for the
// user about assumptions and skipped rows. "Held" rows have been read ahead into a buffer.
#include "files/tables/table_file.hpp"

#include <algorithm>
#include <map>
#include <numeric>

#include "files/tables/cell_formats.hpp"
#include "files/tables/file_bytes.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/product_name.hpp"
#include "files/tables/row_order.hpp"
#include "files/tables/table_reading.hpp"
#include "files/tables/total_label.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

RowTexts open_row_texts(const std::filesystem::path& file, const std::shared_ptr<FileBytes>& bytes, const TableOptions& options) {
  try {
    return RowTexts(open_table_bytes(file, options, bytes));
  } catch (const InputError&) {
    throw;
  } catch (const TextFileError& error) {
    const std::string why = error.what();
    throw InputError(InputProblem::unreadable, file.string(), 0,
                     why.starts_with("cannot open") ? "cannot open the file. Check that it exists and is readable" : why);
  }
}

RowTime::Settings row_time_settings_of(const Layout& layout, const TableKind& kind, const TableOptions& table_options) {
  RowTime::Settings settings;
  settings.dates = layout.dates;
  settings.epochs = &kind == &tick_table;
  if (!table_options.file_zone.empty()) settings.zone.emplace(table_options.file_zone);
  settings.utc_known = layout.utc_named;
  const bool has_event_times = &kind == &tick_table || &kind == &fill_table;
  settings.instants_only = has_event_times && layout.time && layout.written[*layout.time] == "ts_utc" && !layout.time_of_day;
  settings.serial_dates = layout.serial_dates;
  settings.serial_times = layout.serial_times;
  return settings;
}

std::string count_with_noun(std::size_t count, const char* what, const char* many) {
  return std::to_string(count) + ' ' + (count == 1 ? what : many);
}

std::string missing_column_text(std::string_view name, const std::vector<std::string>& header) {
  std::string found;
  for (const std::string& column : header) found += (found.empty() ? "" : ", ") + column;
  if (found.size() > 200) found = found.substr(0, found.rfind(", ", 200)).substr(0, 200) + ", ...";
  return "column '" + std::string(name) + "' is missing" + (found.empty() ? "" : ". The file has: " + found);
}

}  // namespace

TableFile::TableFile(const std::filesystem::path& file, const TableKind& kind, const TableOptions& table_options,
                     const std::shared_ptr<FileBytes>& bytes)
    : name_(file.string()), options_(table_options), kind_(kind), rows_(open_row_texts(file, bytes, table_options)) {
  try {
    layout_ = layout_of(rows_, kind, table_options, name_);
    time_parser_ = RowTime(row_time_settings_of(layout_, kind, table_options));
  } catch (const ZoneError& error) {
    throw InputError(InputProblem::no_value, name_, 0, std::string("--file-zone: ") + error.what());
  } catch (const InputError&) {
    throw;
  } catch (const TextFileError& error) {
    throw InputError(InputProblem::unreadable, name_, rows_.lines().number() + 1, error.what());
  }
  cells_ = RowCells(layout_.separator);
  notes_ = layout_.taken;
  first_buffered_row_ = layout_.rows_before;
  rows_.skip(first_buffered_row_);
  regular_ = {time_parser_, first_buffered_row_};
  decimals_.resize(layout_.names.size());
  symbol_column_ = column("symbol");
  if (!table_options.symbol.empty() && !symbol_column_ && !layout_.symbol_in_header)
    throw InputError(InputProblem::missing_column, name_, layout_.header_line,
                     "cannot apply --symbol: the file has no symbol column. Omit --symbol");
  if (layout_.time) reverse_if_newest_first();
}

std::size_t TableFile::required_column(std::string_view name) const {
  if (const auto found = column(name)) return *found;
  const std::string text = missing_column_text(name, layout_.written), role(name);
  if (kind_.free_headings && std::ranges::count(kind_.columns, name, &KnownColumn::name) > 0)
    throw UnclearTable(name_, layout_.header_line, text + ". Name it with --columns " + role + "=HEADING",
                       {{"Which column has the " + role + '?', role, layout_.written}});
  throw InputError(InputProblem::missing_column, name_, layout_.header_line, text);
}

void TableFile::require_time(const char* column) const {
  if (!layout_.time)
    throw InputError(InputProblem::missing_column, name_, layout_.header_line, missing_column_text(column, layout_.written));
}

void TableFile::group_by(std::vector<std::size_t> columns) {
  series_columns_ = std::move(columns);
  series_.resize(series_columns_.size());
}

void TableFile::expect_order(bool allow_ties, bool allow_unsorted) {
  sort_if_needed();
  checks_order_ = layout_.time.has_value();
  allow_ties_ = allow_ties;
  allow_unsorted_ = allow_unsorted;
}

void TableFile::expect_one_symbol() { one_symbol_ = symbol_column_ && options_.symbol.empty(); }

void TableFile::assign_column_name(std::size_t column, const char* name) {
  const std::string note = std::string(name) + " read from column ";
  if (const auto other = layout_.column(name)) {
    layout_.names[*other] = layout_.written[*other] + '*';
    std::erase(notes_, note + layout_.written[*other]);
  }
  layout_.names[column] = name;
  add_note(note + layout_.written[column]);
}

std::vector<std::vector<std::string>> TableFile::cells_by_column(std::size_t bytes) {
  rows_.hold(bytes);
  std::vector<std::vector<std::string>> columns(layout_.names.size());
  RowCells cells(layout_.separator);
  for (std::size_t row = first_buffered_row_; row < rows_.held(); ++row) {
    if (!cells.split(rows_.held(row)) || std::ranges::equal(cells, layout_.written)) continue;
    for (std::size_t i = 0; i < columns.size(); ++i) columns[i].emplace_back(i < cells.size() ? cells[i] : "");
    if (columns.size() * columns.front().size() > bytes) break;  // short rows under a wide header
  }
  return columns;
}

void TableFile::fail(InputProblem problem, const std::string& text) const { throw InputError(problem, name_, line(), text); }

// ---- the order of the rows

// Returns the time of each held (read-ahead) row. A row without a valid time gets the time of the previous row.
std::vector<Time> TableFile::buffered_row_times() {
  regular_.extend(rows_, layout_);
  std::vector<Time> times = regular_.times;
  RowTime time_parser = regular_.reader;
  for (std::size_t i = regular_.end; i < rows_.held(); ++i) {
    times.push_back(times.empty() ? Time{INT64_MIN} : times.back());
    if (!cells_.split(rows_.held(i)) || cells_.size() < std::min(width_min_, layout_.names.size()) || !in_section(cells_))
      continue;
    try {
      times.back() =
          time_parser.at(cells_[*layout_.time], layout_.time_of_day ? cells_[*layout_.time_of_day] : std::string_view());
    } catch (const TimeError&) {  // reported when the row is read
    }
  }
  const bool any = !times.empty() && times.back() != Time{INT64_MIN};
  mixed_date_orders_ = time_parser.mixed_date_orders();
  dated_ = any ? time_parser.dated() : layout_.written[*layout_.time] == "date";
  return times;
}

// Reverses a file that is sorted newest first. This takes at least two backward steps, because a single one may be a data error.
void TableFile::reverse_if_newest_first() {
  const std::vector<Time> times = buffered_row_times();
  std::size_t backward_steps = 0, forward_steps = 0;
  for (std::size_t i = 1; i < times.size(); ++i) {
    if (times[i - 1] == Time{INT64_MIN}) continue;
    backward_steps += times[i] < times[i - 1];
    forward_steps += times[i] > times[i - 1];
  }
  if (backward_steps >= 2 && forward_steps == 0)
    reverse_rows();
  else
    detect_bar_interval(times);
}

void TableFile::arrange(const std::vector<std::uint32_t>& order) {
  rows_.arrange(order);
  first_buffered_row_ = 0;
  regular_ = {time_parser_};
}

void TableFile::reverse_rows() {
  rows_.hold(RowTexts::held_bytes_max);
  if (rows_.hold(SIZE_MAX))
    throw InputError(InputProblem::out_of_order, name_, 0,
                     "the file is sorted newest first and is too large to reverse. Sort it oldest first");
  std::vector<std::uint32_t> order(rows_.held() - first_buffered_row_);
  std::iota(order.rbegin(), order.rend(), static_cast<std::uint32_t>(first_buffered_row_));
  arrange(order);
  notes_.emplace_back("rows reversed (the file is sorted newest first)");
  detect_bar_interval(buffered_row_times());
}

void TableFile::sort_by_time() {
  if (!layout_.time) return;
  rows_.hold(RowTexts::held_bytes_max);
  const std::vector<Time> times = buffered_row_times();
  if (std::is_sorted(times.begin(), times.end())) return;
  std::vector<std::uint32_t> order(times.size());
  std::iota(order.begin(), order.end(), 0U);
  std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return times[a] < times[b]; });
  for (std::uint32_t& i : order) i += static_cast<std::uint32_t>(first_buffered_row_);
  arrange(order);
}

void TableFile::sort_if_needed() {
  constexpr std::size_t pipe_bytes_max = std::size_t{1} << 26;  // a pipe cannot be read twice
  if (std::error_code error; !std::filesystem::is_regular_file(name_, error)) rows_.hold(pipe_bytes_max);
  const RowOrderScan scan(rows_, first_buffered_row_, name_, layout_, time_parser_);
  const RowOrder order = scan.overall();
  increasing_ = order == RowOrder::increasing && (rows_.holds_all() || std::filesystem::is_regular_file(name_));
  if (order == RowOrder::increasing) return;
  bool sorted = order != RowOrder::unsorted;
  const bool select_symbol_by_product = symbol_column_ && options_.symbol.empty() && !options_.product.empty();
  if (!series_columns_.empty() && (!sorted || select_symbol_by_product)) {
    const RowOrderScan::Series series = scan.by_series(series_columns_);
    sorted = series.sorted;
    const auto named = std::ranges::find(series.symbols, options_.product, product_name_of);
    if (select_symbol_by_product && series.symbols.size() > 1 && named != series.symbols.end()) {
      options_.symbol = series.symbols.contains(options_.product) ? options_.product : *named;
      add_note("only the rows of " + options_.symbol + " read");
    }
  }
  if (sorted) return;
  sort_by_time();
  if (mixed_date_orders_) throw InputError(InputProblem::doubt, name_, 0, mixed_date_orders_text);
  detect_bar_interval(buffered_row_times());
  add_note("rows sorted by time");
}

std::vector<std::int64_t> TableFile::first_local_times(std::size_t column, std::size_t bytes) {
  std::vector<std::int64_t> times;
  if (!layout_.time) return times;
  rows_.hold(bytes);
  regular_.extend(rows_, layout_);
  if (regular_.numeric[column]) times = regular_.local_times;
  RowTime time_parser = times.empty() ? time_parser_ : regular_.reader;
  RowCells cells(layout_.separator);
  const std::size_t width = std::min(width_min_, layout_.names.size());
  for (std::size_t i = first_buffered_row_ + times.size(); i < rows_.held(); ++i) {
    if (!cells.split(rows_.held(i)) || cells.size() < width || is_missing_value(cells[column])) continue;
    try {
      time_parser.at(cells[*layout_.time], layout_.time_of_day ? cells[*layout_.time_of_day] : std::string_view());
    } catch (const TimeError&) {
      continue;  // reported when the row is read
    }
    times.push_back(time_parser.local_ns());
  }
  return times;
}

void TableFile::detect_bar_interval(const std::vector<Time>& times) {
  usual_step_ns_.reset();
  std::map<std::int64_t, std::size_t> steps;
  std::size_t all = 0;
  for (std::size_t i = 1; i < times.size(); ++i)
    if (times[i - 1] != Time{INT64_MIN} && times[i] > times[i - 1]) {
      // Times can be further apart than 64 bits hold.
      if (std::int64_t step = 0; !__builtin_sub_overflow(times[i].ns, times[i - 1].ns, &step)) ++steps[step];
      ++all;
    }
  for (const auto& [step, count] : steps)
    if (all >= 10 && count * 2 > all) usual_step_ns_ = step;
}

// Order is checked within each run of rows of one series.
void TableFile::track_series() {
  for (std::size_t i = 0; i < series_columns_.size(); ++i) {
    if (cells_[series_columns_[i]] == series_[i]) continue;
    series_[i] = cells_[series_columns_[i]];
    previous_time_ = Time{INT64_MIN};
    recent_rows_.clear();
  }
}

bool TableFile::check_row_order() {
  if (!increasing_) track_series();
  if (row_time_ > previous_time_ || (allow_ties_ && row_time_ == previous_time_)) {
    previous_time_ = row_time_;
    if (!increasing_) recent_rows_.remember(row_time_, rows_.text());
    return true;
  }
  if (recent_rows_.knows(row_time_, rows_.text())) {
    ++duplicate_rows_;
    return false;
  }
  if (allow_unsorted_) return true;
  fail(InputProblem::out_of_order,
       row_time_ == previous_time_
           ? "duplicate timestamp: " + exact_iso_time(row_time_) + " appears twice with different values. Remove one of the rows"
           : "rows are not sorted by time: " + exact_iso_time(row_time_) + " follows " + exact_iso_time(previous_time_));
}

// ---- rows

[[gnu::always_inline]] inline bool TableFile::read_row() {
  started_ = true;
  try {
    if (!rows_.next()) return false;
  } catch (const InputError&) {
    throw;
  } catch (const TextFileError& error) {
    throw InputError(InputProblem::unreadable, name_, rows_.lines().number() + 1, error.what());
  }
  if (!cells_.split(rows_.text())) fail(InputProblem::broken_quotes, "a quoted field has no closing quote, or has text after it");
  return true;
}

// Checks the row's number of cells, ignoring trailing separators. Returns false if the row is to be skipped.
bool TableFile::check_row_width() {
  const std::size_t width = layout_.names.size();
  if (cells_.size() == width) return layout_.time || cells_[0] != layout_.written[0] || !skip_if_not_data();
  const auto extra_cells = cells_.begin() + static_cast<std::ptrdiff_t>(std::min(width, cells_.size()));
  if (cells_.size() > width && std::all_of(extra_cells, cells_.end(), [](std::string_view cell) { return cell.empty(); }))
    return true;
  if (skip_if_not_data()) return false;
  if (cells_.size() >= width_min_ && cells_.size() < width) {
    cells_.pad(width);
    count_row("without the last columns");
    return true;
  }
  if (assumes_increasing_) throw OrderNotIncreasing();  // the time of this row is not checked
  fail(InputProblem::wrong_width, std::to_string(cells_.size()) + (cells_.size() == 1 ? " column" : " columns") +
                                      " found, but the header has " + std::to_string(width));
}

[[gnu::always_inline]] inline bool TableFile::parse_row_time() {
  if (!layout_.time) return true;
  try {
    row_time_ = time_parser_.at(cells_[*layout_.time], layout_.time_of_day ? cells_[*layout_.time_of_day] : std::string_view());
    return true;
  } catch (const TimeError& error) {
    skip_row_without_time(error.what());
    return false;
  }
}

// Throws `problem` if the row must not be skipped.
void TableFile::skip_row_without_time(const char* problem) {
  if (skip_if_not_data()) return;
  // Nasdaq.com adds the current session to its daily bars, with a time instead of a date.
  const std::string_view cell = cells_[*layout_.time];
  const auto time = written_time(cell);
  const bool is_current_session = &kind_ == &bar_table && dated_ && time && !time->day && cell.size() > 2 && cell[2] == ':';
  if (!is_current_session) fail(InputProblem::no_time, problem);
  count_skipped_row("with a time but no date");
}

[[gnu::always_inline]] inline void TableFile::check_increasing() {
  if (row_time_.ns <= previous_time_.ns || time_parser_.local_ns() <= last_local_ns_ || layout_.section)
    throw OrderNotIncreasing();
  previous_time_ = row_time_;
  last_local_ns_ = time_parser_.local_ns();
}

bool TableFile::next() {
  while (read_row()) {
    const bool is_regular_row = layout_.time && !layout_.section && cells_.size() == layout_.names.size();
    if (!(is_regular_row || (in_section(cells_) && check_row_width())) || !parse_row_time()) continue;
    if (assumes_increasing_) check_increasing();
    if ((!symbol_column_ || is_wanted_symbol()) && (!checks_order_ || check_row_order())) return true;
  }
  if (symbol_column_ && !options_.symbol.empty() && !symbol_found_)
    throw InputError(InputProblem::no_value, name_, 0, "the file has no rows of symbol " + options_.symbol + ". Check --symbol");
  report_notes();
  return false;
}

// Recognizes blank rows, repeated headers, totals and comments. All except blank rows are counted for the note to the user.
bool TableFile::skip_if_not_data() {
  const auto filled_cells =
      static_cast<std::size_t>(std::count_if(cells_.begin(), cells_.end(), [](std::string_view cell) { return !cell.empty(); }));
  if (filled_cells == 0) return true;
  if (std::equal(cells_.begin(), cells_.end(), layout_.written.begin(), layout_.written.end())) {
    ++repeated_headers_;
    return true;
  }
  if (!kind_.timed && (kind_.date_columns.empty() || width_min_ != SIZE_MAX)) return false;  // a row without a date may be valid
  const std::string_view first = *std::find_if(cells_.begin(), cells_.end(), [](std::string_view cell) { return !cell.empty(); });
  const std::optional<std::size_t> date_column = layout_.time ? layout_.time : column("date");
  const std::string_view date = date_column && *date_column < cells_.size() ? cells_[*date_column] : std::string_view();
  const bool has_date = date.find_first_of("0123456789") != std::string_view::npos;  // a company may be named Total
  if (is_total_label(date) || (is_total_label(first) && !has_date)) {
    ++total_rows_;
    return true;
  }
  const bool is_comment = filled_cells == 1 && cells_.size() < layout_.names.size() + 1 && !name_key(first).empty() &&
                          !number_text(first, '.') && !written_time(first) &&
                          name_key(first).find_first_not_of("0123456789") != std::string::npos;
  if (is_comment && layout_.names.size() > 1) ++comment_rows_;
  return is_comment && layout_.names.size() > 1;
}

bool TableFile::is_wanted_symbol() {
  const std::string_view symbol = cells_[*symbol_column_];
  if (!options_.symbol.empty()) {
    symbol_found_ |= symbol == options_.symbol;
    return symbol == options_.symbol;
  }
  if (!one_symbol_ || symbol == first_symbol_) return true;
  if (!first_symbol_.empty())
    fail(InputProblem::doubt, "the file contains more than one symbol (" + first_symbol_ + " and " + std::string(symbol) +
                                  "). Select one with --symbol");
  first_symbol_ = symbol;
  return true;
}

// ---- cells

// Returns the normalized number. A cell that is not a number is returned unchanged, so that the parse error can quote it.
std::string TableFile::number_text_of(std::size_t column) const {
  const bool scaled = std::ranges::find(layout_.scaled_columns, column) != layout_.scaled_columns.end();
  const std::string with_exponent = scaled ? std::string(cells_[column]) + "e-" + std::to_string(layout_.scale_digits) : "";
  const auto number = number_text(scaled ? std::string_view(with_exponent) : cells_[column], layout_.decimal);
  if (number && number->unit == "%")
    fail(InputProblem::no_number, "'" + std::string(cells_[column].substr(0, 48)) + "' is a percentage. Expected an amount");
  return number && number->unit.empty() ? number->text : std::string(cells_[column]);
}

Written<Money> TableFile::measurement(std::size_t column) const {
  if (Written<Money> plain; read_plain(column, plain)) return plain;
  std::string text = number_text_of(column);
  if (const std::size_t point = text.find('.'); point != std::string::npos && number_text(text, '.'))
    text.resize(std::min(text.size(), point + 1 + Money::scale));
  return parse_number<Money>(text);
}

NumberText TableFile::amount(std::size_t column) const {
  if (auto number = number_text(cells_[column], layout_.decimal)) return std::move(*number);
  fail(InputProblem::no_number, "'" + std::string(cells_[column].substr(0, 48)) + "' is not a decimal number");
}

Time TableFile::time_of(std::size_t column) const {
  try {
    if (cells_[column].ends_with('Z')) return time_of_iso(cells_[column]);
  } catch (const TimeError&) {  // try the other formats below
  }
  RowTime::Settings settings;
  settings.dates = layout_.dates;
  if (!options_.file_zone.empty()) settings.zone.emplace(options_.file_zone);
  try {
    return RowTime(settings).at(cells_[column]);
  } catch (const TimeError& error) {
    fail(InputProblem::no_time, layout_.names[column] + ": " + error.what());
  }
}

std::int64_t TableFile::day_of(std::size_t column) const {
  const auto time = written_time(cells_[column], layout_.dates);
  const std::string cell(cells_[column].substr(0, 48));
  if (!time || !time->day)
    fail(InputProblem::no_time,
         layout_.names[column] + ": '" + cell + "' is not a valid date. Expected a date such as 2024-03-31");
  if (time->doubtful) fail(InputProblem::doubt, "'" + cell + "' " + ambiguous_date_text);
  if (time->order != DateOrder::unknown && layout_.dates != DateOrder::unknown && time->order != layout_.dates)
    fail(InputProblem::doubt, "'" + cell + "': " + mixed_date_orders_text);
  return *time->day;
}

// ---- notes on assumptions and skipped rows

// Reports the note to the user, at most once.
void TableFile::report_notes() {
  if (notes_reported_) return;
  notes_reported_ = true;
  if (const std::string text = note(); !text.empty() && options_.say) options_.say(name_ + ": " + text);
}

void TableFile::count_row(const std::string& what) {
  ++counted_rows_[what];
  ++rows_counted_;
}

std::string TableFile::note() const {
  std::vector<std::string> parts = notes_;
  if (time_parser_.assumed()) parts.emplace_back("times read as UTC (use --file-zone for another time zone)");
  if (duplicate_rows_ > 0) parts.push_back(count_with_noun(duplicate_rows_, "duplicate row", "duplicate rows") + " skipped");
  if (repeated_headers_ > 0)
    parts.push_back(count_with_noun(repeated_headers_, "repeated header", "repeated headers") + " skipped");
  if (total_rows_ > 0) parts.push_back(count_with_noun(total_rows_, "row", "rows") + " with totals skipped");
  if (comment_rows_ > 0) parts.push_back(count_with_noun(comment_rows_, "comment line", "comment lines") + " skipped");
  for (const auto& [what, count] : counted_rows_) parts.push_back(count_with_noun(count, "row ", "rows ") + what);
  std::string text;
  for (const std::string& part : parts) text += (text.empty() ? "" : "; ") + part;
  return text;
}

}  // namespace tally

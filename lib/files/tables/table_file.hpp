// The reader for all tabular input. It reads CSV from any program or JSON, compressed or not, one row at a time.
//
// It detects the file's layout (layout.hpp), gives the columns their standard names, and parses times and numbers in the detected
// format. A file in the documented format is streamed. Only the current row and the rows used to check it are kept in memory.
//
// Titles, blank rows, repeated headers, totals and comments are skipped. A file that is sorted newest first is reversed. Invalid
// or ambiguous input throws InputError with file and line. After the last row, TableOptions::say receives a one-line note if the
// reader made assumptions or skipped rows.
#pragma once

#include <map>
#include <optional>

#include "files/tables/input_error.hpp"
#include "files/tables/layout.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/quick_decimal.hpp"
#include "files/tables/regular_rows.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/row_memory.hpp"
#include "files/tables/row_time.hpp"

namespace tally {

// See TableFile::assume_increasing().
struct OrderNotIncreasing : std::exception {};

class TableFile {
 public:
  // If `bytes` is given, they are read instead of opening the file.
  explicit TableFile(const std::filesystem::path& file, const TableKind& kind = plain_table,
                     const TableOptions& table_options = {}, const std::shared_ptr<FileBytes>& bytes = nullptr);
  TableFile(const TableFile&) = delete;

  const std::vector<std::string>& header() const { return layout_.names; }     // recognized columns have their standard names
  const std::vector<std::string>& written() const { return layout_.written; }  // the header as written in the file
  std::optional<std::size_t> column(std::string_view name) const { return layout_.column(name); }
  std::size_t required_column(std::string_view name) const;
  bool documented() const { return layout_.documented; }  // the file uses the standard column names
  const TableOptions& options() const { return options_; }
  char decimal() const { return layout_.decimal; }  // the decimal separator

  // ---- setup, before the first call to next()

  void require_time(const char* column) const;  // throws if there is no time column, reporting `column` as missing
  // Rows with equal cells in these columns form a series. Without this call, all rows form one.
  void group_by(std::vector<std::size_t> columns);
  // Sorts the rows in memory, with a note, if a series is out of order.
  void sort_if_needed();
  // Like sort_if_needed(), and also skips duplicate rows. Two different rows of one series with the same time are an error,
  // unless `allow_ties` allows equal times or `allow_unsorted` allows out-of-order rows.
  void expect_order(bool allow_ties = false, bool allow_unsorted = false);
  // A faster alternative to expect_order() that does not scan the file first. next() throws OrderNotIncreasing as soon as that
  // scan could have made a difference. The caller must then read the file again.
  void assume_increasing() { assumes_increasing_ = true; }
  // Rows may end after this column. Their other cells are empty.
  void allow_short_rows(std::size_t last_required) { width_min_ = last_required + 1; }
  void expect_one_symbol();  // several symbols are an error unless --symbol selects one
  void sort_by_time();       // loads the whole file, e.g. a statement that is grouped by symbol
  // Assigns a standard name to a column that the caller has identified by its content. Any other column loses that name.
  void assign_column_name(std::size_t column, const char* name);

  bool next();  // advances to the next row, or returns false at the end

  // ---- the current row

  std::string_view cell(std::size_t column) const { return cells_[column]; }
  // True if the cell is empty or a placeholder such as N/A.
  bool blank(std::size_t column) const {
    const std::string_view cell = cells_[column];
    return cell.empty() || ((cell.front() < '0' || cell.front() > '9') && is_missing_value(cell));
  }
  template <class D>
  Written<D> number(std::size_t column) const {
    Written<D> value;
    if (layout_.scaled_columns.empty() && quick_decimal(cells_[column], value, layout_.decimal)) return value;
    return parse_number<D>(number_text_of(column));
  }
  // The fast path for a number that is written plainly. Returns false for any other cell.
  template <class D>
  [[gnu::always_inline]] bool read_plain(std::size_t column, Written<D>& value) const {
    return layout_.scaled_columns.empty() && quick_decimal(cells_[column], value, layout_.decimal);
  }
  // The same for a price or a quantity, if its written decimals do not matter.
  template <class D>
  [[gnu::always_inline]] bool read_plain_value(std::size_t column, D& value) {
    return layout_.scaled_columns.empty() && decimals_[column].read(cells_[column], value, layout_.decimal);
  }
  // A number that may be a printed binary float: decimals beyond the eighteenth are dropped.
  Written<Money> measurement(std::size_t column) const;
  template <class D>
  std::optional<D> number_if(std::size_t column) const {
    if (blank(column)) return std::nullopt;
    return number<D>(column).value;
  }
  NumberText amount(std::size_t column) const;                            // a number with an optional unit, such as "0.5BTC"
  Time time() const { return row_time_; }                                 // the row's timestamp
  std::int64_t local_time_ns() const { return time_parser_.local_ns(); }  // as the file shows it, before conversion to UTC
  bool dated() const { return dated_; }                                   // the file has only dates, so time() is midnight UTC
  std::optional<std::size_t> time_column() const { return layout_.time; }
  Time time_of(std::size_t column) const;         // parses another column, by default in --file-zone or UTC
  std::int64_t day_of(std::size_t column) const;  // days since 1970

  // For a row without a valid date: whether it is blank, a repeated header, a total or a comment. If so, it is counted as
  // skipped.
  bool skip_if_not_data();

  const std::string& file_name() const { return name_; }
  std::vector<std::string> cells() const { return {cells_.begin(), cells_.end()}; }
  std::size_t line() const { return started_ ? rows_.line() : layout_.header_line; }
  // Throws InputError with the current line.
  [[noreturn]] void fail(InputProblem problem, const std::string& text) const;

  // ---- look-ahead and notes

  // Calls `visit` with the cells of the first rows, without consuming them.
  template <class Visit>
  void look_ahead(Visit visit, std::size_t rows_max = SIZE_MAX) {
    RowCells cells(layout_.separator);
    for (std::size_t i = first_buffered_row_; i < rows_.held() && i - first_buffered_row_ < rows_max; ++i)
      if (cells.split(rows_.held(i)) && cells.size() >= layout_.names.size() && in_section(cells)) visit(cells);
  }
  // The cells of each column in the rows of the first `bytes`, without consuming them. Short rows count as empty.
  std::vector<std::vector<std::string>> cells_by_column(std::size_t bytes);
  // True if the cell in `column` is already known to begin with a digit in every row that look_ahead() visits.
  bool begins_with_digits(std::size_t column) const {
    return layout_.time && regular_.end == rows_.held() && regular_.numeric[column];
  }
  // The times of the first rows that have a value in `column`, as the file shows them. Reads ahead by at least `bytes`.
  std::vector<std::int64_t> first_local_times(std::size_t column, std::size_t bytes = 0);
  // The bar interval, which is the step between most of the first rows. Returns nullopt if there are too few rows to determine
  // it.
  std::optional<std::int64_t> usual_step_ns() const { return usual_step_ns_; }
  // These add to the note for the user. add_note() adds an assumption. count_skipped_row() counts the current row as skipped,
  // with a reason such as "without a price".
  void add_note(const std::string& what) { notes_.push_back(what); }
  void count_skipped_row(const std::string& which) { count_row(which + " skipped"); }
  void count_row(const std::string& what);  // counts the row under a label such as "repaired"
  void report_notes();                      // reports the note once (next() calls it after the last row)
  // The note so far, without the file's name, and a number that grows whenever it changes.
  std::string note() const;
  std::size_t note_version() const {
    return notes_.size() + (time_parser_.assumed() ? 1 : 0) + duplicate_rows_ + repeated_headers_ + total_rows_ + comment_rows_ +
           rows_counted_;
  }

 private:
  bool in_section(const RowCells& cells) const {
    return !layout_.section || (cells[0] == layout_.section->first && cells[1] == layout_.section->second);
  }
  template <class D>
  Written<D> parse_number(const std::string& text) const {
    try {
      return Written<D>::parse(text);
    } catch (const DecimalError& error) {
      fail(InputProblem::no_number, error.what());
    }
  }
  std::string number_text_of(std::size_t column) const;
  void track_series();
  std::vector<Time> buffered_row_times();
  void reverse_if_newest_first();
  void reverse_rows();
  void detect_bar_interval(const std::vector<Time>& times);
  bool read_row();
  void arrange(const std::vector<std::uint32_t>& order);
  void check_increasing();
  void skip_row_without_time(const char* problem);
  bool check_row_width();
  bool parse_row_time();
  bool is_wanted_symbol();
  bool check_row_order();

  std::string name_;
  TableOptions options_;
  const TableKind& kind_;
  RowTexts rows_;
  Layout layout_;
  RowCells cells_;
  RowTime time_parser_;
  std::size_t first_buffered_row_ = 0;
  Time row_time_{INT64_MIN}, previous_time_{INT64_MIN};
  std::optional<std::size_t> symbol_column_;
  std::string first_symbol_;
  bool one_symbol_ = false, checks_order_ = false, allow_ties_ = false, allow_unsorted_ = false;
  RowMemory recent_rows_;
  std::optional<std::int64_t> usual_step_ns_;
  std::size_t duplicate_rows_ = 0, repeated_headers_ = 0, total_rows_ = 0, comment_rows_ = 0;
  std::map<std::string, std::size_t> counted_rows_;
  std::vector<std::string> notes_;
  bool dated_ = false;
  bool started_ = false, notes_reported_ = false;
  std::vector<std::size_t> series_columns_;
  std::vector<std::string> series_;  // the previous row's cells in series_columns_
  std::size_t width_min_ = SIZE_MAX;
  bool increasing_ = false;  // no time repeats, so no row has to be remembered
  bool mixed_date_orders_ = false, symbol_found_ = false;
  bool assumes_increasing_ = false;
  std::int64_t last_local_ns_ = INT64_MIN;
  std::size_t rows_counted_ = 0;
  RegularRows regular_;
  std::vector<DecimalColumn> decimals_;
};

}  // namespace tally

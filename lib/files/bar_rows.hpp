// Rows of a recorded bar file of any form: trades, quotes, daily files, several contracts in one file, what `tally resample`
// wrote, and what other programs write (docs/reference/csv.md). Prices are the decimals that they were written as.
//
// Prices are open, high, low, close with volume, or bid_open..bid_close and ask_open..ask_close; what stands before them is the
// key: the time, and whatever tells contracts apart (expiry_code). Further columns do not matter. A quote's volume is 0: sizes
// that are offered are not trades. A row without one of its prices has none at all. A bar that cannot have been is refused
// (market/boundary/possible.hpp): a high that is not its highest price, a volume below zero, a time that has not come.
// TableOptions::bad_bars skips or repairs such bars instead. Rows are sorted by time if necessary, and long floats are rounded.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <vector>

#include "files/bars/bar_calendar.hpp"
#include "files/bars/bar_prices.hpp"
#include "files/tables/table_options.hpp"
#include "files/text_lines.hpp"
#include "files/written_decimal.hpp"
#include "messages/ids.hpp"

namespace tally {

struct InputError;

class TableFile;

enum class QuoteSide { bid, ask, middle };

inline constexpr std::string_view closes_only_note =
    "the file has only closes, so each one is also used as the open, high and low";

// The numbers of an ordinary row, in the types that an account uses.
struct PlainBar {
  std::array<Price, 4> prices;  // open, high, low, close
  Quantity volume;
};

struct BarRow {
  std::string key;       // time and contract as text, comma between
  std::string stamp;     // the time as our own files write it
  Time at;               // and as such; of a date its beginning in UTC
  std::string contract;  // all of the key but the time, comma between; empty where there is nothing more
  bool priced = false;   // what follows is there
  std::array<WrittenDecimal, 4> prices;  // open, high, low, close
  WrittenDecimal volume;
  std::optional<bars::Bucket> period = {};  // its day, week or month, or the span of a bar that the next session cuts short
  BarPrices bid = {}, ask = {};             // if `quoted`, whichever side or trade columns `prices` came from
  bool quoted = false;
  std::optional<PlainBar> plain = {};  // if set, it replaces `prices` and `volume`: see BarRows::prefer_plain()
};

// When a bar of `length` opens and closes. `at_end`: the user specified that its time is its end.
inline bars::Bucket span_of(Time at, const std::optional<bars::Bucket>& period, bool at_end, std::int64_t length) {
  if (period) {
    const std::int64_t days = (period->end - period->start) / ns_per_day;
    if (days == 0 && !at_end && period->end - period->start < length) return *period;
    const bool fits = std::min<std::int64_t>(days, 28) * ns_per_day == length;
    if (fits && !(at_end && (days == 1 || at.ns == period->start))) return *period;
  }
  return at_end ? bars::Bucket{at.ns - length, at.ns} : bars::Bucket{at.ns, at.ns + length};
}
inline bars::Bucket span_of(const BarRow& row, bool at_end, std::int64_t length) {
  return span_of(row.at, row.period, at_end, length);
}

class BarRows {
 public:
  // Of a file that is one series: whether a bar with the same time as the one before it is refused or given.
  // `unexpected` saves a scan of the file: see TableFile::assume_increasing().
  enum class Late { refused, given, unexpected };

  // `side`: of quotes, the middle where nothing is said. Throws TextFileError where the file cannot be opened, its header is
  // none of bars, or a side is asked of trades. If `bytes` is given, they are read instead of opening the file.
  BarRows(const std::filesystem::path& file, std::optional<QuoteSide> side, const TableOptions& words = {},
          Late late = Late::refused, const std::shared_ptr<FileBytes>& bytes = nullptr);
  ~BarRows();
  BarRows(BarRows&&) noexcept;

  // "ts_utc", "date", "ts_utc,expiry_code" ...
  const std::string& key_header() const { return key_header_; }
  const std::string& contract_header() const { return contract_header_; }
  bool daily() const;  // the stamps are dates
  bool quotes() const { return !trades_; }
  bool closes_only() const { return closes_only_; }
  bool middles() const { return sides_.size() == 2; }  // prices are halfway between bid and ask
  // How long the bars are, where enough of them tell.
  std::optional<std::int64_t> usual_length_ns() const;
  // "1d", "1w" or "1mo" if each bar covers such a period, and otherwise empty.
  std::string calendar_timeframe() const { return std::string(calendar_.timeframe()); }

  // Leaves BarRow::key and BarRow::stamp empty from now on, which saves formatting each time.
  void omit_keys() { omits_keys_ = true; }
  // The same, and from now on a valid trade bar with plain numbers comes as BarRow::plain.
  void prefer_plain();

  // The next row; false after the last. Throws TextFileError with file and line where a row cannot be read.
  bool next(BarRow& row);
  // Of the row read last, of quotes: the smaller one of both sizes; 0 where the file knows none.
  WrittenDecimal offered() const;
  const TableFile& table() const { return *rows_; }  // at the row read last, for its other columns
  std::string where() const;  // "bars.csv.gz line 17"
  // What was taken for what, for a reader that ends before the file does.
  void report_notes();

 private:
  using PriceCells = std::array<std::size_t, 4>;

  void find_keys();
  void find_prices(std::optional<QuoteSide> side);
  void find_calendar();
  void inspect_first_prices();
  bool read_row(BarRow& row);
  void read_key(BarRow& row) const;
  std::string stamp_of_row() const;
  bool read_plain(PlainBar& bar) const;
  bool read_prices(BarRow& row);
  void read_quotes(BarRow& row);
  bool read_side(const PriceCells& cells, BarPrices& prices);
  void count_missing_prices();
  void align_late_stamp(BarRow& row);
  void cut_at_next_session(BarRow& row);
  [[noreturn]] void refuse_invalid_rows(const InputError& first);
  bool accept_period(BarRow& row);
  void validate(BarRow& row);
  bool repair(BarRow& row) const;

  std::string name_;
  Time machine_;  // the machine's own clock
  std::unique_ptr<TableFile> rows_;
  std::vector<PriceCells> sides_;  // trades, bid, ask: one; the middle: two
  bool trades_ = false;
  bool zeros_are_none_ = false;    // prices are above zero here, so that a row of zeros says nothing
  std::vector<std::size_t> keys_;  // columns, the time's among them
  std::optional<std::size_t> volume_;
  std::string key_header_, contract_header_;
  std::optional<std::array<PriceCells, 2>> quotes_;  // bid and ask
  std::string bad_bars_;
  bool traded_ = false;  // TableOptions::product is set
  bool closes_only_ = false;
  bool omits_keys_ = false;
  bool tries_plain_ = false;
  bool zero_is_missing_ = false;  // in a single price, too
  bool negative_prices_ = false;  // among the first rows
  PriceRounding rounding_;
  BarCalendar calendar_;
  std::optional<std::int64_t> previous_period_;
  std::string previous_contract_;
  Time previous_at_{INT64_MIN};
  std::size_t rows_read_ = 0, rows_invalid_ = 0;
};

// A recorded price as one that is traded at, to 1e-9. The middle of two is rounded down; another one that has more decimals
// throws DecimalError, as what is too large does. Of a volume what is below 1e-9 is an artefact of binary fractions, and cut off.
Price price_of(const WrittenDecimal& written, bool middle);
Quantity volume_of(const WrittenDecimal& written);

}  // namespace tally

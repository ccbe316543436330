// The bars of a price file in memory, with everything else that a backtest needs from its rows.
//
// They do not depend on the timeframe, which the default configuration knows only after it has read the file.
#pragma once

#include <map>

#include "app/backtest/prices/packed_rows.hpp"
#include "files/facts/price_history.hpp"
#include "messages/market.hpp"

namespace tally::backtest {

class HeldBars {
 public:
  explicit HeldBars(const BarRows& rows);  // before the first row

  // Adds the row that was just read. Returns false if a run would refuse the row. This object must then be discarded.
  bool add(const BarRows& rows, const BarRow& row);
  void finish(const BarRows& rows);  // after the last row

  // Whether every row was a simple OHLCV bar (PlainBar), with no skipped lines after the header.
  bool is_plain() const { return is_plain_; }
  // Returns a copy with the same times but other prices and volumes. Requires is_plain().
  HeldBars with_numbers(std::span<const PlainBar> numbers) const;
  bool shares_times_with(const HeldBars& other) const { return is_plain_ && times_ == other.times_; }

  std::size_t size() const { return bars_.size(); }
  std::size_t bytes() const { return times_->bytes() + bars_.bytes() + quotes_.bytes() + factors_.bytes() + other_bytes_; }
  std::optional<std::int64_t> usual_length_ns() const { return usual_length_ns_; }
  bool closes_only() const { return closes_only_; }

  // Restores a bar and its quotes as set_bar() and quotes_of() would produce them. `bar.product` must already be set.
  void read(std::size_t index, bool at_end, std::int64_t length_ns, BarObserved& bar, std::optional<BarQuoted>& quotes) const;
  // Sets the prices and volumes of `count` bars, which are `stride` apart.
  void read_numbers(std::size_t first, std::size_t count, BarObserved* bars, std::size_t stride) const;
  bars::Bucket span_at(std::size_t index, bool at_end, std::int64_t length_ns) const;
  std::size_t line(std::size_t index) const { return static_cast<std::size_t>(times_->at(index, line_offset)) + index; }

  // In the next two functions, an index of size() means the end of the file.
  std::uint64_t unpriced_rows_before(std::size_t index) const {  // since the previous bar
    return static_cast<std::uint64_t>(index < size() ? times_->at(index, unpriced_rows) : unpriced_);
  }
  std::string note_at(std::size_t index) const;  // TableFile::note() when that bar had been read

  bool has_action_columns() const { return has_action_columns_; }
  // Returns nullopt if the file must be read again, because a corporate action is invalid or a mid price has more than nine
  // decimals.
  std::optional<PriceHistory> history(bool at_end, std::int64_t length_ns, bool with_columns) const;

 private:
  // The offsets are relative to the time and the index, which makes them constant in most files.
  enum TimeColumn { time, period_offset, period_length, unpriced_rows, line_offset, time_columns };
  enum Column { open, high, low, close, volume_low, volume_high, columns };

  void add_ohlcv(const PlainBar& bar);
  PlainBar add_quotes_and_convert(const BarRow& row, bool middles);
  void add_actions(const TableFile& table, const BarRow& row);
  void add_note(const TableFile& table);

  std::shared_ptr<PackedRows<time_columns>> times_ = std::make_shared<PackedRows<time_columns>>();
  PackedRows<columns> bars_;
  PackedRows<9> quotes_;  // up to the last quoted bar: 1 if it is quoted, four bids and four asks
  std::int64_t unpriced_ = 0;
  std::optional<std::int64_t> usual_length_ns_;
  std::optional<std::string> contract_;
  std::map<std::size_t, std::string> notes_;  // keyed by the index of the first bar to which the note applies
  std::size_t note_version_ = 0, other_bytes_ = 0;

  bool closes_only_ = false, has_action_columns_ = false, rounded_ = false, is_plain_ = true;
  std::optional<PriceHistory::Reader> action_reader_;
  PackedRows<2> factors_;                             // the bits of PriceHistory::Row::factor and error
  std::map<std::size_t, PriceHistory::Row> actions_;  // the rows with a dividend or a split, by index
};

}  // namespace tally::backtest

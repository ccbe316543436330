// The bars of a backtest in order of time, from one source a product, in chunks of whole moments.
//
// Prices are exact: a traded one must fit 1e-9; the middle of a quote is rounded down by at most that. Of volumes, what is
// below 1e-9 is cut off: recordings carry artefacts of binary fractions there. Memory is that of a chunk, and of the
// bars before the range.
#pragma once

#include <functional>

#include "actors/host/backtest/strategy_set.hpp"
#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// What a row says, in a bar that lasts `length`. Throws where a price does not fit.
void set_bar(BarObserved& bar, const BarRow& row, bool middles, bool at_end, std::int64_t length);

// The bids and asks of the bar that set_bar() made of `row`; none if the row lacks them.
std::optional<BarQuoted> quotes_of(const BarRow& row, const BarObserved& bar);

// Replaces the source's `made` and `made_quotes`, and names the source's product in them.
void hold_in_memory(BarSource& source, std::vector<BarObserved> bars, std::vector<BarQuoted> quotes);

// The bars of a source without a file: one at each call, false after the last.
std::function<bool(BarObserved&)> generated_stream(const Config& config, const BarSource& source);

// About how many bars the sources have. It reads the files that are not held in memory.
std::size_t estimated_bars_of(const Config& config);

class MarketFeed {
 public:
  // All of `config.bars`, within its range. `generated` hears every bar that is generated, with the place of its source in the
  // configuration, up to where the range ends. Throws TextFileError where a file cannot be read.
  using Hear = std::function<void(std::size_t source, const BarObserved& bar)>;
  explicit MarketFeed(const Config& config, const Hear& generated = {});

  // Replaces `chunk` by the next bars: about `most`, and then the rest of the last one's moment; false after the last. Throws
  // TextFileError with file and line where a row cannot be read, is out of order, or closer to the last than a timeframe.
  bool next(MarketChunk& chunk, std::size_t most);

  // The bars that open before `config.from`, for warm-up. Never null.
  const std::shared_ptr<const std::vector<MarketChunk>>& history() const { return history_; }

  std::uint64_t left_out() const { return *left_out_; }  // rows without a price

 private:
  using Read = std::function<bool(BarObserved&, std::optional<BarQuoted>&)>;
  struct Source {
    Read read;
    BarObserved bar;
    std::optional<BarQuoted> quotes;
  };
  Read reader_of(const Config& config, std::size_t place, const Hear& generated, const std::vector<Time>& explained) const;
  void advance(std::size_t source);
  bool next(MarketChunk& chunk, std::size_t most, Time opened_before);

  std::vector<Source> sources_;
  std::vector<std::int64_t> closes_;  // when each source's next bar closes; INT64_MAX after its last
  std::shared_ptr<const std::vector<MarketChunk>> history_;
  std::shared_ptr<std::uint64_t> left_out_ = std::make_shared<std::uint64_t>(0);
};

}  // namespace tally::backtest

#include "app/backtest/prices/market_feed.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "actors/rules/epoch.hpp"
#include "market/boundary/possible.hpp"
#include "app/backtest/inputs/plan_schedule.hpp"
#include "app/backtest/prices/batched_bars.hpp"
#include "app/backtest/prices/close_to_close_bars.hpp"
#include "app/backtest/prices/held_bars.hpp"
#include "app/backtest/prices/split_detector.hpp"
#include "app/exit_code.hpp"
#include "files/bars/bar_stream.hpp"
#include "files/facts/price_adjustment.hpp"
#include "files/wall_time.hpp"
#include "strategy/engine/prefetch.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t history_chunk_bars = 4'096;

struct BarsInMemory {
  std::shared_ptr<const std::vector<BarObserved>> bars;
  std::shared_ptr<const std::vector<BarQuoted>> quotes;  // may be null
  Time until;
  std::size_t next = 0, next_quotes = 0;

  bool operator()(BarObserved& bar, std::optional<BarQuoted>& quoted) {
    if (next == bars->size()) return false;
    bar = (*bars)[next++];
    quoted.reset();
    if (quotes && next_quotes < quotes->size() && (*quotes)[next_quotes].closed_at == bar.closed_at)
      quoted = (*quotes)[next_quotes++];
    return bar.closed_at <= until;
  }
};

// The rows of a file that is read during the run.
class StreamedRows {
 public:
  explicit StreamedRows(const BarSource& source)
      : rows_(std::make_shared<BarRows>(source.file, source.side, source.table_options())), at_end_(source.stamped_at_end) {
    rows_->prefer_plain();
  }

  bool next(std::int64_t length, BarObserved& bar, std::optional<BarQuoted>& quotes, std::uint64_t& left_out) {
    do {
      if (!rows_->next(row_)) return false;
      if (!contract_) contract_ = row_.contract;
      if (*contract_ != row_.contract)
        throw TextFileError(where() + ": " + row_.contract + " follows " + *contract_ +
                            ". A product's file must hold only one contract. Select one with --symbol.");
      if (!row_.priced) ++left_out;
    } while (!row_.priced);
    try {
      set_bar(bar, row_, rows_->middles(), at_end_, length);
      quotes = quotes_of(row_, bar);
    } catch (const std::exception& error) {
      throw TextFileError(where() + ": " + error.what());
    }
    return true;
  }
  std::optional<std::int64_t> usual_length_ns() const { return rows_->usual_length_ns(); }
  bool closes_only() const { return rows_->closes_only(); }
  std::string where() const { return rows_->where(); }
  void print_note() { rows_->report_notes(); }

 private:
  std::shared_ptr<BarRows> rows_;
  bool at_end_;
  BarRow row_;
  std::optional<std::string> contract_;
};

// The same rows from memory.
class HeldRows {
 public:
  explicit HeldRows(const BarSource& source)
      : file_(source.file), say_(source.words.say), bars_(source.held), at_end_(source.stamped_at_end) {}

  [[gnu::always_inline]] bool next(std::int64_t length, BarObserved& bar, std::optional<BarQuoted>& quotes,
                                   std::uint64_t& left_out) {
    const std::size_t index = next_++;
    if (const std::uint64_t unpriced = bars_->unpriced_rows_before(index)) left_out += unpriced;
    if (index == bars_->size()) return false;
    bars_->read(index, at_end_, length, bar, quotes);
    return true;
  }
  std::optional<std::int64_t> usual_length_ns() const { return bars_->usual_length_ns(); }
  bool closes_only() const { return bars_->closes_only(); }
  std::string where() const {
    return std::filesystem::path(file_).filename().string() + " line " + std::to_string(bars_->line(next_ - 1));
  }
  void print_note() const {
    if (const std::string note = bars_->note_at(next_ - 1); !note.empty() && say_) say_(file_ + ": " + note);
  }

  // These count from the current bar.
  std::size_t left() const { return bars_->size() + 1 - next_; }
  bars::Bucket span_at(std::size_t ahead, std::int64_t length) const {
    return bars_->span_at(next_ - 1 + ahead, at_end_, length);
  }
  void read_numbers(std::size_t count, BarObserved* bars, std::size_t stride) const {
    bars_->read_numbers(next_ - 1, count, bars, stride);
  }
  void skip(std::size_t count) { next_ += count; }

 private:
  std::string file_;
  std::function<void(const std::string&)> say_;
  std::shared_ptr<const HeldBars> bars_;
  std::size_t next_ = 0;
  bool at_end_;
};

// One file's bars, validated.
template <class Rows>
class FileBars {
 public:
  FileBars(const BarSource& source, const ProductDefined& product, std::int64_t length, Time until,
           std::shared_ptr<std::uint64_t> left_out, SplitDetector splits)
      : rows_(source),
        length_(length),
        until_(until),
        left_out_(std::move(left_out)),
        splits_(std::move(splits)),
        product_(std::make_shared<ProductDefined>(product)),
        context_{{product_.get(), 1}, wall_time()},
        overridden_(source.adjusted.has_value()),
        say_once_(source.words.say) {
    if (const auto usual = rows_.usual_length_ns(); usual && *usual > length_)
      throw TextFileError(source.file + ": its bars are " + std::to_string(*usual / ns_per_s) + " s long, but the timeframe is " +
                          std::to_string(length_ / ns_per_s) + " s. Use shorter bars or raise 'timeframe'.");
  }

  bool operator()(BarObserved& bar, std::optional<BarQuoted>& quotes) {
    const Time before = bar.closed_at;
    const Price previous_close = bar.close;
    if (!rows_.next(length_, bar, quotes, *left_out_)) {
      rows_.print_note();
      return false;
    }
    if (const auto why = boundary::refusal(bar, context_)) fail(why->text());
    if (seen_ && bar.closed_at - before < length_ && bar.opened_at < before)
      fail(bar.closed_at <= before ? "bars are not in time order"
                                   : "bars are less than one timeframe apart. Remove duplicate rows, or set 'timeframe' to the "
                                       "length of the bars.");
    if (seen_ && bar.closed_at <= until_) check_jump(previous_close, before, bar);
    seen_ = true;
    if (bar.closed_at <= until_) return true;
    rows_.print_note();
    return false;
  }

  bool closes_only() const { return rows_.closes_only(); }

 private:
  friend class AlignedBars;

  [[noreturn]] void fail(const std::string& why) const { throw TextFileError(rows_.where() + ": " + why); }

  void check_jump(Price previous_close, Time previous_at, const BarObserved& bar) try {
    splits_.see(previous_close, previous_at, bar);
  } catch (const ActionMismatch& mismatch) {
    const std::string problem = rows_.where() + ": " + mismatch.what();
    if (!overridden_)
      throw CommandFailed(exit_usage, problem + ". Correct the prices, or list the split in a file for --facts. "
                                                "If the move is real, pass --adjusted none, splits or all");
    if (const auto say = std::exchange(say_once_, nullptr)) say(problem + ". --adjusted overrides this check");
  }

  Rows rows_;
  bool seen_ = false;
  std::int64_t length_;
  Time until_;
  std::shared_ptr<std::uint64_t> left_out_;
  SplitDetector splits_;
  std::shared_ptr<const ProductDefined> product_;  // context_ points to it
  boundary::Context context_;
  bool overridden_;
  std::function<void(const std::string&)> say_once_;
};

// A plain file with the same times as all other sources. Their bars need no merge, so many time steps are unpacked at once.
// A bar that may cause a note or an error is left to FileBars. The numbers of plain bars are known to be valid.
class AlignedBars : public FileBars<HeldRows> {
 public:
  using FileBars::FileBars;

  static bool suits(const Config& config) {
    const BarSource& first = config.bars.front();
    if (first.held && first.held->closes_only() && has_plans_at_open(config)) return false;
    return std::ranges::all_of(config.bars, [&](const BarSource& one) {
      return !one.made && one.held && one.held->shares_times_with(*first.held) && one.stamped_at_end == first.stamped_at_end;
    });
  }

  // Appends up to `most` time steps from the current one, and makes the last one current. Returns their number.
  template <class Source>
  static std::size_t append_steps(std::vector<Source>& sources, std::span<AlignedBars* const> files, std::size_t most,
                                  MarketChunk& chunk) {
    std::array<bars::Bucket, steps_max> spans;
    std::size_t steps = files.front()->peek_spans(std::span(spans).first(std::min(most, steps_max)));
    if (steps == 0) return 0;
    const std::size_t begin = chunk.bars.size(), width = files.size();
    chunk.bars.resize(begin + steps * width);
    for (std::size_t i = 0; i < width; ++i) steps = files[i]->peek(std::span(spans).first(steps), &chunk.bars[begin + i], width);
    chunk.bars.resize(begin + steps * width);
    chunk.series.resize(chunk.bars.size());
    for (std::size_t at = begin; at < chunk.series.size(); at += width)
      std::iota(&chunk.series[at], &chunk.series[at] + width, 0U);
    for (std::size_t i = 0; i < width; ++i) {
      sources[i].bar = chunk.bars[chunk.bars.size() - width + i];
      files[i]->rows_.skip(steps - 1);
    }
    return steps;
  }

 private:
  static constexpr std::size_t steps_max = 64;

  // Both return the number of ordinary bars.
  std::size_t peek_spans(std::span<bars::Bucket> spans) const {
    const std::int64_t latest = std::min(until_, context_.machine).ns;
    std::size_t count = 0;
    for (std::int64_t earliest = 0; count < std::min(spans.size(), rows_.left()); earliest = spans[count++].end) {
      const auto [start, end] = spans[count] = rows_.span_at(count, length_);
      if (start < earliest || end <= start || end > latest) break;
    }
    return count;
  }
  std::size_t peek(std::span<const bars::Bucket> spans, BarObserved* bars, std::size_t stride) const {
    rows_.read_numbers(spans.size(), bars, stride);
    for (std::size_t i = 0; i < spans.size(); ++i) {
      BarObserved& bar = bars[i * stride];
      if (i > 0 && splits_.is_jump(bars[(i - 1) * stride].close, bar.open)) return i;
      strategy::prefetch_ahead(&bar, 3);  // for the next files
      bar.product = product_->product;
      bar.opened_at = {spans[i].start};
      bar.closed_at = {spans[i].end};
    }
    return spans.size();
  }
};

}  // namespace

void set_bar(BarObserved& bar, const BarRow& row, bool middles, bool at_end, std::int64_t length) {
  const bars::Bucket span = span_of(row, at_end, length);
  bar.opened_at = {span.start};
  bar.closed_at = {span.end};
  if (row.plain) {
    std::tie(bar.open, bar.high, bar.low, bar.close) = std::tuple_cat(row.plain->prices);
    bar.volume = row.plain->volume;
    return;
  }
  // A trade's price is what was written; of a quote it may be the middle of two.
  bar.open = price_of(row.prices[0], middles);
  bar.high = price_of(row.prices[1], middles);
  bar.low = price_of(row.prices[2], middles);
  bar.close = price_of(row.prices[3], middles);
  bar.volume = volume_of(row.volume);
}

std::optional<BarQuoted> quotes_of(const BarRow& row, const BarObserved& bar) {
  if (!row.quoted) return std::nullopt;
  const auto side = [](const std::array<WrittenDecimal, 4>& prices) {
    return QuoteBar{price_of(prices[0], true), price_of(prices[1], true), price_of(prices[2], true), price_of(prices[3], true)};
  };
  return BarQuoted{bar.product, side(row.bid), side(row.ask), bar.closed_at};
}

void hold_in_memory(BarSource& source, std::vector<BarObserved> bars, std::vector<BarQuoted> quotes) {
  for (BarObserved& bar : bars) bar.product = source.product;
  for (BarQuoted& quoted : quotes) quoted.product = source.product;
  source.made = std::make_shared<const std::vector<BarObserved>>(std::move(bars));
  source.made_quotes = std::make_shared<const std::vector<BarQuoted>>(std::move(quotes));
}

std::function<bool(BarObserved&)> generated_stream(const Config& config, const BarSource& source) {
  const auto product = std::ranges::find(config.profile.products, source.product, &ProductDefined::product);
  return job::bar_stream(*product, source.seed.value_or(config.seed), source.count, job::default_start, source.traits);
}

std::size_t estimated_bars_of(const Config& config) {
  std::size_t count = 0;
  for (const BarSource& bars : config.bars) {
    if (bars.made || bars.held || bars.file.empty()) {
      count += bars.made ? bars.made->size() : bars.held ? bars.held->size() : bars.count;
      continue;
    }
    TextLines lines(open_table_bytes(bars.file, bars.table_options()));
    for (std::string_view line; lines.next(line);) ++count;
    --count;  // the header
  }
  return count;
}

[[gnu::always_inline]] inline void MarketFeed::advance(std::size_t source) {
  auto& [read, bar, quotes] = sources_[source];
  closes_[source] = read(bar, quotes) ? bar.closed_at.ns : INT64_MAX;
}

MarketFeed::MarketFeed(const Config& config, const Hear& generated) : closes_(config.bars.size()) {
  auto explained = explained_jumps_of(config);
  for (std::size_t place = 0; place < config.bars.size(); ++place) {
    const ProductId product = config.bars[place].product;
    sources_.push_back({reader_of(config, place, generated, explained[product]), {}, {}});
    sources_.back().bar.product = product;
    advance(place);
  }
  std::vector<MarketChunk> history;
  for (MarketChunk chunk; config.from && next(chunk, history_chunk_bars, *config.from); chunk = {}) {
    chunk.quotes = {};
    chunk.find_closes();
    history.push_back(std::move(chunk));
  }
  history_ = std::make_shared<const std::vector<MarketChunk>>(std::move(history));
}

MarketFeed::Read MarketFeed::reader_of(const Config& config, std::size_t place, const Hear& generated,
                                       const std::vector<Time>& explained) const {
  const BarSource& source = config.bars[place];
  const Time until = config.until.value_or(Time{INT64_MAX});
  if (source.made) return BarsInMemory{source.made, source.made_quotes, until};
  if (place == 0 ? AlignedBars::suits(config) : sources_.front().read.target<AlignedBars>() != nullptr)
    return AlignedBars(source, *config.product(source.product), config.timeframe_ns, until, left_out_,
                       SplitDetector(config, source, explained));
  const auto open_file = [&](const BatchedBars::NoteCallback& say) -> Read {
    BarSource file = source;
    file.words.say = has_plans_at_open(config) ? CloseToCloseBars::with_own_note(say) : say;
    const ProductDefined& product = *config.product(file.product);
    const SplitDetector splits(config, file, explained);
    const auto read = [&](auto bars) -> Read {
      if (bars.closes_only() && has_plans_at_open(config)) return CloseToCloseBars(config, file.product, std::move(bars));
      return bars;
    };
    if (file.held) return read(FileBars<HeldRows>(file, product, config.timeframe_ns, until, left_out_, splits));
    return read(FileBars<StreamedRows>(file, product, config.timeframe_ns, until, left_out_, splits));
  };
  if (!source.file.empty())
    return config.bars.size() == 1 ? open_file(source.words.say) : Read(BatchedBars(source.words.say, open_file));
  return [next = generated_stream(config, source), generated, place, until](BarObserved& bar, std::optional<BarQuoted>&) {
    if (!next(bar)) return false;
    if (generated) generated(place, bar);
    return bar.closed_at <= until;
  };
}

bool MarketFeed::next(MarketChunk& chunk, std::size_t most) { return next(chunk, most, Time{INT64_MAX}); }

[[gnu::flatten]] bool MarketFeed::next(MarketChunk& chunk, std::size_t most, Time opened_before) {
  chunk.clear();
  chunk.bars.reserve(std::min(most, 8 * history_chunk_bars) + sources_.size());
  std::vector<AlignedBars*> aligned;
  for (Source& source : sources_)
    if (auto* const file = source.read.target<AlignedBars>(); file && opened_before.ns == INT64_MAX) aligned.push_back(file);
  for (;;) {
    const auto first = static_cast<std::size_t>(std::min_element(closes_.begin(), closes_.end()) - closes_.begin());
    if (closes_.empty() || closes_[first] == INT64_MAX || sources_[first].bar.opened_at >= opened_before)
      return !chunk.bars.empty();
    if (chunk.bars.size() >= most && sources_[first].bar.closed_at > chunk.bars.back().closed_at) return true;
    if (!aligned.empty() && chunk.bars.size() < most &&
        AlignedBars::append_steps(sources_, aligned, (most - chunk.bars.size() - 1) / aligned.size() + 1, chunk) > 0) {
      for (std::size_t i = 0; i < sources_.size(); ++i) advance(i);
      continue;
    }
    // The rest of the time step follows without another search, which matters in a large universe.
    const Time closed_at = sources_[first].bar.closed_at;
    for (std::size_t i = first; i < closes_.size(); ++i) {
      if (closes_[i] != closed_at.ns) continue;
      const Source& source = sources_[i];
      if (source.bar.opened_at >= opened_before) break;
      chunk.append(source.bar, static_cast<std::uint32_t>(i), source.quotes ? &*source.quotes : nullptr);
      chunk.bars.back().closed_at = distinct_from_none(closed_at);
      advance(i);
    }
  }
}

}  // namespace tally::backtest

#include "app/backtest/market_feed.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "files/bars/bar_stream.hpp"
#include "files/wall_time.hpp"

namespace tally::backtest {
namespace {

// One file's bars.
class FileBars {
 public:
  FileBars(const BarSource& source, const ProductDefined& product, std::int64_t length, std::shared_ptr<std::uint64_t> left_out)
      : rows_(std::make_shared<BarRows>(source.file, source.side, source.words)),
        product_(product),
        machine_(wall_time()),
        at_end_(source.stamped_at_end),
        length_(length),
        left_out_(std::move(left_out)) {
    if (const auto usual = rows_->usual_length_ns(); usual && *usual > length_)
      throw TextFileError(source.file + ": its bars are " + std::to_string(*usual / ns_per_s) + " s long, but the timeframe is " +
                          std::to_string(length_ / ns_per_s) + " s. Use shorter bars or raise 'timeframe'.");
  }

  bool operator()(BarObserved& bar) {
    do {
      if (!rows_->next(row_)) return false;
      if (contract_.value_or(row_.contract) != row_.contract)
        fail(row_.contract + " follows " + *contract_ + ". A product's file must hold only one contract.");
      contract_ = row_.contract;
      if (!row_.priced) ++*left_out_;
    } while (!row_.priced);
    const Time before = bar.closed_at;
    try {
      set_bar(bar, row_, rows_->middles(), at_end_, length_);
    } catch (const std::exception& error) {
      fail(error.what());
    }
    if (const auto why = boundary::refusal(bar, {{&product_, 1}, machine_})) fail(why->text());
    if (seen_ && bar.closed_at - before < length_)
      fail(bar.closed_at <= before ? "bars are not in time order"
                                   : "bars are less than one timeframe apart. Remove duplicate rows, or set 'timeframe' to the "
                                       "length of the bars.");
    seen_ = true;
    return true;
  }

 private:
  [[noreturn]] void fail(const std::string& why) const { throw TextFileError(rows_->where() + ": " + why); }

  std::shared_ptr<BarRows> rows_;
  ProductDefined product_;
  Time machine_;
  bool at_end_;
  std::int64_t length_;
  std::shared_ptr<std::uint64_t> left_out_;
  BarRow row_;
  std::optional<std::string> contract_;
  bool seen_ = false;
};

}  // namespace

void set_bar(BarObserved& bar, const BarRow& row, bool middles, bool at_end, std::int64_t length) {
  bar.closed_at = at_end ? row.at : row.at + length;
  bar.opened_at = bar.closed_at + -length;
  // A trade's price is what was written; of a quote it may be the middle of two.
  bar.open = price_of(row.prices[0], middles);
  bar.high = price_of(row.prices[1], middles);
  bar.low = price_of(row.prices[2], middles);
  bar.close = price_of(row.prices[3], middles);
  bar.volume = volume_of(row.volume);
}

std::function<bool(BarObserved&)> generated_stream(const Config& config, const BarSource& source) {
  const auto product = std::ranges::find(config.profile.products, source.product, &ProductDefined::product);
  return job::bar_stream(*product, source.seed.value_or(config.seed), source.count, job::default_start, source.traits);
}

MarketFeed::MarketFeed(const Config& config, const Hear& generated) {
  for (std::size_t place = 0; place < config.bars.size(); ++place) {
    const BarSource& source = config.bars[place];
    std::function<bool(BarObserved&)> read;
    if (source.made) {
      read = [bars = source.made, next = std::size_t{0}](BarObserved& bar) mutable {
        if (next == bars->size()) return false;
        bar = (*bars)[next++];
        return true;
      };
    } else if (!source.file.empty()) {
      read = FileBars(source, *config.product(source.product), config.timeframe_ns, left_out_);
    } else {
      read = generated_stream(config, source);
      if (generated)
        read = [next = std::move(read), generated, place](BarObserved& bar) {
          if (!next(bar)) return false;
          generated(place, bar);
          return true;
        };
    }
    const Time from = config.from.value_or(Time{INT64_MIN}), until = config.until.value_or(Time{INT64_MAX});
    add(source.product, [read = std::move(read), from, until](BarObserved& bar) {
      do {
        if (!read(bar)) return false;
      } while (bar.opened_at < from);
      return bar.closed_at <= until;
    });
  }
}

void MarketFeed::add(ProductId product, std::function<bool(BarObserved&)> read) {
  Source source{std::move(read), {}, false};
  source.bar.product = product;
  source.open = source.read(source.bar);
  sources_.push_back(std::move(source));
}

bool MarketFeed::next(MarketChunk& chunk, std::size_t most) {
  chunk.clear();
  for (;;) {
    std::size_t first = sources_.size();
    for (std::size_t i = 0; i < sources_.size(); ++i)
      if (sources_[i].open && (first == sources_.size() || sources_[i].bar.closed_at < sources_[first].bar.closed_at))
        first = i;
    if (first == sources_.size()) return !chunk.bars.empty();
    Source& source = sources_[first];
    if (chunk.bars.size() >= most && source.bar.closed_at > chunk.bars.back().closed_at) return true;
    chunk.bars.push_back(source.bar);
    chunk.series.push_back(static_cast<std::uint32_t>(first));
    source.open = source.read(source.bar);
  }
}

}  // namespace tally::backtest

#include "node/feeds/tape_bars.hpp"

#include <algorithm>
#include <map>
#include <optional>

#include "files/text_lines.hpp"
#include "market/market_data/levels.hpp"
#include "market/market_data/tick_feed.hpp"
#include "persistence/tape/tape_files.hpp"
#include "persistence/tape/tape_reader.hpp"

namespace tally {
namespace {

constexpr std::size_t tape_symbols_listed = 20;

template <class Visit>
void visit_tape(const std::filesystem::path& tape, Visit visit) {
  try {
    for (TapeReader reader(tape); reader.next();) visit(message_of(reader.record()));
  } catch (const TapeError& error) {
    throw TextFileError("cannot read the tape " + tape.string() + ": " + error.what());
  }
}

struct TapeSymbol {
  ProductId symbol;
  std::int64_t resolution_ns = 0;
};

TapeSymbol find_tape_symbol(const std::filesystem::path& tape, const std::string& symbol, const std::string& product) {
  std::map<ProductId, std::int64_t> resolutions;
  const auto found = [&](ProductId id, std::int64_t length_ns) {
    std::int64_t& shortest = resolutions.try_emplace(id, length_ns).first->second;
    shortest = std::min(shortest, length_ns);
  };
  visit_tape(tape, [&](const Message& message) {
    if (const auto* bar = std::get_if<MarketBar>(&message); bar && bar->final)
      found(bar->product, bar->closed_at - bar->opened_at);
    if (const auto* trade = std::get_if<TradeTick>(&message)) found(trade->product, 0);
    if (const auto* quote = std::get_if<QuoteTick>(&message)) found(quote->product, 0);
  });
  if (resolutions.empty()) throw TextFileError("the tape " + tape.string() + " has no bars, trades or quotes");
  std::string listed;
  std::size_t count = 0;
  for (const auto& [id, resolution_ns] : resolutions) {
    if (id.text() == (symbol.empty() ? product : symbol) || (symbol.empty() && resolutions.size() == 1))
      return {id, resolution_ns};
    if (++count <= tape_symbols_listed) listed.append(count == 1 ? "" : ", ").append(id.text());
  }
  throw TextFileError("the tape " + tape.string() + " has no product '" + (symbol.empty() ? product : symbol) +
                      "'. Select one of these with --symbol, or with 'symbol' in a configuration: " + listed +
                      (count > tape_symbols_listed ? ", ..." : ""));
}

// Bars of one length, built from ticks or shorter bars that may come in any order.
class BucketedBars {
 public:
  explicit BucketedBars(std::int64_t length_ns) : length_ns_(length_ns) {}

  void add(Time at, Price price, Quantity size) { add({{}, price, price, price, price, size, at, at}); }
  void add(const BarObserved& part) {
    const std::int64_t start = part.opened_at.ns - (part.opened_at.ns % length_ns_ + length_ns_) % length_ns_;
    const auto [place, is_new] = buckets_.try_emplace(start, part);
    if (is_new) return;
    BarObserved& bar = place->second;
    if (part.opened_at < bar.opened_at) {
      bar.open = part.open;
      bar.opened_at = part.opened_at;
    }
    if (part.closed_at >= bar.closed_at) {
      bar.close = part.close;
      bar.closed_at = part.closed_at;
    }
    bar.high = std::max(bar.high, part.high);
    bar.low = std::min(bar.low, part.low);
    bar.volume += part.volume;
  }

  std::vector<BarObserved> bars(ProductId product) const {
    std::vector<BarObserved> all;
    all.reserve(buckets_.size());
    for (const auto& [start, bar] : buckets_)
      all.push_back({product, bar.open, bar.high, bar.low, bar.close, bar.volume, Time{start}, Time{start + length_ns_}});
    return all;
  }

 private:
  std::int64_t length_ns_;
  std::map<std::int64_t, BarObserved> buckets_;  // by start; the times are those of the first and the last part
};

// All that a tape has of one product.
class TapeSeries {
 public:
  TapeSeries(ProductId symbol, std::int64_t length_ns, bool negative_prices)
      : symbol_(symbol),
        length_ns_(length_ns),
        negative_prices_(negative_prices),
        feed_(market::TickFeed::stale_after_default_ns, negative_prices) {}

  void take(const Message& message) {
    if (const auto* bar = std::get_if<MarketBar>(&message); bar && bar->product == symbol_) take(*bar);
    if (const auto* trade = std::get_if<TradeTick>(&message); trade && trade->product == symbol_ && feed_.take(*trade))
      ticks(BarOf::trades).add(trade->at, trade->price, trade->size);
    if (const auto* quote = std::get_if<QuoteTick>(&message); quote && quote->product == symbol_) take(*quote);
    const auto* report = std::get_if<FeedReported>(&message);
    if (!report || (!report->product.empty() && report->product != symbol_)) return;
    if (report->event == FeedEvent::started || report->event == FeedEvent::disconnected) feed_.restart();
  }

  // From the longest recorded bars that fit, or else from ticks.
  std::vector<BarObserved> bars(BarOf of) {
    for (auto series = recorded_.rbegin(); series != recorded_.rend(); ++series) {
      if (series->first.first != of) continue;
      BucketedBars combined(length_ns_);
      for (const auto& [opened_at, bar] : series->second) combined.add(bar);
      return combined.bars(symbol_);
    }
    return ticks(of).bars(symbol_);
  }

 private:
  BucketedBars& ticks(BarOf of) { return ticks_.try_emplace(of, length_ns_).first->second; }

  // A bar that is recorded again replaces the earlier record. An impossible one is left out, as on a node.
  void take(const MarketBar& bar) {
    const std::int64_t length_ns = bar.closed_at - bar.opened_at;
    const bool possible = bar.low <= std::min(bar.open, bar.close) && bar.high >= std::max(bar.open, bar.close) &&
                          (negative_prices_ || bar.low > Price{}) && bar.volume >= Quantity{};
    if (!bar.final || !possible || length_ns <= 0 || length_ns_ % length_ns != 0) return;
    recorded_[{bar.of, length_ns}][bar.opened_at] = {symbol_,   bar.open,   bar.high,      bar.low,
                                                     bar.close, bar.volume, bar.opened_at, bar.closed_at};
  }

  void take(const QuoteTick& quote) {
    const std::optional<Price> mid = feed_.take(quote) ? feed_.mid() : std::nullopt;
    if (!mid || !feed_.bid() || !feed_.ask()) return;
    const Time at = quote.at == Time{} ? quote.received_at : quote.at;
    ticks(BarOf::middle).add(at, *mid, {});
    ticks(BarOf::bid).add(at, feed_.bid()->price, {});
    ticks(BarOf::ask).add(at, feed_.ask()->price, {});
  }

  ProductId symbol_;
  std::int64_t length_ns_;
  bool negative_prices_;
  market::TickFeed feed_;
  std::map<BarOf, BucketedBars> ticks_;
  std::map<std::pair<BarOf, std::int64_t>, std::map<Time, BarObserved>> recorded_;  // by kind and length, then by opening time
};

std::optional<QuoteBar> quote_bar_at(const std::vector<BarObserved>& side, Time closed_at) {
  const auto bar = std::ranges::lower_bound(side, closed_at, {}, &BarObserved::closed_at);
  if (bar == side.end() || bar->closed_at != closed_at) return std::nullopt;
  return QuoteBar{bar->open, bar->high, bar->low, bar->close};
}

// If the tape has only one side, that side stands in for the mid.
std::vector<BarObserved> mid_bars_of(const std::vector<BarObserved>& bids, const std::vector<BarObserved>& asks) {
  if (bids.empty() || asks.empty()) return bids.empty() ? asks : bids;
  std::vector<BarObserved> mids;
  for (const BarObserved& bid : bids)
    if (const auto ask = quote_bar_at(asks, bid.closed_at))
      mids.push_back({bid.product,
                      market::middle(bid.open, ask->open),
                      market::middle(bid.high, ask->high),
                      market::middle(bid.low, ask->low),
                      market::middle(bid.close, ask->close),
                      {},
                      bid.opened_at,
                      bid.closed_at});
  return mids;
}

}  // namespace

bool is_tape_directory(const std::filesystem::path& path) {
  std::error_code unreadable;
  return std::filesystem::is_regular_file(tape_files::identity(path), unreadable);
}

std::int64_t tape_resolution_ns(const std::filesystem::path& tape, const std::string& symbol, const std::string& product) {
  return find_tape_symbol(tape, symbol, product).resolution_ns;
}

TapeBars read_tape_bars(const std::filesystem::path& tape, const std::string& symbol, const std::string& product,
                        std::int64_t length_ns, bool negative_prices) {
  if (length_ns > ns_per_day)
    throw TextFileError("cannot build bars longer than one day from the tape " + tape.string() + ". Use a shorter timeframe");
  const TapeSymbol found = find_tape_symbol(tape, symbol, product);
  TapeSeries series(found.symbol, length_ns, negative_prices);
  visit_tape(tape, [&](const Message& message) { series.take(message); });

  const std::vector<BarObserved> bids = series.bars(BarOf::bid), asks = series.bars(BarOf::ask);
  TapeBars result{series.bars(BarOf::trades), {}};
  if (result.bars.empty()) result.bars = series.bars(BarOf::middle);
  if (result.bars.empty()) result.bars = mid_bars_of(bids, asks);
  if (result.bars.empty())
    throw TextFileError("the tape " + tape.string() + " has no valid prices of " + std::string(found.symbol.text()) +
                        " for bars of " + std::to_string(length_ns / ns_per_s) + " s" +
                        (found.resolution_ns == 0 ? ""
                                                  : ". Use a timeframe that is a multiple of " +
                                                        std::to_string(found.resolution_ns / ns_per_s) + " s"));
  for (const BarObserved& bar : result.bars) {
    const auto bid = quote_bar_at(bids, bar.closed_at), ask = quote_bar_at(asks, bar.closed_at);
    if (bid && ask) result.quotes.push_back({bar.product, *bid, *ask, bar.closed_at});
  }
  return result;
}

}  // namespace tally

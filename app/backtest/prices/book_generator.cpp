#include "app/backtest/prices/book_generator.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <map>
#include <memory>

#include "files/bars/bar_generator.hpp"

namespace tally::backtest {
namespace {

constexpr std::int64_t steps = 12, levels = 10, grid_parts = 20'000;

class Generator {
 public:
  Generator(const ProductDefined& product, std::uint64_t seed, std::function<bool(BarObserved&)> bars)
      : product_(product), draw_(~seed), bars_(std::move(bars)) {}

  std::optional<Message> next() {
    while (ready_.empty()) {
      if (step_ == steps) {
        if (!bars_(bar_)) return std::nullopt;
        step_ = 0;
        if (grid_ == 0) grid_ = std::max<std::int64_t>(1, ticks(bar_.open) / grid_parts);
      }
      make(bar_.opened_at + (bar_.closed_at - bar_.opened_at) / steps * step_, price_at(step_));
      ++step_;
    }
    Message message = std::move(ready_.front());
    ready_.pop_front();
    return message;
  }

 private:
  using Side = std::map<std::int64_t, Quantity>;  // by grid line

  std::int64_t ticks(Price price) const { return price.units() / product_.tick.units(); }

  // In ticks.
  std::int64_t price_at(std::int64_t step) const {
    const bool low_first = bar_.open - bar_.low <= bar_.high - bar_.open;
    const std::array points{ticks(bar_.open), ticks(low_first ? bar_.low : bar_.high), ticks(low_first ? bar_.high : bar_.low),
                            ticks(bar_.close)};
    constexpr std::int64_t leg = steps / 3;
    const auto at = static_cast<std::size_t>(step / leg);
    return points[at] + (points[at + 1] - points[at]) * (step % leg) / leg;
  }

  Quantity any_size(std::int64_t part) {
    const Int128 whole = std::clamp<Int128>(bar_.volume.units() / product_.lot.units() * 2 / part, 1, Int128{1} << 62);
    const auto lots = static_cast<std::int64_t>(whole);
    const auto more = static_cast<std::int64_t>(draw_.below(static_cast<std::uint64_t>(lots)));
    return Quantity::from_units((1 + more) * product_.lot.units());
  }

  // The side's levels from the grid line `best` on, away from the price; what changed of it.
  std::vector<PriceLevel> move_to(Side& side, std::int64_t best, std::int64_t away) {
    Side now;
    std::vector<PriceLevel> changed;
    for (std::int64_t i = 0; i < levels; ++i) {
      const std::int64_t line = best + i * away;
      if (line <= 0) break;
      const auto before = side.find(line);
      const bool keeps = before != side.end() && draw_.below(2) == 0;
      const Quantity size = now[line] = keeps ? before->second : any_size(100);
      if (before == side.end() || size != before->second) changed.push_back({price_of(line), size});
    }
    for (const auto& [line, size] : side)
      if (!now.contains(line)) changed.push_back({price_of(line), {}});
    side = std::move(now);
    return changed;
  }

  Price price_of(std::int64_t line) const { return Price::from_units(line * grid_ * product_.tick.units()); }

  void make(Time at, std::int64_t price) {
    const bool first = bids_.empty();
    if (!first) trade(at, price);
    DepthUpdate update;
    update.product = product_.product;
    update.at = update.received_at = at;
    update.first_update_id = update.final_update_id = ++id_;
    update.bids = move_to(bids_, (price - 1) / grid_, -1);
    update.asks = move_to(asks_, (price - 1) / grid_ + 1, 1);
    last_price_ = price;
    if (!first) {
      ready_.emplace_back(std::move(update));
      return;
    }
    DepthSnapshot snapshot;
    snapshot.product = product_.product;
    snapshot.received_at = at;
    snapshot.last_update_id = id_;
    snapshot.bids = std::move(update.bids);
    snapshot.asks = std::move(update.asks);
    ready_.emplace_back(std::move(snapshot));
  }

  void trade(Time at, std::int64_t price) {
    const bool buys = price != last_price_ ? price > last_price_ : draw_.below(2) == 0;
    TradeTick trade;
    trade.product = product_.product;
    trade.at = trade.received_at = at;
    trade.price = price_of(buys ? asks_.begin()->first : bids_.rbegin()->first);
    trade.size = any_size(steps);
    trade.id = id_;
    trade.taker = buys ? Taker::buyer : Taker::seller;
    ready_.emplace_back(std::move(trade));
  }

  ProductDefined product_;
  job::SplitMix64 draw_;
  std::function<bool(BarObserved&)> bars_;
  BarObserved bar_;
  std::int64_t step_ = steps;
  std::int64_t grid_ = 0;  // in ticks
  std::int64_t last_price_ = 0;
  std::uint64_t id_ = 0;
  Side bids_, asks_;
  std::deque<Message> ready_;
};

}  // namespace

std::function<std::optional<Message>()> generated_book(const ProductDefined& product, std::uint64_t seed,
                                                       std::function<bool(BarObserved&)> bars) {
  return [generator = std::make_shared<Generator>(product, seed, std::move(bars))] { return generator->next(); };
}

}  // namespace tally::backtest

#include "files/bars/bar_generator.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>

#include "files/bars/bar_stream.hpp"
#include "files/bars/random_market.hpp"
#include "files/bars/trading_hours.hpp"

namespace tally::job {
namespace {

constexpr std::int64_t million = 1'000'000;
constexpr std::int64_t minutes_a_day = 1'440;

constexpr std::array characters = {
    Character{"BTC-USD", 4'250'000, 600, 9'000, 3,
              {0, 0, -1, -2, -3, -4, -4, -3, -1, 0, 0, 1, 3, 5, 7, 6, 5, 3, 2, 1, 0, 0, 0, 1}},
    Character{"EUR-USD", 110'400, 80, 4'000, 3,
              {-6, -4, -5, -6, -6, -4, 1, 5, 6, 4, 3, 3, 6, 8, 8, 6, 3, 0, -2, -4, -6, -9, -10, -8}},
    Character{"SPY", 47'200, 160, 30'000, 4,
              {-9, -9, -9, -9, -9, -8, -7, -5, -4, -4, -4, -2, 1, 6, 13, 9, 6, 4, 5, 8, 11, 2, -5, -8}},
};

const Character& character_of(ProductId product) {
  for (const Character& character : characters)
    if (character.product == product.text()) return character;
  throw std::invalid_argument("cannot generate synthetic bars for product '" + std::string(product.text()) + "'. Use a file of "
                              "bars instead");
}

}  // namespace

std::function<bool(BarObserved&)> bar_stream(const ProductDefined& product, std::uint64_t seed, std::size_t count, Time start,
                                             MarketTraits traits) {
  const Character& character = character_of(product.product);
  const std::int64_t first_minute = start.ns / ns_per_minute;
  return [&character, first_minute, start, id = product.product, tick = product.tick.units(), lot = product.lot.units(),
          walk = RandomWalk(character, seed, traits.trending),
          hours = TradingHours(traits.sessions ? character.product : ""), minute = std::int64_t{0},
          left = count](BarObserved& bar) mutable {
    if (left == 0) return false;
    for (;; ++minute) {
      walk.new_minute(minute, (first_minute + minute) % minutes_a_day);
      const std::int64_t open = walk.ticks();
      std::int64_t high = open, low = open;
      for (int step = 0; step < RandomWalk::steps; ++step) {
        walk.step();
        high = std::max(high, walk.ticks());
        low = std::min(low, walk.ticks());
      }
      const Time opened = start + minute * ns_per_minute;
      if (!hours.open_at(opened)) continue;
      const std::int64_t expected = std::max<std::int64_t>(1, open * character.volatility / million * 3 / 2);
      const std::int64_t lots = character.volume_lots * (expected + high - low) / expected;
      const auto price = [&](std::int64_t ticks) { return Price::from_units(ticks * tick); };
      bar = {id, price(open), price(high), price(low), price(walk.ticks()), Quantity::from_units(lots * lot), opened,
             opened + ns_per_minute};
      ++minute;
      --left;
      return true;
    }
  };
}

Series generate_bars(const ProductDefined& product, std::uint64_t seed, std::size_t count, Time start, MarketTraits traits) {
  Series series{product, {}};
  series.bars.reserve(count);
  const auto next = bar_stream(product, seed, count, start, traits);
  for (BarObserved bar; next(bar);) series.bars.push_back(bar);
  return series;
}

Series generate_trending_bars(const ProductDefined& product, std::uint64_t seed, std::size_t count, Time start) {
  return generate_bars(product, seed, count, start, {.trending = true});
}

}  // namespace tally::job

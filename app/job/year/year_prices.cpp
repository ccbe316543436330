#include "app/job/year/year_prices.hpp"

#include <algorithm>
#include <array>

#include "files/bars/split_mix.hpp"
#include "market/calendar/civil_day.hpp"
#include "market/calendar/zone.hpp"

namespace tally::job {
namespace {

// Drifts, volatilities and moves are daily, in parts per million of the price.
constexpr std::int64_t ppm = 1'000'000;
constexpr std::array<std::int64_t, 12> market_drift_by_month = {900, 1600,  1000, -900, 1700, 1500,
                                                                900, -2400, 1200, 1100, 1500, 900};
constexpr std::int64_t market_volatility = 6000;
constexpr std::int64_t reversion_days = 20;

struct SyntheticFund {
  const char* product;
  std::int64_t cents;
  std::int64_t beta_percent;
  std::int64_t own_volatility;
  std::int64_t own_drift;
  std::int64_t distance_from_path = 0;
};

// Roughly normal, as the sum of three uniform draws.
std::int64_t random_move(SplitMix64& random, std::int64_t deviation) {
  std::int64_t sum = 0;
  for (int draw = 0; draw < 3; ++draw)
    sum += static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(2 * deviation + 1))) - deviation;
  return sum;
}

Bar next_fund_bar(SyntheticFund& fund, std::int64_t day, std::int64_t market_move, SplitMix64& random) {
  const auto below = [&](std::int64_t end) { return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(end))); };
  const auto price = [](std::int64_t cents) { return Price::from_units(Price::whole(cents).units() / 100); };
  const std::int64_t shock =
      market_move * fund.beta_percent / 100 + random_move(random, fund.own_volatility) - fund.distance_from_path / reversion_days;
  const std::int64_t move = market_drift_by_month.at(civil_day(day).month - 1) * fund.beta_percent / 100 + fund.own_drift + shock;
  const std::int64_t open = fund.cents + fund.cents * (move / 4) / ppm;
  const std::int64_t close = fund.cents + fund.cents * move / ppm;
  const std::int64_t high = std::max(open, close) + below(close / 250);
  const std::int64_t low = std::min(open, close) - below(close / 250);
  const Quantity volume = Quantity::whole(2'000'000 + below(2'000'000));
  fund.distance_from_path += shock;
  fund.cents = close;
  const Time opened{day * ns_per_day};
  return {ProductId(fund.product), price(open), price(high), price(low), price(close), volume, opened, opened + ns_per_day};
}

}  // namespace

std::vector<Moment> year_prices(std::uint64_t seed) {
  SyntheticFund funds[] = {{"AGG", 9'800, 10, 2200, -40},
                           {"GLD", 19'000, 10, 7000, 600},
                           {"QQQ", 40'500, 125, 4000, 0},
                           {"SPY", 47'200, 100, 1000, 0}};
  SplitMix64 random(seed);
  std::vector<Moment> days;
  const std::int64_t monday = day_of("2024-01-01"), last = day_of("2024-12-30");
  for (std::int64_t day = monday + 1; day <= last; ++day) {
    if ((day - monday) % 7 >= 5) continue;
    const std::int64_t market_move = random_move(random, market_volatility);
    Moment& bars = days.emplace_back();
    for (SyntheticFund& fund : funds) bars.push_back(next_fund_bar(fund, day, market_move, random));
  }
  return days;
}

}  // namespace tally::job

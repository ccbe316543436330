// A backtest processes bars in batches, one series at a time. These tests compare that with processing one bar at a time.
#include <random>

#include "app/backtest/results/record.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr std::int64_t minute = 60 * ns_per_s;
constexpr std::uint32_t all_series = 3;

// Returns chunks of random length. Bars are missing in all series, in single series, or in none. Prices repeat often.
std::vector<MarketChunk> market_of(std::mt19937_64& random) {
  const std::uint64_t holes = random() % 3;
  std::vector<MarketChunk> chunks(1);
  for (std::int64_t i = 0; i < 600; ++i) {
    if (holes == 1 && random() % 50 == 0) continue;
    if (random() % 40 == 0 && !chunks.back().bars.empty()) chunks.emplace_back();
    for (std::uint32_t series = 0; series < all_series; ++series) {
      if (holes == 2 && series > 0 && random() % 50 == 0) continue;
      const auto price = [&](std::int64_t least) { return Price::whole(least + static_cast<std::int64_t>(random() % 9)); };
      const Time opened{19'786 * ns_per_day + i * minute};
      chunks.back().bars.push_back({{}, price(100), price(110), price(90), price(100), {}, opened, opened + minute});
      chunks.back().series.push_back(series);
    }
  }
  for (MarketChunk& chunk : chunks) chunk.find_closes();
  return chunks;
}

template <class Visit>
void for_each_bar(const std::vector<MarketChunk>& chunks, std::uint32_t series, Visit visit) {
  for (const MarketChunk& chunk : chunks)
    for (std::size_t i = 0; i < chunk.bars.size(); ++i)
      if (chunk.series[i] == series) visit(chunk.bars[i]);
}

}  // namespace

TEST_CASE("The detected gaps match a bar-by-bar search, up to the time at which the run stopped") {
  Config config;
  config.timeframe_ns = minute;
  config.bars.resize(all_series);
  std::uint64_t missing = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const std::vector<MarketChunk> chunks = market_of(random);
    const Time until = chunks.back().bars.back().closed_at + -static_cast<std::int64_t>(random() % 100) * minute;
    Recorder record(config, {});
    for (const MarketChunk& chunk : chunks) record.look_for_gaps(chunk, *chunk.closes, until);
    for (std::uint32_t series = 0; series < all_series; ++series) {
      bars::SessionGaps one_by_one(minute);
      for_each_bar(chunks, series, [&](const BarObserved& bar) {
        if (bar.closed_at <= until) one_by_one.see(bar.opened_at.ns, bar.closed_at.ns);
      });
      CHECK(record.gaps()[series].found().places == one_by_one.found().places);
      CHECK(record.gaps()[series].found().missing == one_by_one.found().missing);
      missing += one_by_one.found().missing;
    }
  }
  CHECK(missing > 100);
}

TEST_CASE("A round trip's MFE is at the first of its highest bars, and its MAE at the first of its lowest") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    const std::vector<MarketChunk> chunks = market_of(random);
    const auto series = static_cast<std::uint32_t>(random() % all_series);
    Trade bought, sold;
    bought.quantity.value = sold.quantity.value = Quantity::whole(1);
    bought.price.value = sold.price.value = Price::whole(104);
    bought.at = chunks.front().bars.front().opened_at + static_cast<std::int64_t>(random() % 600) * minute / 2;
    sold.at = bought.at + static_cast<std::int64_t>(1 + random() % (seed % 4 == 0 ? 500 : 20)) * minute / 2;
    sold.side = Side::sell;

    RoundTrips trips(all_series);
    std::vector<RoundTrip> closed;
    Time past;
    for (const MarketChunk& chunk : chunks) {
      const Time until = chunk.bars.back().closed_at;
      for (const Trade& trade : {bought, sold})
        if (past < trade.at && trade.at <= until) trips.add(trade, series);
      trips.pass(chunk.bars, *chunk.closes, until, [&](const RoundTrip& trip) { closed.push_back(trip); });
      past = until;
    }

    TripMoment best{bought.at, {}}, worst = best;
    for_each_bar(chunks, series, [&](const BarObserved& bar) {
      if (bar.closed_at <= bought.at || bar.closed_at > sold.at) return;
      const auto result = [&](Price of_whole_bar) {
        return notional((bought.at <= bar.opened_at ? of_whole_bar : bar.close) - bought.price.value, Quantity::whole(1));
      };
      if (result(bar.high) > best.result) best = {bar.closed_at, result(bar.high)};
      if (result(bar.low) < worst.result) worst = {bar.closed_at, result(bar.low)};
    });
    REQUIRE(closed.size() == 1);
    CHECK(closed[0].best.at == best.at);
    CHECK(closed[0].best.result == best.result);
    CHECK(closed[0].worst.at == worst.at);
    CHECK(closed[0].worst.result == worst.result);
  }
}

// Tests of round trips and trading costs against worked examples.
#include "app/backtest/results/price_costs.hpp"
#include "app/backtest/results/round_trips.hpp"
#include "app/backtest/output/run_files.hpp"
#include "tests/app/backtest/stage.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr std::int64_t minute = 60 * ns_per_s;

Trade trade(std::int64_t at, std::int64_t quantity, std::int64_t price, const char* fee = "0") {
  Trade one;
  one.key = {"demo", "crossing", "SPY"};
  one.at = Time{at * minute};
  one.side = quantity > 0 ? Side::buy : Side::sell;
  one.quantity.value = Quantity::whole(std::abs(quantity));
  one.price.value = Price::whole(price);
  one.fee.value = Money::parse(fee);
  return one;
}

// The one-minute bar that opens at minute `at`.
BarObserved bar(std::int64_t at, std::int64_t open, std::int64_t high, std::int64_t low, std::int64_t close) {
  return {ProductId("SPY"),    Price::whole(open),   Price::whole(high), Price::whole(low),
          Price::whole(close), Quantity::whole(100), Time{at * minute},  Time{(at + 1) * minute}};
}

struct TripRecorder {
  RoundTrips trips{1};
  std::vector<RoundTrip> closed;

  void pass(const std::vector<Trade>& trades, const std::vector<BarObserved>& bars) {
    for (const Trade& one : trades) trips.add(one, 0);
    strategy::Closes closes;
    closes.read(bars, std::vector<std::uint32_t>(bars.size()));
    trips.pass(bars, closes, bars.back().closed_at, [this](const RoundTrip& trip) { closed.push_back(trip); });
  }
};

}  // namespace

TEST_CASE("A trip goes from flat to flat over all its fills, and a trade through zero ends one and begins the next") {
  TripRecorder recorder;
  recorder.pass({trade(0, 2, 100, "0.2"), trade(1, 1, 103, "0.1"), trade(2, -1, 110, "0.1"), trade(3, -6, 105, "0.9")},
                {bar(0, 100, 120, 99, 101), bar(1, 103, 104, 90, 103), bar(2, 110, 111, 109, 110), bar(3, 105, 106, 104, 105)});
  REQUIRE(recorder.closed.size() == 1);
  const RoundTrip& trip = recorder.closed[0];
  CHECK(trip.bought);
  CHECK(trip.quantity == Quantity::whole(3));
  CHECK(trip.fills == 4);
  CHECK(trip.opened_at == Time{});
  CHECK(trip.closed_at == Time{3 * minute});
  CHECK(trip.gross == Money::whole(110 + 2 * 105 - 2 * 100 - 103));
  CHECK(trip.fees == Money::parse("0.7"));  // includes a third of the last fee
  CHECK(trip.net() == Money::parse("16.3"));
  CHECK(trip.best.result == Money::whole(40));  // two at 120
  CHECK(trip.best.at == Time{minute});
  CHECK(trip.worst.result == Money::whole(3 * 90 - 303));
  CHECK(trip.worst.at == Time{2 * minute});

  recorder.pass({trade(4, 4, 100, "0")}, {bar(4, 100, 101, 99, 100)});
  REQUIRE(recorder.closed.size() == 2);
  CHECK_FALSE(recorder.closed[1].bought);
  CHECK(recorder.closed[1].gross == Money::whole(20));
  CHECK(recorder.closed[1].fees == Money::parse("0.6"));
  CHECK(recorder.trips.held_ns(Time{9 * minute}) == 4 * minute);
}

TEST_CASE("A round trip does not depend on how its fills are divided or its bars are chunked") {
  const std::vector<BarObserved> bars{bar(0, 100, 105, 95, 101), bar(1, 101, 102, 80, 101), bar(2, 101, 130, 100, 102)};
  TripRecorder whole, pieces, cut;
  whole.pass({trade(0, 3, 100, "0.3"), trade(2, -3, 101, "0.3")}, bars);
  pieces.pass({trade(0, 1, 100, "0.1"), trade(0, 2, 100, "0.2"), trade(2, -2, 101, "0.2"), trade(2, -1, 101, "0.1")}, bars);
  cut.pass({trade(0, 3, 100, "0.3")}, {bars[0]});
  cut.pass({}, {bars[1]});
  cut.pass({trade(2, -3, 101, "0.3")}, {bars[2]});
  for (const TripRecorder* recorder : {&whole, &pieces, &cut}) {
    REQUIRE(recorder->closed.size() == 1);
    CHECK(recorder->closed[0].net() == Money::parse("2.4"));
    CHECK(recorder->closed[0].best.result == Money::whole(15));
    CHECK(recorder->closed[0].worst.result == Money::whole(-60));  // the last bar's high came after the exit
  }
}

TEST_CASE("The high and low of a bar do not count for a position that was opened within it") {
  TripRecorder recorder;
  Trade late = trade(0, 1, 100);
  late.at = Time{minute / 2};
  recorder.pass({late, trade(1, -1, 101)}, {bar(0, 90, 150, 50, 102), bar(1, 101, 101, 101, 101)});
  REQUIRE(recorder.closed.size() == 1);
  CHECK(recorder.closed[0].best.result == Money::whole(2));  // the close
  CHECK(recorder.closed[0].worst.result == Money{});
}

TEST_CASE("A fill's price is split into half the spread and the slippage under each model of fills") {
  VenueConfigured venue;
  venue.half_spread_ticks = 2;
  venue.slippage_ticks = 1;
  venue.slippage = Ratio::parse("0.01");
  ProductDefined product;
  product.tick = Price::parse("0.1");
  product.multiplier = 5;
  const BarObserved seen = bar(0, 100, 110, 90, 105);
  // At 100: 0.2 of spread, 0.1 + 1 of slippage, times 3 x 5.
  const auto bought = price_costs_of(venue, product, seen, Price::parse("101.3"), Quantity::whole(3), Time{});
  REQUIRE(bought);
  CHECK(bought->spread == Money::whole(3));
  CHECK(bought->slippage == Money::parse("16.5"));
  const auto sold = price_costs_of(venue, product, seen, Price::parse("98.7"), Quantity::whole(-3), Time{});
  REQUIRE(sold);
  CHECK(sold->spread == bought->spread);
  CHECK(sold->slippage == bought->slippage);
  for (const FillModel fills : {FillModel::same_close, FillModel::next_close}) {
    venue.fills = fills;
    const auto closed = price_costs_of(venue, product, seen, Price::parse("106.4"), Quantity::whole(1), seen.closed_at);
    REQUIRE(closed);
    CHECK(closed->spread + closed->slippage == Money::whole(7));
  }
  CHECK_FALSE(price_costs_of(venue, product, seen, Price::whole(100), Quantity::whole(1), Time{}));
}

TEST_CASE("A run's costs match its fills under every fill model, and its statistics do not depend on the chunk size") {
  for (const std::string fills : {"next_open", "same_close", "next_close", "high_low_path"}) {
    CAPTURE(fills);
    const Place place;
    place.change("cfg/backtests/account.yaml", "fills: next_open", "fills: " + fills);
    place.change("cfg/backtests/account.yaml", "slippageTicks: 0", "slippageTicks: 2");
    const Config config = place.config();
    std::string before;
    for (const std::size_t chunk : {4'096, 17}) {
      Kept recorded_run(config);
      recorded_run.over(config, chunk);
      const auto figures = recorded_run.run.figures(recorded_run.run.record().equity_report());
      Money spread;  // a tick of 0.01 on every unit that traded
      for (const FillSplit& split : recorded_run.all<FillSplit>(Symbol("demo")))
        spread += notional(Price::parse("0.01"), abs(split.quantity), split.multiplier);
      REQUIRE(spread > Money{});
      CHECK(figure_named(figures, "cost_of_spread") == Approx(number_of(spread)).epsilon(1e-12));
      CHECK(figure_named(figures, "cost_of_slippage") == Approx(2 * number_of(spread)).epsilon(1e-12));
      if (!before.empty()) CHECK(json_of(figures) == before);
      before = json_of(figures);
    }
  }
}

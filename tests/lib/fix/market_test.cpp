// Tests of building bars from FIX market data.
#include "venues/fix/fix_market.hpp"

#include "venues/fix/fix_values.hpp"
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

namespace {

const Time noon = read_fix_time("20261223-12:00:00");

FixMarket market_of(FixBarsFrom from) {
  FixSettings settings;
  settings.bars_from = from;
  return {settings, {{ProductId("SPY"), "SPY US"}}};
}

// An incremental market data refresh with one price, sent at `at`.
FixMessage change(char type, const char* price, Time at, char action = '0') {
  return {"X", {{52, fix_time(at)}, {268, "1"}, {279, {action}}, {269, {type}}, {55, "SPY US"}, {270, price}, {271, "2"}}};
}

}  // namespace

TEST_CASE("Trades are aggregated into bars, and each bar is emitted after its period ends") {
  FixMarket market = market_of(FixBarsFrom::trades);
  market.take(change('2', "10", noon), noon);
  market.take(change('2', "12", noon + 20 * ns_per_s), noon + 20 * ns_per_s);
  market.take(change('2', "9.5", noon + 59 * ns_per_s), noon + 60 * ns_per_s);  // arrives one second late
  market.take(change('2', "11", noon + 61 * ns_per_s), noon + 61 * ns_per_s);
  CHECK(market.closed(noon + 60 * ns_per_s).empty());
  const auto bars = market.closed(noon + 61 * ns_per_s);
  REQUIRE(bars.size() == 1);
  CHECK(bars[0].open == Price::whole(10));
  CHECK(bars[0].high == Price::whole(12));
  CHECK(bars[0].low == Price::parse("9.5"));
  CHECK(bars[0].close == Price::parse("9.5"));
  CHECK(bars[0].volume == Quantity::whole(6));
  CHECK(bars[0].closed_at == noon + 60 * ns_per_s);
  market.take(change('2', "99", noon + 59 * ns_per_s), noon + 62 * ns_per_s);  // too late for any bar
  CHECK(market.closed(noon + 62 * ns_per_s).empty());
  CHECK(market.closed(noon + 121 * ns_per_s).size() == 1);
}

TEST_CASE("Quotes are aggregated into mid-price bars while both a bid and an ask exist") {
  FixMarket market = market_of(FixBarsFrom::quotes);
  market.take(change('0', "10", noon), noon);
  market.take(change('1', "11", noon), noon);
  market.take(change('0', "0", noon, '2'), noon);
  market.take(change('1', "20", noon), noon);
  const auto bars = market.closed(noon + 61 * ns_per_s);
  REQUIRE(bars.size() == 1);
  CHECK(bars[0].high == Price::parse("10.5"));
  CHECK(bars[0].volume == Quantity{});
}

TEST_CASE("A broker's prices arrive as bars over a separate market data session") {
  const int port = free_port();
  DeskAndBroker fixture([&](FixSettings& settings) {
    settings.market_data = line_to(port, "PRICES");
    settings.bar_s = 1;
  });
  TestBroker prices(port, "PRICES");
  prices.line.start();
  fixture.begin();
  REQUIRE(fixture.desk.wait([&] { return prices.count_received("V") == 1; }));
  const FixMessage data_request = prices.newest("V");
  CHECK(data_request.text(55) == "SPY US");
  CHECK(data_request.text(269) == "2");
  // An old trade in the snapshot.
  prices.line.send({"W", {{262, data_request.text(262)}, {55, "SPY US"}}}, 268, {{269, "2"}, {270, "5"}, {271, "1"}});
  prices.line.send({"X", {{262, data_request.text(262)}}}, 268, {{279, "0"}, {269, "2"}, {270, "10.5"}, {271, "3"}});
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.bars().size() == 1; }));
  CHECK(fixture.desk.bars()[0].open == Price::parse("10.5"));
  CHECK(fixture.desk.bars()[0].volume == Quantity::whole(3));
  fixture.stop();
}

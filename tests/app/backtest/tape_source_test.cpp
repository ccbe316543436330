// Tests of a tape (a recording of live market data) as the source of a backtest's bars.
#include "node/account/feeds/tape_bars.hpp"
#include "persistence/tape/tape_writer.hpp"
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr std::int64_t minute_ns = 60 * ns_per_s;
const Time monday = time_of_iso("2024-01-01T00:00:00Z");

void record(const std::filesystem::path& tape, const std::vector<Message>& messages) {
  TapeOptions options;
  options.disk_reserve_bytes = 0;
  TapeWriter writer(tape, options);
  for (const Message& message : messages) REQUIRE(writer.append(message, monday + 30 * ns_per_day));
}

MarketBar minute_bar(const char* product, std::int64_t minute, std::int64_t price, bool final = true) {
  MarketBar bar;
  bar.product = ProductId(product);
  bar.timeframe = "1m";
  bar.opened_at = monday + minute * minute_ns;
  bar.closed_at = bar.received_at = bar.opened_at + minute_ns;
  bar.open = bar.high = bar.low = bar.close = Price::whole(price);
  bar.volume = Quantity::whole(2);
  bar.final = final;
  return bar;
}

QuoteTick quote_on(std::int64_t day, const char* bid, const char* ask) {
  QuoteTick quote;
  quote.product = ProductId("EURUSD");
  quote.at = quote.received_at = monday + day * ns_per_day + minute_ns;
  quote.bid = PriceLevel{Price::parse(bid), Quantity::whole(1)};
  quote.ask = PriceLevel{Price::parse(ask), Quantity::whole(1)};
  return quote;
}

}  // namespace

TEST_CASE("A tape's final bars are combined into the timeframe, also if they were recorded late or twice") {
  const Place place;
  record(place.path("tape"), {minute_bar("A", 1, 12), minute_bar("A", 2, 99, false), minute_bar("B", 0, 50),
                              minute_bar("A", 2, 9), minute_bar("A", 5, 20), minute_bar("A", 0, 10), minute_bar("A", 1, 12)});
  const TapeBars read = read_tape_bars(place.path("tape"), "", "A", 5 * minute_ns);
  REQUIRE(read.bars.size() == 2);
  const BarObserved& bar = read.bars[0];
  CHECK(Texts{bar.open.text(), bar.high.text(), bar.low.text(), bar.close.text(), bar.volume.text()} ==
        Texts{"10", "12", "9", "9", "6"});
  CHECK(bar.closed_at == monday + 5 * minute_ns);
  CHECK(read.quotes.empty());
  CHECK(read_tape_bars(place.path("tape"), "B", "A", minute_ns).bars.size() == 1);
  CHECK(tape_resolution_ns(place.path("tape"), "", "A") == minute_ns);
  CHECK_THROWS_AS(read_tape_bars(place.path("tape"), "", "C", minute_ns), TextFileError);
  CHECK_THROWS_AS(read_tape_bars(place.path("tape"), "", "A", 90 * ns_per_s), TextFileError);
}

TEST_CASE("A tape of bid and ask bars gives their mid") {
  const Place place;
  MarketBar bid = minute_bar("A", 0, 10), ask = minute_bar("A", 0, 13);
  bid.of = BarOf::bid;
  ask.of = BarOf::ask;
  record(place.path("tape"), {bid, ask});
  const TapeBars read = read_tape_bars(place.path("tape"), "", "A", minute_ns);
  REQUIRE(read.quotes.size() == 1);
  CHECK(read.bars.at(0).close == Price::parse("11.5"));
  CHECK(read.quotes[0].ask.open == Price::whole(13));
}

TEST_CASE("A backtest on a tape of quotes trades at its bids and asks") {
  const DailyRun place("long: close > 1.2, exit: close < 1.2", {"1,1,1,1", "1,1,1,1"});
  record(place.path("tape"), {quote_on(0, "1.2501", "1.2504"), quote_on(1, "1.1001", "1.1006"), quote_on(2, "1.1101", "1.1108")});
  place.write("run.yaml", made_up_config({"X=" + place.path("tape").string()}, place.path("s.yaml").string(), {}, std::nullopt,
                                         place.path("")) +
                              "profile: cfg/backtests/account.yaml\n");
  CHECK(place.text("run.yaml").find("tick: 0.0001,") != std::string::npos);
  CHECK(place.run().trades == Texts{"2024-01-02 buy 1.1006", "2024-01-03 sell 1.1101"});
}

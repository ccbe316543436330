// Limit and stop entry orders in a backtest.
#include "actors/simulated_exchange/matching.hpp"
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

constexpr const char* flat_day = "100,100,100,100";

Texts trades_with(const std::string& entry, const Texts& rows, const std::string& rules = "long: close > 0") {
  const DailyRun place(rules, rows);
  place.set("active: true", "active: true\n    entry: " + entry);
  return place.run().trades;
}

}  // namespace

TEST_CASE("An entry order stays open for the whole bar in which its timeout ends") {
  struct Row {
    const char* entry;
    Texts trades;
  };
  const Row rows[] = {
      {"{type: limit, ticks: -100, timeout: 30, giveUp: true}", {"2024-01-02 buy 99"}},
      {"{type: limit, ticks: 5, timeout: 30s, giveUp: true}", {"2024-01-02 buy 100.01"}},
      {"{type: limit, ticks: -300, timeout: 1d, giveUp: true}", {}},
      {"{type: limit, ticks: -300, timeout: 1h}", {"2024-01-03 buy 101.01"}},
      {"{type: limit, ticks: -300, timeInForce: day, timeout: 1d, giveUp: true}", {}},
      {"{type: stop, ticks: 200, timeout: 1h, giveUp: true}", {"2024-01-02 buy 102.01"}},
      {"{type: stop, ticks: 400, timeout: 1h, giveUp: true}", {}},
      {"{type: stop-limit, ticks: 200, limitTicks: 1, timeout: 1h, giveUp: true}", {"2024-01-02 buy 102.01"}},
      {"{type: market}", {"2024-01-02 buy 100.01"}},
  };
  for (const Row& row : rows) {
    CAPTURE(row.entry);
    CHECK(trades_with(row.entry, {flat_day, "100,103,98,101", "101,110,90,101", flat_day}) == row.trades);
  }
}

TEST_CASE("An entry order from Friday's close gets Monday's bar") {
  const Texts rows{flat_day, flat_day, flat_day, flat_day, "100,110,100,110", "110,110,105,110", "110,110,110,110"};
  for (const char* entry :
       {"{type: limit, ticks: -100, timeout: 1d, giveUp: true}", "{type: limit, ticks: -100, timeInForce: day}"})
    CHECK(trades_with(entry, rows, "long: close > 105") == Texts{"2024-01-08 buy 109"});
}

TEST_CASE("A limit entry rests in a recorded book and fills as a maker") {
  const Place place;
  place.change("cfg/backtests/book.yaml", "riskFraction: 0.002",
               "riskFraction: 0.002\n    entry: {type: limit, ticks: -5, timeout: 10m, giveUp: true}");
  place.change("cfg/strategies/crossing.yaml", "    short:", "    flat:");
  Config config = place.config("cfg/backtests/book.yaml");
  config.until = job::default_start + 600 * job::ns_per_minute;
  Kept recorded_run(config);
  recorded_run.over(config);
  std::map<ClientOrderId, Price> limits;
  for (const OrderCommanded& order : recorded_run.all<OrderCommanded>(Symbol("demo")))
    if (order.type == OrderType::limit) limits[order.order] = order.limit;
  std::size_t maker_fills = 0;
  for (const OrderFilled& fill : recorded_run.all<OrderFilled>(Symbol("demo"))) {
    if (!limits.contains(fill.order)) continue;
    CHECK(fill.last_price <= limits.at(fill.order));
    maker_fills += fill.fee == matching::fee(fill.last_price, fill.last_quantity, 1, config.profile.venue.maker_fee);
  }
  CHECK(maker_fills > 0);

  place.change("cfg/backtests/book.yaml", "type: limit", "type: stop");
  CHECK(refusal(place, "cfg/backtests/book.yaml").find("supports only GTC limit entries") != std::string::npos);
}

TEST_CASE("An invalid entry is refused with its cause") {
  for (const auto& [entry, cause] : {std::pair{"{type: iceberg}", "'iceberg' is not one of market, limit, stop, stop-limit"},
                                     {"{type: limit}", "needs a 'timeout'"},
                                     {"{type: limit, timeout: 2d}", "must be from one second to one day"},
                                     {"{type: limit, timeout: 5, limitTicks: 1}", "requires type stop-limit"},
                                     {"{type: market, ticks: 1}", "requires type limit"}}) {
    const DailyRun place("long: close > 0", {flat_day, flat_day});
    place.set("active: true", std::string("active: true\n    entry: ") + entry);
    const std::string mistake = place.mistake();
    CAPTURE(mistake);
    CHECK(mistake.find(cause) != std::string::npos);
  }
}

TEST_CASE("A subscription that the account denies ends the run") {
  CHECK_THROWS_AS(trades_with("{type: limit, ticks: 2000000, timeout: 5}", {flat_day, flat_day}), ProfileError);
}

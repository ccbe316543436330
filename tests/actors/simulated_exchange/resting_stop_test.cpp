// Protective stops at the simulated exchange. Each fill pays a half spread of 0.5.
#include "tests/support/catch.hpp"
#include "tests/actors/simulated_exchange/exchange.hpp"

using namespace tally;
using namespace tally::exchange_test;

namespace {

OrderCommanded protective_stop(Side side, const char* level, Time at = start, const char* id = "stop") {
  OrderCommanded stop = market(id, side, qty("1"), at);
  stop.batch.kind = BatchKind::stop;
  stop.type = OrderType::stop;
  stop.stop = price(level);
  return stop;
}

std::string stop_fill_price(const Reports& reports) {
  const Reports trades = only(reports, ExecutionType::trade);
  return trades.empty() ? "none" : trades.front().last_price.text();
}

}  // namespace

TEST_CASE("A protective stop fills at its level, or at the open after a gap, also in the bar of its entry") {
  using Row = std::tuple<Side, const char*, const char*>;
  const auto [side, level, expected] =
      GENERATE(Row{Side::sell, "95", "94.5"}, Row{Side::sell, "90", "89.5"}, Row{Side::sell, "89.5", "none"},
               Row{Side::sell, "104", "99.5"}, Row{Side::buy, "105", "105.5"}, Row{Side::buy, "96", "100.5"});
  VenueConfigured settings;
  settings.latency_ms = GENERATE(0, 500);
  const BarObserved wide = bar(0, "100", "110", "90", "100", "0");
  Exchange resting(settings), entering(settings);
  resting.take(protective_stop(side, level));
  CHECK(stop_fill_price(resting.take(wide)) == expected);
  entering.take(market("entry", side == Side::sell ? Side::buy : Side::sell, qty("1")));
  entering.take(wide);
  CHECK(stop_fill_price(entering.take(protective_stop(side, level, wide.closed_at))) == expected);
  CHECK(entering.bytes() == entering.replayed_bytes());
}

TEST_CASE("A stop is cancelled without latency, and its replacement after a split does not meet the old prices") {
  VenueConfigured settings;
  settings.latency_ms = 500;
  Exchange exchange(settings);
  exchange.take(market("entry", Side::buy, qty("1")));
  exchange.take(bar(0, "100", "101", "99", "100", "0"));
  exchange.take(protective_stop(Side::sell, "90", exchange.now));
  CHECK(exchange.take(cancel("stop", exchange.now)).at(0).type == ExecutionType::canceled);
  CHECK(stop_fill_price(exchange.take(protective_stop(Side::sell, "900", exchange.now, "new"))) == "none");
}

TEST_CASE("Before a bar closes, only its open triggers a protective stop") {
  for (const auto& [level, expected] : {std::pair("104", "99.5"), std::pair("95", "none")}) {
    Exchange exchange;
    exchange.take(protective_stop(Side::sell, level));
    const BarOpened opened{btc, {price("100"), price("110"), price("90"), price("100")}, {}, start, start + minute};
    CHECK(stop_fill_price(exchange.take(opened)) == expected);
  }
}

// Tests of stop, limit, IOC, FOK and day orders and of amendments, at a simulated exchange that is driven by bars.
#include "tests/support/catch.hpp"
#include "tests/actors/simulated_exchange/exchange.hpp"

using namespace tally;
using namespace tally::exchange_test;

namespace {

OrderCommanded stop(std::string_view id, Side side, const char* at, const char* limit = nullptr) {
  OrderCommanded command = market(id, side, qty("1"));
  command.type = limit ? OrderType::stop_limit : OrderType::stop;
  command.stop = price(at);
  if (limit) command.limit = price(limit);
  return command;
}

VenueConfigured plain() {
  VenueConfigured settings;
  settings.half_spread_ticks = 0;
  return settings;
}

std::vector<ExecutionReported> trades(const std::vector<Message>& emitted) {
  std::vector<ExecutionReported> found;
  for (const Message& message : emitted)
    if (const auto* report = get_if<ExecutionReported>(&message); report && report->type == ExecutionType::trade)
      found.push_back(*report);
  return found;
}

}  // namespace

TEST_CASE("A stop order fills at its stop price, or at the open after a gap") {
  Exchange exchange(plain());
  exchange.take(stop("buys", Side::buy, "105"));
  exchange.take(stop("sells", Side::sell, "95"));
  CHECK(trades(exchange.take_all(bar(0, "100", "104", "96", "100", "9"))).empty());
  const auto first = trades(exchange.take_all(bar(1, "100", "107", "99", "106", "9")));
  REQUIRE(first.size() == 1);
  CHECK(first[0].last_price == price("105"));
  const auto second = trades(exchange.take_all(bar(2, "90", "92", "88", "91", "9")));
  REQUIRE(second.size() == 1);
  CHECK(second[0].last_price == price("90"));
}

TEST_CASE("A triggered stop-limit order becomes a limit order") {
  Exchange exchange(plain());
  exchange.take(stop("a", Side::buy, "105", "106"));
  CHECK(trades(exchange.take_all(bar(0, "110", "112", "109", "110", "9"))).empty());  // triggered, but above the limit
  const auto later = trades(exchange.take_all(bar(1, "108", "109", "105", "107", "9")));
  REQUIRE(later.size() == 1);
  CHECK(later[0].last_price == price("106"));
}

TEST_CASE("An IOC order ends after its immediate fill, and an FOK order never fills in part") {
  VenueConfigured settings = plain();
  settings.participation = ratio("0.5");
  Exchange exchange(settings);
  OrderCommanded ioc_order = market("some", Side::buy, qty("3"));
  ioc_order.time_in_force = TimeInForce::immediate;
  OrderCommanded all = market("all", Side::buy, qty("3"));
  all.time_in_force = TimeInForce::whole_or_none;
  exchange.take(all);
  exchange.take(ioc_order);
  const auto emitted = exchange.take_all(bar(0, "100", "101", "99", "100", "4"));
  REQUIRE(trades(emitted).size() == 1);
  CHECK(trades(emitted)[0].order == ClientOrderId("some"));
  CHECK(trades(emitted)[0].last_quantity == qty("2"));
  CHECK(emitted.size() == 3);  // the fill, and the final status of both orders
  CHECK(trades(exchange.take_all(bar(1, "100", "101", "99", "100", "40"))).empty());
}

TEST_CASE("A day order expires at the end of the day") {
  Exchange exchange(plain());
  OrderCommanded order = limit("a", Side::buy, qty("1"), price("50"));
  order.time_in_force = TimeInForce::day;
  exchange.take(order);
  CHECK(exchange.take_all(bar(0, "100", "101", "99", "100", "4")).empty());
  const auto next_day = exchange.take_all(bar(1'440, "100", "101", "40", "100", "4"));
  REQUIRE(next_day.size() == 1);
  CHECK(std::get<ExecutionReported>(next_day[0]).type == ExecutionType::expired);
}

TEST_CASE("An open limit order can be amended to a market order, but a closed order cannot be amended") {
  Exchange exchange(plain());
  exchange.take(limit("a", Side::buy, qty("1"), price("50")));
  exchange.take_all(bar(0, "100", "101", "99", "100", "4"));
  const OrderChangeCommanded change{ClientOrderId("a"), 1,  btc,           alice, Side::buy, qty("1"),
                                    OrderType::market,  {}, start + minute};
  CHECK(std::get<OrderChangeReported>(exchange.take_all(change).at(0)).changed);
  const auto traded = trades(exchange.take_all(bar(1, "100", "101", "99", "100", "4")));
  REQUIRE(traded.size() == 1);
  CHECK(traded[0].last_price == price("100"));
  CHECK_FALSE(std::get<OrderChangeReported>(exchange.take_all(change).at(0)).changed);
}

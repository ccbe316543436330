// Orders in a recorded book: takers walk it, makers stand in its queues.
#include "actors/simulated_exchange/matching.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/simulated_exchange/market.hpp"

using namespace tally;
using namespace tally::exchange_test;

namespace {

// 1 at 100, 2 at 99.5, 4 at 98 bid; 1 at 101, 2 at 101.5, 4 at 103 asked.
DepthSnapshot whole_book() {
  return snapshot({{"100", "1"}, {"99.5", "2"}, {"98", "4"}}, {{"101", "1"}, {"101.5", "2"}, {"103", "4"}});
}

struct InBook : Exchange {
  explicit InBook(VenueConfigured settings = {}, const VenueModelsConfigured& models = in_book()) : Exchange(settings, models) {
    at(start, whole_book());
  }
};

}  // namespace

// ---- takers ----
TEST_CASE("A market order walks the levels, each at its own price, and pays the taker's fee") {
  VenueConfigured settings;
  settings.taker_fee = ratio("0.001");
  settings.maker_fee = ratio("-0.001");
  settings.half_spread_ticks = 5;  // of bars: the book has a spread of its own
  settings.slippage_ticks = 5;
  InBook exchange(settings);
  const Reports bought = exchange.take(market("A", Side::buy, qty("2.5")));
  CHECK(fills(bought) == "1@101 1.5@101.5");
  CHECK(bought.back().cumulative_quantity == qty("2.5"));
  CHECK(bought.back().leaves_quantity == Quantity{});
  CHECK(bought[1].fee == matching::fee(price("101"), qty("1"), 1, ratio("0.001")));
  CHECK(fills(exchange.take(market("B", Side::sell, qty("1.01")))) == "1@100 0.01@99.5");
}

TEST_CASE("What was taken is gone until its level is seen to change") {
  InBook exchange;
  CHECK(fills(exchange.take(market("A", Side::buy, qty("1.5")))) == "1@101 0.5@101.5");
  CHECK(fills(exchange.take(market("B", Side::buy, qty("1")))) == "1@101.5");
  CHECK(fills(exchange.at(start + 1, update({}, {{"101", "1"}}))).empty());  // the same again is nothing new
  CHECK(fills(exchange.take(market("C", Side::buy, qty("1")))) == "0.5@101.5 0.5@103");
  exchange.at(start + 2, update({}, {{"101", "0.75"}, {"101.5", "0"}}));
  CHECK(fills(exchange.take(market("D", Side::buy, qty("1")))) == "0.75@101 0.25@103");
  exchange.at(start + 3, snapshot({}, {{"101", "0.75"}, {"103", "5"}}));
  CHECK(fills(exchange.take(market("E", Side::buy, qty("1")))) == "1@103");
}

TEST_CASE("What is left of a market order takes what is offered next, and a limit order's rest rests") {
  InBook exchange;
  CHECK(fills(exchange.take(market("A", Side::buy, qty("8")))) == "1@101 2@101.5 4@103");
  CHECK(fills(exchange.at(start + 1, update({}, {{"104", "0.4"}}))) == "0.4@104");
  CHECK(fills(exchange.at(start + 2, update({}, {{"105", "9"}}))) == "0.6@105");
  const Reports limited = exchange.take(limit("B", Side::sell, qty("2"), price("99.5"), start + 2));
  CHECK(fills(limited) == "1@100 1@99.5");
  CHECK(fills(exchange.take(limit("C", Side::sell, qty("2"), price("99.5"), start + 2))) == "1@99.5");
  CHECK(queue_of(exchange, "C").ahead == Quantity{});  // nobody else asks there
}

TEST_CASE("A level that holds less than a lot of what is left is passed by") {
  Exchange exchange({}, in_book());
  exchange.at(start, snapshot({}, {{"101", "0.009"}, {"102", "0.019"}, {"103", "1"}}));
  CHECK(fills(exchange.take(market("A", Side::buy, qty("0.02")))) == "0.01@102 0.01@103");
}

TEST_CASE("Before the first snapshot and in a gap nothing trades, and orders wait") {
  Exchange exchange({}, in_book());
  CHECK(fills(exchange.take(market("A", Side::buy, qty("1")))).empty());
  exchange.take(limit("B", Side::buy, qty("1"), price("100")));
  CHECK(fills(exchange.at(start + 1, update({}, {{"101", "5"}}))).empty());
  CHECK(fills(exchange.at(start + 1, traded("100", "50"))).empty());
  CHECK(fills(exchange.at(start + 2, whole_book())) == "1@101");
  CHECK(queue_of(exchange, "B").ahead == qty("1"));
  exchange.at(start + 3, snapshot({}, {}));
  CHECK(fills(exchange.take(market("C", Side::buy, qty("1"), start + 3))).empty());
  CHECK(fills(exchange.at(start + 4, traded("100", "50"))).empty());
  CHECK(fills(exchange.at(start + 5, snapshot({{"100", "9"}}, {{"101", "9"}}))) == "1@101");
  CHECK(queue_of(exchange, "B").ahead == qty("1"));  // what came meanwhile came behind
}

TEST_CASE("Bars are nothing to a product that trades in a book") {
  InBook exchange;
  exchange.take(limit("A", Side::buy, qty("1"), price("99")));
  CHECK_FALSE(needs_bars(exchange.state(), btc));
  CHECK(exchange.take(bar(0, "100", "110", "90", "95", "5")).empty());
}

// ---- latency ----
TEST_CASE("An order that is under way meets the book as it is when it arrives") {
  VenueConfigured settings;
  settings.latency_ms = 10;
  InBook exchange(settings);
  const Reports said = exchange.take(market("A", Side::buy, qty("1")));
  REQUIRE(said.size() == 1);
  CHECK(said[0].type == ExecutionType::accepted);
  CHECK(said[0].at == start + 10 * ns_per_ms);
  CHECK(exchange.at(start + 9 * ns_per_ms, update({}, {{"101", "0"}, {"102", "3"}, {"101.5", "0"}})).empty());
  const Reports arrived = exchange.at(start + 11 * ns_per_ms, update({}, {{"99", "1"}}));
  CHECK(fills(arrived) == "1@102");
  CHECK(arrived[0].at == start + 10 * ns_per_ms);
}

TEST_CASE("A cancel that is under way leaves the market its time") {
  VenueConfigured settings;
  settings.latency_ms = 10;
  const bool filled_before = GENERATE(false, true);
  InBook exchange(settings);
  exchange.take(limit("A", Side::buy, qty("1"), price("100"), start));
  exchange.advance(start + 20 * ns_per_ms);
  exchange.now = start + 20 * ns_per_ms;
  exchange.take(cancel("A", start + 20 * ns_per_ms));
  const Time time = start + (filled_before ? 29 : 31) * ns_per_ms;
  const Reports said = exchange.at(time, traded("100", "2", Taker::seller, time));
  if (filled_before) {
    CHECK(fills(said) == "1@100");
    CHECK(exchange.advance(start + minute).empty());
  } else {
    REQUIRE(said.size() == 1);
    CHECK(said[0].type == ExecutionType::canceled);
    CHECK(said[0].at == start + 30 * ns_per_ms);
  }
}

// ---- the queue ----
TEST_CASE("A resting order waits for what stood before it, then gets what trades there, as a maker") {
  VenueConfigured settings;
  settings.maker_fee = ratio("-0.001");
  InBook exchange(settings);
  exchange.take(limit("A", Side::buy, qty("1"), price("99.5")));
  CHECK(queue_of(exchange, "A").ahead == qty("2"));
  CHECK(exchange.at(start + 1, traded("99.5", "1.5", Taker::seller)).empty());
  CHECK(queue_of(exchange, "A").ahead == qty("0.5"));
  CHECK(exchange.at(start + 2, traded("99.5", "9", Taker::buyer)).empty());  // somebody bought there: of asks
  CHECK(exchange.at(start + 2, traded("100", "9", Taker::seller)).empty());  // a better price
  const Reports part = exchange.at(start + 3, traded("99.5", "0.7", Taker::seller));
  CHECK(fills(part) == "0.2@99.5");
  CHECK(part[0].fee == matching::fee(price("99.5"), qty("0.2"), 1, ratio("-0.001")));
  CHECK(part[0].at == start + 3);
  CHECK(fills(exchange.at(start + 4, traded("99.5", "9"))) == "0.8@99.5");
}

TEST_CASE("A trade through the price fills, whatever stood before, and no more than it was") {
  InBook exchange;
  exchange.take(limit("A", Side::sell, qty("3"), price("101.5")));
  CHECK(fills(exchange.at(start + 1, traded("102", "0.75", Taker::buyer))) == "0.75@101.5");
  CHECK(queue_of(exchange, "A").ahead == Quantity{});
  CHECK(fills(exchange.at(start + 2, traded("101.5", "1", Taker::buyer))) == "1@101.5");
}

TEST_CASE("Of one trade several orders get no more than it was, the first to arrive first") {
  InBook exchange;
  exchange.take(limit("A", Side::buy, qty("1"), price("100")));
  exchange.take(limit("B", Side::buy, qty("1"), price("100")));
  exchange.take(limit("C", Side::buy, qty("1"), price("99.5")));
  CHECK(fills(exchange.at(start + 1, traded("100", "2.5"))) == "1@100 0.5@100");
  const Reports through = exchange.at(start + 2, traded("99.5", "2.2"));  // 2 stand before C; B is at a better price
  CHECK(fills(through) == "0.5@100");
  CHECK(queue_of(exchange, "C").ahead == Quantity{});
}

TEST_CASE("Parts of a trade below a lot add up") {
  InBook exchange;
  exchange.take(limit("A", Side::buy, qty("1"), price("100.5")));
  CHECK(exchange.at(start + 1, traded("100.5", "0.006")).empty());
  CHECK(fills(exchange.at(start + 2, traded("100.5", "0.006"))) == "0.01@100.5");
  CHECK(queue_of(exchange, "A").due == qty("0.002"));
}

TEST_CASE("An order that the other side comes to trades at its limit, as a maker") {
  InBook exchange;
  exchange.take(limit("A", Side::buy, qty("2"), price("100.5")));
  CHECK(fills(exchange.at(start + 1, update({}, {{"100", "0.5"}, {"100.5", "0.25"}}))) == "0.5@100.5 0.25@100.5");
  CHECK(fills(exchange.at(start + 2, update({{"97", "1"}}, {}))).empty());  // once
  CHECK(fills(exchange.at(start + 3, update({}, {{"100.5", "0.3"}}))) == "0.3@100.5");
}

TEST_CASE(
    "A level that shrinks: risk-averse waits for trades; the probability model takes a share of the cancels, by the position") {
  struct Row {
    const char* what;
    QueueModel model;
    std::uint32_t power;
    const char *behind, *traded, *now, *ahead;  // 2 stand before the order
  };
  const std::vector<Row> rows = {
      {"averse: cancels are all behind", QueueModel::risk_averse, 1, "2", nullptr, "3", "2"},
      {"averse: but no more is ahead than stands there", QueueModel::risk_averse, 1, "2", nullptr, "1.5", "1.5"},
      {"averse: trades count", QueueModel::risk_averse, 1, "2", "0.5", "3.5", "1.5"},
      {"averse: gone", QueueModel::risk_averse, 1, "2", nullptr, "0", "0"},
      {"half is ahead: half of the cancels", QueueModel::probability, 1, "2", nullptr, "3", "1.5"},
      {"nothing is behind: all of them", QueueModel::probability, 1, "0", nullptr, "1", "1"},
      {"2 of 3 are ahead: 2/3", QueueModel::probability, 1, "1", nullptr, "2.7", "1.8"},
      {"squared: 4 to 1", QueueModel::probability, 2, "1", nullptr, "2.5", "1.6"},
      {"cubed: 8 to 1", QueueModel::probability, 3, "1", nullptr, "2.1", "1.2"},
      {"growing moves nobody", QueueModel::probability, 1, "2", nullptr, "9", "2"},
      {"traded 1 of 1: no cancels", QueueModel::probability, 1, "2", "1", "3", "1"},
      {"traded 1, and 1.5 cancelled with 1 ahead and 2 behind", QueueModel::probability, 1, "2", "1", "1.5", "0.5"},
      {"more than what is behind was ahead", QueueModel::probability, 1, "0.5", nullptr, "0.5", "0.4"},
      {"gone", QueueModel::probability, 1, "2", nullptr, "0", "0"}};
  for (const Row& row : rows) {
    CAPTURE(row.what);
    InBook exchange({}, in_book(row.model, row.power));
    exchange.take(limit("A", Side::buy, qty("1"), price("99.5")));
    REQUIRE(queue_of(exchange, "A").ahead == qty("2"));
    const std::string both = (qty("2") + qty(row.behind)).text();
    exchange.at(start + 1, update({{"99.5", both.c_str()}}, {}));
    if (row.traded) CHECK(exchange.at(start + 2, traded("99.5", row.traded, Taker::seller)).empty());
    CHECK(exchange.at(start + 3, update({{"99.5", row.now}}, {})).empty());
    CHECK(abs(queue_of(exchange, "A").ahead - qty(row.ahead)) <= qty("0.000002"));
  }
}

// ---- quotes ----
TEST_CASE("Quotes are a book of one level a side; a side that a quote does not have stands") {
  Exchange exchange({}, in_book());
  exchange.at(start, quoted(PriceLevel{price("100"), qty("1")}, PriceLevel{price("101"), qty("2")}));
  CHECK(fills(exchange.take(market("A", Side::buy, qty("3")))) == "2@101");
  CHECK(fills(exchange.at(start + 1, quoted(PriceLevel{price("99.5"), qty("1")}, {}))).empty());
  CHECK(fills(exchange.at(start + 2, quoted({}, PriceLevel{price("101.5"), qty("2")}))) == "1@101.5");
  exchange.at(start + 3, quoted({}, PriceLevel{price("102"), {}}));  // the feed knows no sizes
  CHECK(fills(exchange.take(market("B", Side::buy, qty("500")))) == "500@102");
}

TEST_CASE("Behind the best quote a queue is not to be seen: an order takes its place when its price is the best") {
  Exchange exchange({}, in_book());
  exchange.at(start, quoted(PriceLevel{price("100"), qty("1")}, PriceLevel{price("101"), qty("2")}));
  exchange.take(limit("A", Side::buy, qty("1"), price("99.5")));
  CHECK_FALSE(queue_of(exchange, "A").placed);
  CHECK(exchange.at(start + 1, traded("99.5", "5")).empty());
  exchange.at(start + 2, quoted(PriceLevel{price("99.5"), qty("3")}, {}));
  CHECK(queue_of(exchange, "A").ahead == qty("3"));
  exchange.at(start + 3, quoted(PriceLevel{price("99.5"), qty("2")}, {}));
  CHECK(queue_of(exchange, "A").ahead == qty("2"));
  CHECK(fills(exchange.at(start + 4, traded("99.5", "2.5"))) == "0.5@99.5");
  CHECK(fills(exchange.at(start + 5, quoted({}, PriceLevel{price("99.5"), qty("2")}))) == "0.5@99.5");
}

// ---- halts, records ----
TEST_CASE("In a halt the recorded market goes on without our orders, and they go on after it") {
  VenueModelsConfigured models = in_book();
  models.halts.push_back({{}, start + 10, start + 20, HaltedOrders::held});
  InBook exchange({}, models);
  exchange.take(limit("A", Side::buy, qty("1"), price("100"), start));
  CHECK(exchange.at(start + 10, traded("100", "5", Taker::seller, start + 10)).empty());
  exchange.now = start + 11;
  CHECK(fills(exchange.take(market("B", Side::buy, qty("1"), start + 11))).empty());
  CHECK(exchange.at(start + 12, update({}, {{"99.5", "9"}})).empty());
  CHECK(fills(exchange.at(start + 20, update({{"98", "5"}}, {}))) == "1@100 1@99.5");
}

TEST_CASE("What the venue did in a book is in its records, and a replay of them trades the same") {
  VenueConfigured settings;
  settings.latency_ms = 10;
  settings.duplicate_probability = ratio("0.5");
  InBook exchange(settings, in_book(QueueModel::probability));
  exchange.take(market("A", Side::buy, qty("2.5")));
  exchange.take(limit("B", Side::sell, qty("1"), price("101.5")));
  exchange.at(start + 20 * ns_per_ms, update({}, {{"101.5", "0.5"}}));
  exchange.at(start + 21 * ns_per_ms, traded("101.5", "2", Taker::buyer));
  const VenueStateReported records = exchange.ask();
  REQUIRE(records.positions.size() == 1);
  CHECK(records.positions[0].quantity == qty("1.5"));
  CHECK(exchange.bytes() == exchange.replayed_bytes());
  CHECK(exchange.state().books.at(btc).orders.empty());
}

// Lots through splits, deliveries and returns of capital.
#include "market/lots/conversion.hpp"

#include <random>

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr Time converted_at{100};

Lots lots_bought(std::initializer_list<std::pair<int, const char*>> fills, Multiplier multiplier = 1) {
  Lots lots;
  for (const auto& [quantity, price] : fills)
    take(lots, {Quantity::whole(quantity), Price::parse(price), multiplier, ExecutionId("x"), Time{std::ssize(lots)}});
  return lots;
}

PositionsConverted conversion_event(FactKind kind, int new_shares, int old_shares, const char* price) {
  PositionsConverted event;
  event.kind = kind;
  event.new_shares = new_shares;
  event.old_shares = old_shares;
  event.price = Price::parse(price);
  event.effective_at = converted_at;
  return event;
}

ConvertedRow conversion_row(const Lots& lots, int after, const char* cash, int delivered = 0) {
  return {{}, {}, position_of(lots), Quantity::whole(after), {}, Quantity::whole(delivered), Money::parse(cash)};
}

}  // namespace

TEST_CASE("A split keeps the cost basis and the date of each lot") {
  Lots lots = lots_bought({{60, "588.25"}, {40, "646.25"}});
  const auto split = conversion_event(FactKind::split, 7, 1, "92.224285714");
  CHECK(convert_lots(lots, split, conversion_row(lots, 700, "0"), 1).realized == Money{});
  CHECK(cost_basis(lots, 1).text() == "61145");
  const auto matches = matches_of(lots, {Quantity::whole(-500), Price::parse("94.25"), 1, ExecutionId("y"), Time{200}});
  REQUIRE(matches.size() == 2);
  CHECK(matches[0].realized.text() == "4290");
  CHECK(matches[1].cost.text() == "7385.714285714285714286");
  CHECK(matches[1].opened_at == Time{1});
}

TEST_CASE("The fraction of a reverse split is a sale from the oldest lot, or a new lot") {
  struct Case {
    int before;
    const char* price;
    int after;
    const char *cash, *realized, *cost;
  };
  for (const Case& one : {Case{127, "2.5", 13, "-6.39", "0", "323.89"}, Case{58, "2.4", 6, "-1.704", "0", "140.904"},
                          Case{-35, "2.2", -4, "10.65", "0", "-87.65"}, Case{-35, "2.2", -3, "-4.26", "6.74", "-66"},
                          Case{4, "3", 0, "8.52", "-3.48", "0"}}) {
    Lots lots = lots_bought({{one.before, one.price}});
    const auto split = conversion_event(FactKind::split, 1, 10, "21.3");
    CHECK(convert_lots(lots, split, conversion_row(lots, one.after, one.cash), 1).realized.text() == one.realized);
    CHECK(position_of(lots) == Quantity::whole(one.after));
    CHECK(cost_basis(lots, 1).text() == one.cost);
  }
}

TEST_CASE("A split that is booked late leaves later purchases unchanged") {
  Lots lots = lots_bought({{10, "100"}});
  take(lots, {Quantity::whole(5), Price::whole(50), 1, ExecutionId("y"), Time{200}});
  CHECK(convert_lots(lots, conversion_event(FactKind::split, 2, 1, "50"), conversion_row(lots, 25, "0"), 1).realized == Money{});
  CHECK(lots == Lots{{Quantity::whole(20), Price::whole(50), ExecutionId("x"), Time{0}},
                     {Quantity::whole(5), Price::whole(50), ExecutionId("y"), Time{200}}});
}

TEST_CASE("A spin-off delivers its share of the cost basis, and an exercise delivers the premium") {
  Lots shares = lots_bought({{100, "50"}});
  auto spin_off = conversion_event(FactKind::spin_off, 1, 4, "44");
  spin_off.cost_share = Ratio::parse("0.2");
  CHECK(convert_lots(shares, spin_off, conversion_row(shares, 100, "0", 25), 1).delivered ==
        Lots{{Quantity::whole(25), Price::whole(40), ExecutionId("x"), Time{0}}});
  CHECK(cost_basis(shares, 1).text() == "4000");

  Lots calls = lots_bought({{-1, "1.6"}}, 100);
  const LotConversion assigned =
      convert_lots(calls, conversion_event(FactKind::exercise, 1, 1, "72.4"), conversion_row(calls, 0, "7000", -100), 100);
  CHECK(calls.empty());
  CHECK(assigned.realized == Money{});
  CHECK(cost_basis(assigned.delivered, 1).text() == "-7160");
}

TEST_CASE("A return of capital reduces the cost basis to zero at most") {
  Lots lots = lots_bought({{10, "5"}, {10, "1"}});
  CashAttributed event;
  event.kind = FactKind::return_of_capital;
  event.effective_at = converted_at;
  CHECK(adjust_cost_basis(lots, event, {{}, {}, Quantity::whole(20), Money::whole(40)}, 1).text() == "10");
  CHECK(cost_basis(lots, 1).text() == "30");
}

TEST_CASE("Over any splits and trades, realized P&L equals the cash once the position is closed") {
  std::mt19937 random(1);
  const auto draw = [&](int least, int most) {
    return least + static_cast<int>(random() % static_cast<unsigned>(most - least + 1));
  };
  for (int round = 0; round < 300; ++round) {
    CAPTURE(round);
    const Multiplier multiplier = round % 2 == 0 ? Multiplier(1) : Multiplier::of(Ratio::parse("0.01"));
    Lots lots;
    Money cash, realized;
    const auto trade = [&](Quantity quantity) {
      const Price price = Price::whole(draw(1, 90));
      cash -= notional(price, quantity, multiplier);
      realized += take(lots, {quantity, price, multiplier, ExecutionId("x"), Time{0}});
    };
    for (int step = 0; step < 6; ++step) {
      trade(Quantity::whole(draw(-99, 99)));
      const auto split = conversion_event(FactKind::split, draw(1, 7), draw(1, 7), "10");
      const Int128 exact = position_of(lots).units() * split.new_shares / split.old_shares;
      const ConvertedRow row = conversion_row(lots, static_cast<int>(exact / Quantity::whole(1).units()), "0.07");
      cash += row.cash;
      realized += convert_lots(lots, split, row, multiplier).realized;
      REQUIRE(position_of(lots) == row.after);
    }
    trade(-position_of(lots));
    REQUIRE(realized == cash);
  }
}

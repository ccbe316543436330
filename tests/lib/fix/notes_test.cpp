// The notes by which an operator learns that the FIX broker refused something, or reported something unusable.
#include "tests/lib/fix/desk_and_broker.hpp"

using namespace tally;

namespace {

void expect_fix_note(MemoryDesk& desk, const char* rule, Severity severity, const std::string& subject, const char* text) {
  REQUIRE(desk.wait([&] { return desk.noted(rule) > 0; }));
  for (const auto& note : desk.notes()) {
    if (note.rule != rule) continue;
    CAPTURE(note.text);
    CHECK(note.severity == severity);
    CHECK(note.subject == subject);
    CHECK(note.text.find(text) != std::string::npos);
  }
}

}  // namespace

TEST_CASE("An order whose message the FIX broker refuses is rejected, with a critical note") {
  DeskAndBroker both;
  both.broker.takes_orders = false;
  both.begin();
  both.place("T1");
  both.broker.line.send({"j", {{372, "D"}, {379, "T1"}, {380, "5"}, {58, "account missing"}}});
  expect_fix_note(both.desk, "MESSAGE_REFUSED", Severity::critical, "T1", "(35=D): account missing");
  REQUIRE(both.desk.wait([&] { return both.desk.order("T1").closed; }));
  both.settled();
}

TEST_CASE("A refused FIX market data request is noted, and the order session stays up") {
  const int port = free_port();
  DeskAndBroker both([&](FixSettings& settings) { settings.market_data = line_to(port, "PRICES"); });
  TestBroker prices(port, "PRICES");
  prices.line.start();
  both.begin();
  REQUIRE(both.desk.wait([&] { return prices.came("V") == 1; }));
  const std::string request = prices.newest("V").text(262);
  prices.line.send({"Y", {{262, request}, {58, "no entitlement"}}});
  expect_fix_note(both.desk, "MARKET_DATA_REFUSED", Severity::warning, request, "no entitlement");
  CHECK(both.desk.is_up());
  both.stop();
}

TEST_CASE("The reason for a FIX broker's logout is noted") {
  DeskAndBroker both;
  both.begin();
  both.broker.line.send({"5", {{58, "maintenance"}}});
  expect_fix_note(both.desk, "SESSION_ENDED", Severity::warning, "orders", "logged out: maintenance");
}

TEST_CASE("An external FIX trade in an unknown symbol is noted and not booked") {
  DeskAndBroker both;
  both.begin();
  both.broker.trade_of_somebody_else("1", 3, false);
  FixMessage trade = both.broker.fill("BYHAND1", 1, "10", false);
  for (auto& [tag, value] : trade.fields)
    if (tag == 55) value = "QQQ US";
  both.broker.line.send(trade);
  expect_fix_note(both.desk, "TRADE_OF_OTHERS", Severity::warning, "V-HAND", "QQQ US was not booked");
  CHECK(both.desk.said<VenueFactReported>().empty());
}

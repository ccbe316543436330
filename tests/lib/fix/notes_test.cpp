// Tests of the alerts ("notes") by which an operator learns that the FIX broker refused something, or reported something
// unusable. The fixture's `desk` records the adapter's reports and alerts.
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
  DeskAndBroker fixture;
  fixture.broker.processes_orders = false;
  fixture.begin();
  fixture.place("T1");
  fixture.broker.line.send({"j", {{372, "D"}, {379, "T1"}, {380, "5"}, {58, "account missing"}}});
  expect_fix_note(fixture.desk, "MESSAGE_REFUSED", Severity::critical, "T1", "(35=D): account missing");
  REQUIRE(fixture.desk.wait([&] { return fixture.desk.order("T1").closed; }));
  fixture.check_consistency();
}

TEST_CASE("A refused FIX market data request is noted, and the order session stays up") {
  const int port = free_port();
  DeskAndBroker fixture([&](FixSettings& settings) { settings.market_data = line_to(port, "PRICES"); });
  TestBroker prices(port, "PRICES");
  prices.line.start();
  fixture.begin();
  REQUIRE(fixture.desk.wait([&] { return prices.count_received("V") == 1; }));
  const std::string request = prices.newest("V").text(262);
  prices.line.send({"Y", {{262, request}, {58, "no entitlement"}}});
  expect_fix_note(fixture.desk, "MARKET_DATA_REFUSED", Severity::warning, request, "no entitlement");
  CHECK(fixture.desk.is_up());
  fixture.stop();
}

TEST_CASE("The reason for a FIX broker's logout is noted") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.broker.line.send({"5", {{58, "maintenance"}}});
  expect_fix_note(fixture.desk, "SESSION_ENDED", Severity::warning, "orders", "logged out: maintenance");
}

TEST_CASE("An external FIX trade in an unknown symbol is noted and not booked") {
  DeskAndBroker fixture;
  fixture.begin();
  fixture.broker.book_external_trade("1", 3, false);
  FixMessage trade = fixture.broker.fill("BYHAND1", 1, "10", false);
  for (auto& [tag, value] : trade.fields)
    if (tag == 55) value = "QQQ US";
  fixture.broker.line.send(trade);
  expect_fix_note(fixture.desk, "TRADE_OF_OTHERS", Severity::warning, "V-HAND", "QQQ US was not booked");
  CHECK(fixture.desk.reports_of<VenueFactReported>().empty());
}

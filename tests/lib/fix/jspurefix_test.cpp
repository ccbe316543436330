// Interoperability test against jspurefix, a different FIX engine from the adapter's.
#include <iostream>

#include "tests/lib/fix/child.hpp"
#include "tests/lib/fix/desk_and_broker.hpp"
#include "tests/support/places.hpp"
#include "tests/support/skip.hpp"

using namespace tally;

TEST_CASE("Another implementation: logon, orders, partial fills, a cancel, refusals and states") {
  const std::string serve = std::string(TALLY_SOURCE_DIR) + "/tests/lib/fix/jspurefix/serve.sh";
  if (Child({serve, TALLY_BINARY_DIR}).wait() != 0) {
    skip_test("jspurefix could not be installed");
    return;
  }
  const int port = free_port();
  Child broker({serve, TALLY_BINARY_DIR, std::to_string(port)});
  const TemporaryDirectory directory;
  MemoryDesk desk;
  FixAdapter adapter(settings_to(port), {{ProductId("SPY"), "SPY"}}, directory.path());
  adapter.start(desk);
  REQUIRE(desk.up(90));

  REQUIRE_FALSE(adapter.place(desk.add("T1", Side::buy, 5)));
  REQUIRE(desk.wait([&] { return desk.order("T1").closed; }));
  CHECK(desk.position() == Quantity::whole(5));
  CHECK(desk.executions({}).size() == 2);
  CHECK(desk.executions({})[0].last_price == Price::parse("10.25"));

  const OrderCommanded limit = desk.add("T2", Side::sell, 5, OrderType::limit, "11.5");
  REQUIRE_FALSE(adapter.place(limit));
  REQUIRE(desk.wait([&] { return !desk.order("T2").venue_order.empty(); }));
  adapter.ask({1, "test", desk.account(), {}});
  REQUIRE(desk.wait([&] { return desk.reports_of<VenueStateReported>().size() == 1; }));
  CHECK(desk.reports_of<VenueStateReported>()[0].complete);
  CHECK(desk.reports_of<VenueStateReported>()[0].open_orders.size() == 1);

  const OrderCancelCommanded cancel{limit.order, limit.batch.product, limit.account, {}};
  adapter.cancel(cancel, desk.order("T2"));
  REQUIRE(desk.wait([&] { return desk.order("T2").closed; }));
  CHECK(desk.reports(ExecutionType::canceled, "T2") == 1);
  adapter.cancel(cancel, desk.order("T2"));
  REQUIRE(desk.wait([&] { return desk.reports(ExecutionType::cancel_rejected, "T2") == 1; }));

  REQUIRE_FALSE(adapter.place(desk.add("T3", Side::buy, 13)));
  REQUIRE(desk.wait([&] { return desk.order("T3").closed; }));
  CHECK(desk.reports(ExecutionType::rejected, "T3") == 1);
  CHECK(desk.position() == Quantity::whole(5));
}

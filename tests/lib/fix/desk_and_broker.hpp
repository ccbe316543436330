// Test fixture: the FIX adapter between an in-memory desk (which receives its reports) and a local mock broker. A relay between
// adapter and broker can cut the connection.
#pragma once

#include "venues/fix/fix_adapter.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/fix/memory_desk.hpp"
#include "tests/lib/fix/relay.hpp"
#include "tests/lib/fix/test_broker.hpp"

namespace tally {

inline FixLineSettings line_to(int port, const std::string& target = "BROKER") {
  FixLineSettings line;
  line.host = "127.0.0.1";
  line.port = port;
  line.sender = "CLIENT";
  line.target = target;
  line.heartbeat_s = 5;
  line.reconnect_s = 1;
  line.start_time = "00:00:00";
  line.end_time = "23:59:59";
  line.start_day = "sunday";
  line.end_day = "saturday";
  return line;
}

inline FixSettings settings_to(int port) {
  FixSettings settings;
  settings.orders = line_to(port);
  settings.currency = "USD";
  settings.order_fields = {"21=1"};
  settings.answer_ms = 1'000;
  return settings;
}

struct DeskAndBroker {
  explicit DeskAndBroker(const std::function<void(FixSettings&)>& configure = [](FixSettings&) {}) : configure_(configure) {
    broker.line.start();
  }
  ~DeskAndBroker() { stop(); }

  void start() {
    FixSettings settings = settings_to(relay.port());
    configure_(settings);
    adapter = std::make_unique<FixAdapter>(settings, std::vector<FixSymbol>{{ProductId("SPY"), "SPY US"}}, directory.path());
    adapter->start(desk);
  }
  void stop() { adapter.reset(); }
  // Starts the adapter and waits until it is connected.
  void begin() {
    start();
    REQUIRE(desk.up());
  }

  // Places a limit order and waits until the broker has received it.
  OrderCommanded place(const char* id, std::int64_t quantity = 10, Side side = Side::buy) {
    OrderCommanded order = desk.add(id, side, quantity, OrderType::limit, "10");
    REQUIRE_FALSE(adapter->place(order));
    REQUIRE(desk.wait([&] { return broker.count_received("D", id) == 1; }));
    return order;
  }
  // Requests the broker's state, as a node does after connecting.
  VenueStateReported query_state() {
    const std::uint64_t request = ++requests;
    adapter->ask({request, "test", desk.account(), {}});
    VenueStateReported found;
    const bool has_response = desk.wait([&] {
      for (const VenueStateReported& one : desk.reports_of<VenueStateReported>())
        if (one.request == request) found = one;
      return found.request == request;
    });
    REQUIRE(has_response);
    return found;
  }
  // Checks the invariants: no order was sent twice or lost, and both sides have the same position.
  void check_consistency() {
    CHECK(desk.wait([&] { return desk.position() == broker.position(); }));
    CHECK(desk.position() == broker.position());
    for (const char* id : {"T1", "T2", "T3"}) {
      CAPTURE(id);
      if (!desk.find(id)) continue;
      CHECK(broker.count_received("D", id) <= 1);
      CHECK((desk.order(id).closed || broker.has(id)));
    }
  }

  TemporaryDirectory directory;
  MemoryDesk desk;
  int broker_port = free_port();
  TestBroker broker{broker_port};
  Relay relay{broker_port};
  std::unique_ptr<FixAdapter> adapter;
  std::uint64_t requests = 0;

 private:
  std::function<void(FixSettings&)> configure_;
};

}  // namespace tally

// Test fixture: an in-process broker desk (the order-tracking core of a broker process) with an in-memory journal and a mock
// adapter.
#pragma once

#include <atomic>
#include <future>

#include "node/broker/broker_node.hpp"
#include "node/venue/venue_server.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/node/venue_process/venue_at_home.hpp"

namespace tally {

// A mock adapter that records the desk's requests and runs the test's callbacks.
class ScriptedBrokerAdapter final : public BrokerAdapter {
 public:
  void start(BrokerDesk&) override {}
  void stop() override {}
  std::string preview(const OrderCommanded& order) const override { return "NEW " + std::string(order.order.text()); }
  std::optional<std::string> place(const OrderCommanded& order) override {
    const auto callback = [&] {
      std::lock_guard lock(mutex);
      placed.push_back(order);
      return on_place;
    }();
    return callback ? callback(order) : std::nullopt;
  }
  void cancel(const OrderCancelCommanded&, const DeskOrder& order) override {
    std::lock_guard lock(mutex);
    cancelled.push_back(order);
  }
  void change(const OrderChangeCommanded& change, const DeskOrder& order) override {
    std::lock_guard lock(mutex);
    changed.emplace_back(change, order);
  }
  void ask(const VenueStateRequested& state_request) override {
    const auto callback = [&] {
      std::lock_guard lock(mutex);
      state_requests.push_back(state_request);
      return on_state_request;
    }();
    if (callback) callback(state_request);
  }
  std::vector<BrokerCheck> check() override { return {}; }

  std::mutex mutex;
  std::vector<OrderCommanded> placed;
  std::vector<DeskOrder> cancelled;
  std::vector<std::pair<OrderChangeCommanded, DeskOrder>> changed;
  std::vector<VenueStateRequested> state_requests;
  std::function<std::optional<std::string>(const OrderCommanded&)> on_place;
  std::function<void(const VenueStateRequested&)> on_state_request;
};

inline std::vector<ProductDefined> desk_products() {
  std::vector<ProductDefined> products(2);
  products[0].product = ProductId("SPY");
  products[0].lot = Quantity::whole(1);
  products[0].tick = Price::parse("0.01");
  products[1].product = ProductId("BTC-USD");
  products[1].lot = Quantity::parse("0.001");
  products[1].tick = Price::parse("0.01");
  return products;
}

class InProcessDesk {
 public:
  explicit InProcessDesk(std::shared_ptr<Journal> desk_journal = std::make_shared<MemoryJournal>(),
                         std::vector<OrderCommanded> logged_orders = {}, VenueTraits traits = {})
      : journal(std::move(desk_journal)),
        node({VenueId("paper"),
              AccountId("demo"),
              desk_products(),
              std::move(logged_orders),
              [this] { return !disk_is_full; },
              {},
              traits},
             journal, adapter) {}
  // Returns a desk that is connected and not in dry-run mode.
  static std::unique_ptr<InProcessDesk> open(std::shared_ptr<Journal> journal = std::make_shared<MemoryJournal>()) {
    auto desk = std::make_unique<InProcessDesk>(std::move(journal));
    desk->node.go_live("ada", "a test");
    desk->node.connected(true, "");
    return desk;
  }

  // Submits a request as the account would, and waits for the outcome.
  Outcome submit_request(Message message) {
    std::promise<Outcome> response;
    node.take(std::move(message), "account:demo", [&](const Outcome& outcome) { response.set_value(outcome); });
    return response.get_future().get();
  }
  // Returns all messages of type M in the desk's journal.
  template <class M>
  std::vector<M> all() const {
    std::vector<M> found;
    for_each_entry(*journal, node.shard(), 1, journal->end(node.shard()), [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* body = get_if<M>(&event.body)) found.push_back(*body);
    });
    return found;
  }

  std::atomic<bool> disk_is_full = false;
  std::shared_ptr<Journal> journal;
  ScriptedBrokerAdapter adapter;
  BrokerNode node;
};

// Builds the broker's execution report for an order.
inline ExecutionReported execution_report_for(const char* order, ExecutionType type, const char* text = "") {
  ExecutionReported report;
  report.order = ClientOrderId(order);
  report.type = type;
  report.text = text;
  return report;
}
inline ExecutionReported trade_of(const char* order, const char* execution, const char* quantity, Side side = Side::buy) {
  ExecutionReported report = execution_report_for(order, ExecutionType::trade);
  report.execution = ExecutionId(execution);
  report.side = side;
  report.last_quantity = Quantity::parse(quantity);
  report.last_price = Price::parse("475.31");
  return report;
}
inline OrderCancelCommanded cancel_of(const char* order) {
  return {ClientOrderId(order), ProductId("SPY"), AccountId("demo"), {}};
}

}  // namespace tally

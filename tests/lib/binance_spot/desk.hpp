// An in-memory BrokerDesk (the interface to which an adapter reports). It tracks orders like the real one, and sums up the
// account's position and cash.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <set>

#include "venues/broker.hpp"

namespace tally::test {

class MemoryDesk : public BrokerDesk {
 public:
  explicit MemoryDesk(std::function<Time()> now) : now_(std::move(now)) {}

  // Receives the adapter's reports.
  void say(std::vector<Message> reports) override;
  std::optional<DeskOrder> find(const std::string& name) const override;
  std::vector<DeskOrder> open_orders() const override;
  void name(const ClientOrderId& order, const std::string& name) override;
  std::vector<VenuePosition> positions() const override { return {}; }
  std::vector<ExecutionReported> executions(Time from) const override;
  std::optional<Quantity> expected_position(ProductId) const override { return Quantity::whole(2) + bought(); }
  void connected(bool is_up, const std::string& why) override;
  void note(std::string_view rule, Severity, std::string subject, std::string text) override;
  void show(std::vector<BarObserved>) override {}
  Time now() const override { return now_(); }
  AccountId account() const override { return AccountId("demo"); }
  const std::vector<ProductDefined>& products() const override { return products_; }

  // ---- Test interface ----
  // If true, each order gets its client id and deadline in advance, as it does from the account's journal.
  bool preassigns_placements = false;
  void record(const OrderCommanded& order);  // call before placing the order
  void record(const OrderChangeCommanded& change);
  bool is_connected() const;
  std::string final_status_of(const ClientOrderId& order) const;  // "filled", "canceled" and so on. Empty if open or unknown
  std::string final_message_of(const ClientOrderId& order) const;
  bool accepted(const ClientOrderId& order) const;
  Quantity filled(const ClientOrderId& order) const;
  std::vector<OrderChangeReported> changes() const;
  std::optional<VenueStateReported> state() const;  // the latest state report
  // Counts the alerts with this rule code.
  std::size_t alert_count(std::string_view rule) const;
  std::size_t external_reports() const;  // the number of reports about external orders
  std::optional<InstrumentReported> instrument() const;
  std::size_t cancel_refusals() const;
  std::size_t count(const std::function<bool(const Message&)>& predicate) const;
  // Totals of the reported changes, excluding the initial balances.
  Quantity bought() const;
  Money cash() const;
  Money fees_in(const std::string& asset) const;

 private:
  struct TrackedOrder {
    DeskOrder order;
    // The final status, which is empty while the order is open, and the venue's message.
    std::string end, text;
  };
  void apply_report(const ExecutionReported& report, Quantity fee_in_kind);
  bool apply_new_trade(const ExecutionReported& trade, Quantity fee_in_kind);

  std::function<Time()> now_;
  mutable std::mutex mutex_;
  std::map<ClientOrderId, TrackedOrder> orders_;
  std::set<ExecutionId> seen_executions_;
  std::vector<ExecutionReported> executions_;
  std::vector<Message> reported_;
  std::vector<std::string> notes_;
  std::vector<ProductDefined> products_;
  bool connected_ = false;
  Quantity bought_;
  Money cash_;
  std::map<std::string, Money> fees_;
  std::size_t external_reports_ = 0;
};

}  // namespace tally::test

// Handler that forwards a FIX broker's order reports to the BrokerDesk. A report is durable when the call returns. Thread-safe.
//
// External orders (placed by a person or another program) are logged once and otherwise ignored. Their fills still affect the
// account, so the node holds them as drift (a reconciliation break) until an operator assigns them.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>

#include "venues/fix/fix_orders.hpp"
#include "venues/fix/fix_report.hpp"

namespace tally {

class FixReportHandler {
 public:
  static constexpr std::size_t remembered_max = 10'000;  // limit on tracked external orders and corrections

  FixReportHandler(const FixSettings& settings, const FixOrders& encoder, BrokerDesk& desk)
      : settings_(settings), encoder_(encoder), desk_(desk) {}

  // `from_drop_copy` marks a report from the drop copy. Its order status is used only if the order session did not report one.
  void report(const FixReport& report, bool from_drop_copy);
  void cancel_refused(const FixMessage& message);  // OrderCancelReject (35=9)
  // Handles a reject (35=3 or j) of an order, cancel or amendment. Returns false if it cannot be applied to an open order.
  bool request_refused(const FixMessage& request, const std::string& reason);
  std::optional<DeskOrder> find(const FixReport& report) const;

  // Set when a report leaves an ambiguity that only a status request can resolve.
  bool consume_inquiry_request() { return needs_inquiry_.exchange(false); }
  void request_inquiry() { needs_inquiry_ = true; }

  // ---- amendments: the last ClOrdID that the broker accepted, and the outcome of the latest request ----
  std::string current_name(const DeskOrder& order) const;
  void set_current_cl_ord_id(const ClientOrderId& order, const std::string& cl_ord_id);
  void expect_change(const ClientOrderId& order, std::uint32_t number, std::uint64_t logon);
  bool repeat_answer(const ClientOrderId& order, std::uint32_t number);  // false if there is no stored response
  void changed(const ClientOrderId& order, std::uint32_t number, bool succeeded, const std::string& text, Time at);
  // Number of the amendment that was sent before this logon and got no response, or 0.
  std::uint32_t open_change(const ClientOrderId& order, std::uint64_t logon) const;

  // Reports a final order status that was learned from a status request.
  void ended(const FixReport& report, const DeskOrder& order);
  void on_external_order(const FixReport& report);

 private:
  struct Change {
    std::uint32_t number = 0;
    std::uint64_t logon = 0;
    std::optional<OrderChangeReported> response;
  };
  void forward_report(ExecutionReported report) { desk_.say({Message(std::move(report))}); }
  FixReport with_fees(FixReport report, const ProductId& product) const;
  void book_fill(FixReport report, const DeskOrder& order);
  void on_fill(const FixReport& report, const DeskOrder& order);
  void on_trade_revision(const FixReport& report, const DeskOrder& order);
  void on_rejected(const FixReport& report, const DeskOrder& order);
  void on_restated(const FixReport& report, const DeskOrder& order);
  std::optional<ExecutionReported> original_trade(const FixReport& revision, const DeskOrder& order) const;
  void forget(const ClientOrderId& order);

  const FixSettings& settings_;
  const FixOrders& encoder_;
  BrokerDesk& desk_;
  std::atomic<bool> needs_inquiry_{false};
  std::mutex fill_mutex_;     // keeps the order session and the drop copy from deriving the same fill twice
  mutable std::mutex mutex_;  // guards the members below; never held during outgoing calls
  std::map<ClientOrderId, std::string> current_ids_;
  std::map<ClientOrderId, Change> changes_;
  std::map<std::string, ExecutionId> corrected_;  // correction ID -> ID of the original trade
  std::set<std::string> external_orders_;
};

}  // namespace tally

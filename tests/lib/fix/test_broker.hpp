// A mock FIX broker that tests control. It counts the received messages and keeps its own orders and position, against which
// tests compare the adapter's reports.
#pragma once

#include <atomic>
#include <map>
#include <mutex>

#include "messages/decimal.hpp"
#include "tests/lib/fix/counterparty/counterparty.hpp"
#include "tests/support/temporary_directory.hpp"

namespace tally {

class TestBroker {
 public:
  struct Order {
    std::string name;  // the latest ClOrdID (11)
    std::string venue_order;
    std::string side;
    std::string symbol;
    Quantity quantity;
    Quantity filled;
    char status = '0';
  };

  explicit TestBroker(int port, const std::string& name = "BROKER")
      : name_(name), line(port, directory_.path().string(), name, [this](const FixMessage& one) { on_message(one); }) {}

  // ---- Actions ----
  // Books a fill, and sends its report if `send_report` is set.
  FixMessage fill(const std::string& id, std::int64_t quantity, const char* price, bool send_report = true) {
    const std::lock_guard lock(mutex_);
    Order& order = orders_.at(id);
    order.filled += Quantity::whole(quantity);
    if (order.status != '4') order.status = order.filled >= order.quantity ? '2' : '1';
    FixMessage report = report_of(order, 'F');
    report.fields.push_back({32, std::to_string(quantity)});
    report.fields.push_back({31, price});
    fills_.push_back(report);
    if (send_report) line.send(report);
    return report;
  }
  // Sets the order's OrdStatus, and sends an ExecutionReport with ExecType `type`.
  void send_execution_report(const std::string& id, char type, char status, std::vector<FixField> extra_fields = {}) {
    const std::lock_guard lock(mutex_);
    Order& order = orders_.at(id);
    order.status = status;
    FixMessage report = report_of(order, type);
    for (FixField& field : extra_fields) report.fields.push_back(std::move(field));
    line.send(report);
  }
  void forget(const std::string& id) {
    const std::lock_guard lock(mutex_);
    orders_.erase(id);
  }
  void book_external_trade(const char* side, std::int64_t quantity, bool reported = true) {
    const std::lock_guard lock(mutex_);
    Order order{"BYHAND1", "V-HAND", side, "SPY US", Quantity::whole(quantity), Quantity::whole(quantity), '2'};
    orders_["BYHAND1"] = order;
    FixMessage report = report_of(order, 'F');
    report.fields.push_back({32, std::to_string(quantity)});
    report.fields.push_back({31, "10"});
    if (reported) line.send(report);
  }

  // ---- Queries ----
  // Counts the received messages of this MsgType, optionally only those with this ClOrdID.
  int count_received(const std::string& type, const std::string& id = "") const {
    const std::lock_guard lock(mutex_);
    int count = 0;
    for (const FixMessage& one : received_) count += one.type == type && (id.empty() || one.text(11) == id) ? 1 : 0;
    return count;
  }
  FixMessage newest(const std::string& type) const {
    const std::lock_guard lock(mutex_);
    FixMessage found;
    for (const FixMessage& one : received_)
      if (one.type == type) found = one;
    return found;
  }
  Quantity position() const {
    const std::lock_guard lock(mutex_);
    Quantity sum;
    for (const auto& [id, order] : orders_) sum += order.side == "1" ? order.filled : -order.filled;
    return sum;
  }
  bool has(const std::string& id) const {
    const std::lock_guard lock(mutex_);
    return orders_.contains(id);
  }
  std::string next_execution() { return "E" + std::to_string(++executions_); }

  std::atomic<bool> acknowledges_orders{true};  // acknowledges orders with ExecType New
  std::atomic<bool> responds_to_cancels{true};
  std::atomic<bool> responds_to_status_requests{true};
  std::atomic<bool> reports_positions{true};
  std::atomic<bool> sends_trade_captures{false};  // responds to a TradeCaptureReportRequest (AD)
  std::atomic<bool> processes_orders{true};       // if false, orders are received but ignored

 private:
  void on_message(const FixMessage& message);
  void cancel(const FixMessage& message);
  void change(const FixMessage& message);
  void send_mass_status(const FixMessage& message);
  void send_order_status(const FixMessage& message);
  void report_positions(const FixMessage& message);
  void send_trade_reports(const FixMessage& message);
  FixMessage report_of(const Order& order, char type);
  std::map<std::string, Order>::iterator find(const std::string& name);

  TemporaryDirectory directory_;
  std::string name_;
  mutable std::recursive_mutex mutex_;
  std::map<std::string, Order> orders_;  // by their first id
  std::vector<FixMessage> received_;
  std::vector<FixMessage> fills_;
  std::atomic<int> executions_{0};

 public:
  Counterparty line;  // declared last, because its callbacks use the other members
};

}  // namespace tally

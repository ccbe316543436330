// An in-memory BrokerDesk (the interface to which an adapter reports). It records the reports and ignores duplicate trades like
// the real one. Tests can wait for a condition on it.
#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>

#include "venues/broker.hpp"

namespace tally {

class MemoryDesk final : public BrokerDesk {
 public:
  struct Note {
    std::string rule;
    Severity severity;
    std::string subject;
    std::string text;
  };

  // ---- Adapter interface ----
  // Receives the adapter's reports.
  void say(std::vector<Message> reports) override {
    const std::lock_guard lock(mutex_);
    if (refuses > 0) {
      --refuses;
      throw std::runtime_error("the disk is full");
    }
    for (const Message& report : reports) apply_message(report);
    changed_.notify_all();
  }
  std::optional<DeskOrder> find(const std::string& name) const override {
    const std::lock_guard lock(mutex_);
    for (const auto& [id, order] : orders_)
      if (id.text() == name || std::ranges::find(order.names, name) != order.names.end()) return order;
    return std::nullopt;
  }
  std::vector<DeskOrder> open_orders() const override {
    const std::lock_guard lock(mutex_);
    std::vector<DeskOrder> open;
    for (const auto& [id, order] : orders_)
      if (!order.closed) open.push_back(order);
    return open;
  }
  void name(const ClientOrderId& order, const std::string& name) override {
    const std::lock_guard lock(mutex_);
    orders_.at(order).names.push_back(name);
  }
  std::vector<VenuePosition> positions() const override {
    const std::lock_guard lock(mutex_);
    std::map<ProductId, Quantity> sums = external_positions_;
    for (const ExecutionReported& one : trades_)
      sums[one.product] += one.side == Side::buy ? one.last_quantity : -one.last_quantity;
    std::vector<VenuePosition> positions;
    for (const auto& [product, quantity] : sums) positions.push_back({product, quantity});
    return positions;
  }
  std::vector<ExecutionReported> executions(Time from) const override {
    const std::lock_guard lock(mutex_);
    std::vector<ExecutionReported> found;
    for (const ExecutionReported& one : trades_)
      if (one.at >= from) found.push_back(one);
    return found;
  }
  std::optional<Quantity> expected_position(ProductId) const override { return position(); }
  OrderFlags flags(const OrderCommanded& order) const override {
    return {false, order.side == Side::sell && order.quantity > position(), {}};
  }
  void connected(bool is_connected, const std::string& why) override {
    const std::lock_guard lock(mutex_);
    connected_ = is_connected;
    why_ = why;
    changed_.notify_all();
  }
  void note(std::string_view rule, Severity severity, std::string subject, std::string text) override {
    const std::lock_guard lock(mutex_);
    notes_.push_back({std::string(rule), severity, std::move(subject), std::move(text)});
    changed_.notify_all();
  }
  void show(std::vector<BarObserved> bars) override {
    const std::lock_guard lock(mutex_);
    bars_.insert(bars_.end(), bars.begin(), bars.end());
    changed_.notify_all();
  }
  Time now() const override {
    return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count()};
  }
  AccountId account() const override { return AccountId("demo"); }
  const std::vector<ProductDefined>& products() const override { return products_; }

  // ---- Test interface ----
  OrderCommanded add(const char* id, Side side, std::int64_t quantity, OrderType type = OrderType::market,
                     const char* limit = "0", TimeInForce time = TimeInForce::until_cancelled) {
    OrderCommanded order;
    order.order = ClientOrderId(id);
    order.batch.product = ProductId("SPY");
    order.side = side;
    order.type = type;
    order.quantity = Quantity::whole(quantity);
    order.limit = Price::parse(limit);
    order.time_in_force = time;
    order.account = account();
    order.commanded_at = now() + -60 * ns_per_s;  // old enough to be declared lost if the broker does not know it
    const std::lock_guard lock(mutex_);
    orders_[order.order] = DeskOrder{order, {}, {}, 0, {}, false};
    return order;
  }
  DeskOrder order(const char* id) const { return find(id).value(); }

  template <class Condition>
  bool wait(Condition condition, int seconds = 15) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
    while (std::chrono::steady_clock::now() < end) {
      if (condition()) return true;
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, std::chrono::milliseconds(10));
    }
    return condition();
  }
  // These two wait until the adapter is connected, or disconnected.
  bool up(int seconds = 15) {
    return wait([&] { return is_up(); }, seconds);
  }
  bool down(int seconds = 15) {
    return wait([&] { return !is_up(); }, seconds);
  }
  bool is_up() const {
    const std::lock_guard lock(mutex_);
    return connected_;
  }
  std::string why() const {
    const std::lock_guard lock(mutex_);
    return why_;
  }
  Quantity position() const {
    Quantity sum;
    for (const VenuePosition& one : positions()) sum += one.quantity;
    return sum;
  }
  std::vector<BarObserved> bars() const {
    const std::lock_guard lock(mutex_);
    return bars_;
  }
  int noted(std::string_view rule) const {
    const std::lock_guard lock(mutex_);
    return static_cast<int>(std::ranges::count(notes_, rule, &Note::rule));
  }
  std::vector<Note> notes() const {
    const std::lock_guard lock(mutex_);
    return notes_;
  }
  // Returns the received reports of type M.
  template <class M>
  std::vector<M> reports_of() const {
    const std::lock_guard lock(mutex_);
    std::vector<M> found;
    for (const Message& one : reported_)
      if (const M* message = get_if<M>(&one)) found.push_back(*message);
    return found;
  }
  int reports(ExecutionType type, const char* id) const {
    const auto all = reports_of<ExecutionReported>();
    return static_cast<int>(
        std::ranges::count_if(all, [&](const auto& one) { return one.type == type && one.order.text() == id; }));
  }

  int refuses = 0;  // the number of upcoming say() calls that fail

 private:
  void apply_message(const Message& message) {
    reported_.push_back(message);
    if (const auto* report = get_if<ExecutionReported>(&message)) apply_report(*report);
    if (const auto* trade = get_if<TradeReported>(&message)) apply_report(trade->trade);
    if (const auto* fact = get_if<VenueFactReported>(&message)) external_positions_[fact->product] += fact->quantity;
    if (const auto* revision = get_if<TradeRevisionReported>(&message)) revise(*revision);
  }
  void apply_report(const ExecutionReported& report) {
    const auto found = orders_.find(report.order);
    if (found == orders_.end()) return;
    DeskOrder& order = found->second;
    if (!report.venue_order.empty()) order.venue_order = report.venue_order;
    if (report.type == ExecutionType::trade) {
      if (std::ranges::find(trades_, report.execution, &ExecutionReported::execution) != trades_.end()) return;
      trades_.push_back(report);
      order.filled += report.last_quantity;
      if (order.leaves() <= Quantity{}) order.closed = true;
    }
    if (report.type == ExecutionType::canceled || report.type == ExecutionType::expired || report.type == ExecutionType::rejected)
      order.closed = true;
  }
  void revise(const TradeRevisionReported& revision) {
    const auto trade = std::ranges::find(trades_, revision.execution, &ExecutionReported::execution);
    if (trade == trades_.end()) return;
    if (revision.price) {
      trade->last_price = *revision.price;
      return;
    }
    orders_.at(trade->order).filled -= trade->last_quantity;
    trades_.erase(trade);
  }

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<ClientOrderId, DeskOrder> orders_;
  std::vector<ExecutionReported> trades_;
  std::map<ProductId, Quantity> external_positions_;
  std::vector<Message> reported_;
  std::vector<Note> notes_;
  std::vector<BarObserved> bars_;
  std::vector<ProductDefined> products_;
  bool connected_ = false;
  std::string why_;
};

}  // namespace tally

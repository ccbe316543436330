// An in-memory broker for line_adapter.hpp. It fills every order at once, in two parts, and deducts 0.1 % of each purchase as its
// fee. Unlike a real broker, it exposes how often each order arrived, so that tests can detect duplicates.
#pragma once

#include <map>
#include <mutex>
#include <sstream>

#include "messages/orders.hpp"
#include "node/core/control/line_server.hpp"

namespace tally {

class LineExchange {
 public:
  struct Order {
    std::string symbol;
    bool buy = true;
    Quantity quantity;
    Quantity filled;
    bool open = true;
    int arrivals = 0;
  };

  static constexpr Quantity step = Quantity::from_units(1'000'000);  // 0.001

  explicit LineExchange(Price price, const std::string& listen = "127.0.0.1:0")
      : price_(price), server_(LineSocket::listen_tcp(listen), server_options(), [this](LineSocket& socket) { serve(socket); }) {}

  std::string address() const { return server_.address(); }
  std::map<std::string, Order> orders() const {
    std::lock_guard lock(mutex_);
    return orders_;
  }
  Quantity position(const std::string& symbol) const {
    std::lock_guard lock(mutex_);
    const auto held = positions_.find(symbol);
    return held == positions_.end() ? Quantity{} : held->second;
  }
  // Busts (cancels) the newest trade.
  void bust_last() {
    std::lock_guard lock(mutex_);
    if (trades_.empty()) return;
    const Trade trade = trades_.back();
    trades_.pop_back();
    positions_[orders_[trade.order].symbol] -= trade.change;
    busts_.push_back("bust " + trade.order + ' ' + trade.id + " b-" + trade.id);
    send_line(busts_.back());
  }

 private:
  struct Trade {
    std::string order, id;
    std::string line;
    Quantity change;
    std::int64_t at = 0;
  };

  static LineServer::Options server_options() {
    LineServer::Options options;
    options.idle_seconds = 3'600;
    return options;
  }

  void serve(LineSocket& socket) {
    {
      std::lock_guard lock(mutex_);
      customer_ = &socket;
    }
    try {
      while (const auto line = socket.read_line(4'096)) {
        std::lock_guard lock(mutex_);
        handle_line(*line);
      }
    } catch (const SocketError&) {
    }
    std::lock_guard lock(mutex_);
    if (customer_ == &socket) customer_ = nullptr;
  }

  void handle_line(const std::string& line) {
    std::istringstream fields(line);
    std::string command, id;
    fields >> command >> id;
    if (command == "order") return take_order(id, fields);
    if (command == "list") return list(std::stoll(id));
    if (command != "cancel") return;
    const auto order = orders_.find(id);  // the order may never have arrived
    send_line("canceled " + id + ' ' + (order == orders_.end() ? Quantity{} : order->second.filled).text());
  }

  void take_order(const std::string& id, std::istringstream& fields) {
    Order& order = orders_[id];
    if (++order.arrivals > 1) return send_line("rejected " + id + " known already");
    std::string side, quantity;
    fields >> order.symbol >> side >> quantity;
    order.buy = side == "buy";
    order.quantity = Quantity::parse(quantity);
    send_line("accepted " + id);
    const Quantity half = Quantity::from_units(order.quantity.units() / 2 / step.units() * step.units());
    if (half > Quantity{}) trade(id, order, half);
    trade(id, order, order.quantity - half);
    order.open = false;
  }

  void trade(const std::string& id, Order& order, Quantity quantity) {
    const Quantity fee_quantity = order.buy ? Quantity::from_units(quantity.units() / 1'000) : Quantity{};
    order.filled += quantity;
    const std::int64_t at = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
    Trade trade{id, "t" + std::to_string(++trade_count_), {}, (order.buy ? quantity : -quantity) - fee_quantity, at};
    trade.line = "trade " + id + ' ' + trade.id + ' ' + order.symbol + (order.buy ? " buy " : " sell ") + quantity.text() + ' ' +
                 price_.text() + ' ' + fee_quantity.text() + ' ' + std::to_string(at);
    positions_[order.symbol] += trade.change;
    send_line(trade.line);
    trades_.push_back(std::move(trade));
  }

  void list(std::int64_t from) {
    for (const Trade& trade : trades_)
      if (trade.at >= from) send_line(trade.line);
    for (const std::string& bust : busts_) send_line(bust);
    for (const auto& [id, order] : orders_)
      if (order.open) send_line("open " + id);
    for (const auto& [symbol, quantity] : positions_) send_line("position " + symbol + ' ' + quantity.text());
    send_line("end");
  }

  // As with a real broker, the line is lost if no client is connected.
  void send_line(const std::string& line) {
    try {
      if (customer_) customer_->write_line(line);
    } catch (const SocketError&) {
      customer_ = nullptr;
    }
  }

  const Price price_;
  mutable std::mutex mutex_;
  std::map<std::string, Order> orders_;
  std::map<std::string, Quantity> positions_;
  std::vector<Trade> trades_;
  std::vector<std::string> busts_;
  std::uint64_t trade_count_ = 0;
  LineSocket* customer_ = nullptr;
  LineServer server_;  // declared last, because its threads use all other members
};

}  // namespace tally

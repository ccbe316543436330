// A complete example adapter for a broker with a line-based TCP protocol, which line_exchange.hpp simulates. venues/broker.hpp
// defines the contract. The adapter can be this small because the broker keeps its own records. It passes each of the broker's
// reports to the platform with BrokerDesk::say().
//
//   to the broker     order ID SYMBOL buy|sell QUANTITY      cancel ID      list FROM_NS
//   from the broker   accepted ID     rejected ID WHY     canceled ID FILLED     bust ID TRADE REVISION
//                     trade ID TRADE SYMBOL buy|sell QUANTITY PRICE FEE_KEPT AT_NS
//                     and after `list` the trades since then, open ID ..., position SYMBOL QUANTITY ..., end
#pragma once

#include <condition_variable>
#include <deque>
#include <sstream>
#include <thread>

#include "venues/broker.hpp"
#include "node/core/control/line_socket.hpp"

namespace tally {

class LineAdapter final : public BrokerAdapter {
 public:
  struct Product {
    ProductId product;
    std::string symbol;
  };
  LineAdapter(std::string address, std::vector<Product> products)
      : address_(std::move(address)), products_(std::move(products)) {}

  ~LineAdapter() override { stop(); }

  void start(BrokerDesk& desk) override {
    desk_ = &desk;
    thread_ = std::thread([this] { run(); });
  }

  void stop() override {
    {
      std::lock_guard lock(mutex_);
      stopping_ = true;
      if (socket_) socket_->shut_down();
    }
    wake_.notify_all();
    if (thread_.joinable()) thread_.join();
  }

  std::string preview(const OrderCommanded& order) const override {
    return "order " + std::string(order.order.text()) + ' ' + symbol_of(order.batch.product) +
           (order.side == Side::buy ? " buy " : " sell ") + order.quantity.text();
  }

  // Returns a rejection only if nothing was written. An order that may have reached the broker counts as sent.
  std::optional<std::string> place(const OrderCommanded& order) override {
    if (order.type != OrderType::market) return "this broker accepts only market orders";
    return write(preview(order)) ? std::nullopt : std::optional<std::string>("the connection was lost before the order was sent");
  }

  void cancel(const OrderCancelCommanded& cancel, const DeskOrder&) override {
    write("cancel " + std::string(cancel.order.text()));
  }

  void change(const OrderChangeCommanded& change, const DeskOrder&) override {
    OrderChangeReported report;
    report.order = change.order;
    report.number = change.number;
    report.text = "this broker does not support order amendments";
    desk_->say({report});
  }

  void ask(const VenueStateRequested& query) override {
    VenueStateReported state;
    state.request = query.request;
    if (!write("list " + std::to_string(query.executions_from.ns), StateQuery{state, query.executions_from}))
      desk_->say({state});  // report an incomplete state
  }

  std::vector<BrokerCheck> check() override {
    const bool reachable = LineSocket::connect_tcp(address_, 2).has_value();
    return {{"the broker", reachable ? BrokerCheck::Verdict::good : BrokerCheck::Verdict::missing,
             reachable ? "reachable at " + address_ : "cannot connect to " + address_}};
  }

 private:
  struct StateQuery {
    VenueStateReported state;
    Time executions_from;
  };

  void run() {
    for (std::unique_lock lock(mutex_); !stopping_;
         wake_.wait_for(lock, std::chrono::milliseconds(50), [this] { return stopping_; })) {
      lock.unlock();
      if (auto socket = LineSocket::connect_tcp(address_, 2)) run_session(*socket);
      lock.lock();
    }
  }

  void run_session(LineSocket& socket) {
    {
      std::lock_guard lock(mutex_);
      if (stopping_) return;
      socket_ = &socket;
    }
    desk_->connected(true, "at " + address_);  // the account now reconciles and requests missed trades
    try {
      while (const auto line = socket.read_line(4'096)) handle_line(*line);
    } catch (const SocketError&) {
    }
    std::deque<StateQuery> unanswered;
    {
      std::lock_guard lock(mutex_);
      socket_ = nullptr;
      unanswered.swap(queries_);
    }
    desk_->connected(false, "the broker closed the connection");
    for (StateQuery& query : unanswered) desk_->say({query.state});  // report an incomplete state
  }

  // Returns false only if nothing was written and nothing will be.
  bool write(const std::string& line, std::optional<StateQuery> query = {}) {
    std::lock_guard lock(mutex_);
    if (!socket_) return false;
    if (query) queries_.push_back(*std::move(query));  // a disconnect ends any pending request
    try {
      socket_->write_line(line);
    } catch (const SocketError&) {  // part of the line may have been sent
    }
    return true;
  }

  void handle_line(const std::string& line) {
    std::istringstream fields(line);
    std::string kind, id;
    fields >> kind >> id;
    if (kind == "trade") return desk_->say({trade(id, fields)});
    if (kind == "bust") return desk_->say({bust(id, fields)});
    if (kind == "open" || kind == "position" || kind == "end") return handle_list_line(kind, id, fields);
    ExecutionReported report;
    report.order = ClientOrderId(id);
    report.type = kind == "accepted"   ? ExecutionType::accepted
                  : kind == "rejected" ? ExecutionType::rejected
                  : kind == "canceled" ? ExecutionType::canceled
                                       : ExecutionType::cancel_rejected;
    std::string rest;
    std::getline(fields >> std::ws, rest);
    if (kind == "canceled")
      report.cumulative_quantity = Quantity::parse(rest);
    else
      report.text = rest;
    desk_->say({report});
  }

  // This broker deducts its fee from the quantity of each purchase.
  TradeReported trade(const std::string& id, std::istringstream& fields) const {
    std::string execution, symbol, side, quantity, price, kept;
    std::int64_t at = 0;
    fields >> execution >> symbol >> side >> quantity >> price >> kept >> at;
    TradeReported reported;
    reported.trade.order = ClientOrderId(id);
    reported.trade.execution = ExecutionId(execution);
    reported.trade.product = product_of(symbol);
    reported.trade.side = side == "buy" ? Side::buy : Side::sell;
    reported.trade.last_quantity = Quantity::parse(quantity);
    reported.trade.last_price = Price::parse(price);
    reported.trade.at = {at};
    reported.kept = Quantity::parse(kept);
    return reported;
  }

  static TradeRevisionReported bust(const std::string& id, std::istringstream& fields) {
    std::string execution, revision;
    fields >> execution >> revision;
    TradeRevisionReported reported;
    reported.order = ClientOrderId(id);
    reported.execution = ExecutionId(execution);
    reported.revision = ExecutionId(revision);
    reported.text = "the broker busted the trade";
    return reported;
  }

  // Handles one line of a `list` response. Responses arrive in request order. Their trades have already been forwarded to the
  // desk, which ignores duplicates.
  void handle_list_line(const std::string& kind, const std::string& id, std::istringstream& fields) {
    StateQuery query;
    {
      std::lock_guard lock(mutex_);
      if (queries_.empty()) return;
      VenueStateReported& state = queries_.front().state;
      if (kind == "open") {
        ExecutionReported open;
        open.order = ClientOrderId(id);
        open.type = ExecutionType::status;
        state.open_orders.push_back(open);
      } else if (kind == "position") {
        std::string quantity;
        fields >> quantity;
        state.positions.push_back({product_of(id), Quantity::parse(quantity)});
      }
      if (kind != "end") return;
      query = std::move(queries_.front());
      queries_.pop_front();
    }
    query.state.complete = true;
    query.state.executions = desk_->executions(query.executions_from);
    desk_->say({std::move(query.state)});
  }

  std::string symbol_of(ProductId product) const {
    for (const Product& entry : products_)
      if (entry.product == product) return entry.symbol;
    return "UNKNOWN";
  }
  ProductId product_of(const std::string& symbol) const {
    for (const Product& entry : products_)
      if (entry.symbol == symbol) return entry.product;
    return ProductId(symbol);
  }

  const std::string address_;
  const std::vector<Product> products_;
  BrokerDesk* desk_ = nullptr;
  std::mutex mutex_;  // guards the next four members; never held while calling the desk
  std::condition_variable wake_;
  LineSocket* socket_ = nullptr;
  std::deque<StateQuery> queries_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace tally

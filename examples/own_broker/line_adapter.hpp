// An adapter for a broker that takes and tells everything in lines of words over TCP (line_exchange.hpp plays it). It is whole:
// what an adapter must do stands in venues/broker.hpp, and this is how little it takes where a broker keeps its own
// records.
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

  // No is said only before anything was written. A line that may have gone out has left.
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

  void ask(const VenueStateRequested& question) override {
    VenueStateReported state;
    state.request = question.request;
    if (!write("list " + std::to_string(question.executions_from.ns), Question{state, question.executions_from}))
      desk_->say({state});  // not complete
  }

  std::vector<BrokerCheck> check() override {
    const bool there = LineSocket::connect_tcp(address_, 2).has_value();
    return {{"the broker", there ? BrokerCheck::Verdict::good : BrokerCheck::Verdict::missing,
             there ? "reachable at " + address_ : "cannot connect to " + address_}};
  }

 private:
  struct Question {
    VenueStateReported state;
    Time executions_from;
  };

  void run() {
    for (std::unique_lock lock(mutex_); !stopping_;
         wake_.wait_for(lock, std::chrono::milliseconds(50), [this] { return stopping_; })) {
      lock.unlock();
      if (auto socket = LineSocket::connect_tcp(address_, 2)) converse(*socket);
      lock.lock();
    }
  }

  void converse(LineSocket& socket) {
    {
      std::lock_guard lock(mutex_);
      if (stopping_) return;
      socket_ = &socket;
    }
    desk_->connected(true, "at " + address_);  // the account compares now, and asks for what was missed
    try {
      while (const auto line = socket.read_line(4'096)) take(*line);
    } catch (const SocketError&) {
    }
    std::deque<Question> unanswered;
    {
      std::lock_guard lock(mutex_);
      socket_ = nullptr;
      unanswered.swap(questions_);
    }
    desk_->connected(false, "the broker closed the connection");
    for (Question& question : unanswered) desk_->say({question.state});  // not complete
  }

  // False: nothing was written, nor will it be.
  bool write(const std::string& line, std::optional<Question> question = {}) {
    std::lock_guard lock(mutex_);
    if (!socket_) return false;
    if (question) questions_.push_back(*std::move(question));  // the connection's end answers it, if nothing else does
    try {
      socket_->write_line(line);
    } catch (const SocketError&) {  // some of it may be on its way
    }
    return true;
  }

  void take(const std::string& line) {
    std::istringstream words(line);
    std::string what, id;
    words >> what >> id;
    if (what == "trade") return desk_->say({trade(id, words)});
    if (what == "bust") return desk_->say({bust(id, words)});
    if (what == "open" || what == "position" || what == "end") return listed(what, id, words);
    ExecutionReported report;
    report.order = ClientOrderId(id);
    report.type = what == "accepted"   ? ExecutionType::accepted
                  : what == "rejected" ? ExecutionType::rejected
                  : what == "canceled" ? ExecutionType::canceled
                                       : ExecutionType::cancel_rejected;
    std::string rest;
    std::getline(words >> std::ws, rest);
    if (what == "canceled")
      report.cumulative_quantity = Quantity::parse(rest);
    else
      report.text = rest;
    desk_->say({report});
  }

  // Of each buy this broker keeps a part as its fee.
  TradeReported trade(const std::string& id, std::istringstream& words) const {
    std::string execution, symbol, side, quantity, price, kept;
    std::int64_t at = 0;
    words >> execution >> symbol >> side >> quantity >> price >> kept >> at;
    TradeReported told;
    told.trade.order = ClientOrderId(id);
    told.trade.execution = ExecutionId(execution);
    told.trade.product = product_of(symbol);
    told.trade.side = side == "buy" ? Side::buy : Side::sell;
    told.trade.last_quantity = Quantity::parse(quantity);
    told.trade.last_price = Price::parse(price);
    told.trade.at = {at};
    told.kept = Quantity::parse(kept);
    return told;
  }

  static TradeRevisionReported bust(const std::string& id, std::istringstream& words) {
    std::string execution, revision;
    words >> execution >> revision;
    TradeRevisionReported told;
    told.order = ClientOrderId(id);
    told.execution = ExecutionId(execution);
    told.revision = ExecutionId(revision);
    told.text = "the broker busted the trade";
    return told;
  }

  // Answers come in the order of the questions. The trades were said as they came: the desk knows which are news.
  void listed(const std::string& what, const std::string& id, std::istringstream& words) {
    Question question;
    {
      std::lock_guard lock(mutex_);
      if (questions_.empty()) return;
      VenueStateReported& state = questions_.front().state;
      if (what == "open") {
        ExecutionReported open;
        open.order = ClientOrderId(id);
        open.type = ExecutionType::status;
        state.open_orders.push_back(open);
      } else if (what == "position") {
        std::string quantity;
        words >> quantity;
        state.positions.push_back({product_of(id), Quantity::parse(quantity)});
      }
      if (what != "end") return;
      question = std::move(questions_.front());
      questions_.pop_front();
    }
    question.state.complete = true;
    question.state.executions = desk_->executions(question.executions_from);
    desk_->say({std::move(question.state)});
  }

  std::string symbol_of(ProductId product) const {
    for (const Product& known : products_)
      if (known.product == product) return known.symbol;
    return "UNKNOWN";
  }
  ProductId product_of(const std::string& symbol) const {
    for (const Product& known : products_)
      if (known.symbol == symbol) return known.product;
    return ProductId(symbol);
  }

  const std::string address_;
  const std::vector<Product> products_;
  BrokerDesk* desk_ = nullptr;
  std::mutex mutex_;  // of the next four; never held while the desk is called
  std::condition_variable wake_;
  LineSocket* socket_ = nullptr;
  std::deque<Question> questions_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace tally

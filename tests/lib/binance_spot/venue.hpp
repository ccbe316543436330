// A mock Binance spot venue that implements the documented protocol, keeps exact balances, and injects faults on request. It
// exchanges strings and has no socket, so it works both in virtual time and behind a loopback server. Thread-safe.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "messages/orders.hpp"

namespace tally::test {

// The faults to inject. A counter is decremented each time its fault occurs.
struct VenueFaults {
  int fail_but_place = 0;         // the order is placed, but the response has status 500
  int lose_responses = 0;         // the order is placed, but gets no response
  int truncate_responses = 0;     // the order is placed, but the connection closes during the response
  int lose_orders = 0;            // the order never arrives, and gets no response
  int late_orders = 0;            // the order arrives at the end of its recvWindow, and is unknown until then
  std::int64_t late_by_ms = -50;  // arrival time of a late order, relative to the end of its recvWindow
  int lose_events = 0;            // account events that are dropped
  bool events_twice = false;
  bool events_first = false;   // events are sent before the order's response
  int fill_during_cancel = 0;  // a partial fill occurs before the cancel, but is reported after it
  int too_many_requests = 0;   // queries that get status 429
  int too_many_orders = 0;     // new orders that are refused with 429 and -1015
  int bans = 0;                // requests that get status 418
  std::int64_t wait_ms = 300;  // the retry time for the three faults above
  std::int64_t clock_ahead_ms = 0;
  std::int64_t time_request_ms = 0;  // latency of a server time request. The response has no latency
  bool checks_late_orders = false;   // late orders are checked against their recvWindow on arrival
  bool delisted = false;
  bool caps_market_notional = false;
  bool fees_in_bnb = false;
  bool lists_lag = false;  // queries show no order and no trade
  bool garbles_balances = false;
  bool refuse_key = false;
  bool refuse_streams = false;     // the WebSocket API is down, but REST works
  int fills_per_market_order = 1;  // the number of trades that fill a market order
};

struct OutgoingFrame {
  std::int64_t at_ms = 0;  // earliest delivery time
  unsigned connection = 0;
  std::string text;
  bool half = false;  // send half of the frame, then close the connection
  bool end = false;   // close the connection without sending text
};

struct VenueHttpResponse {
  unsigned status = 200;
  std::string body;
  std::map<std::string, std::string> headers;
};

class SpotVenue {
 public:
  SpotVenue();

  // ---- Transport interface ----
  bool connected(unsigned connection);  // returns false if the connection is refused
  void on_disconnect(unsigned connection);
  void receive(unsigned connection, const std::string& text, std::int64_t now_ms);
  VenueHttpResponse http(const std::string& verb, const std::string& target, const std::string& key, std::int64_t now_ms);
  // Removes and returns the messages that are due for delivery.
  std::vector<OutgoingFrame> due(std::int64_t now_ms);
  // Verifies a request's signature. If it is not set, any signature is accepted.
  std::function<bool(const std::string& payload, const std::string& signature)> verify;

  // ---- Test interface ----
  void inject_faults(const std::function<void(VenueFaults&)>& change);
  void set_price(const std::string& price);  // also fills the resting orders that this price crosses
  void fill(const std::string& name, const std::string& quantity);
  // Fills a part of an order and cancels the rest, and loses both events.
  void cancel_unreported(const std::string& name, const std::string& filled);
  // Places a manual order, outside the adapter.
  void place_manual_order(Side side, const std::string& quantity, const std::string& limit = {});
  void set_lot(const std::string& lot);
  void set_status(const std::string& status);
  void end_connections(bool with_notice);
  void move_money(const std::string& asset, const std::string& amount);

  Money balance(const std::string& asset) const;
  std::size_t placed(const std::string& name) const;  // the number of accepted orders with this client id
  std::size_t placed_more_than_once() const;
  std::size_t orders() const;
  std::size_t open() const;
  // Counts the requests for this API method.
  std::size_t request_count(const std::string& method) const;
  std::size_t connections() const;         // total so far, including closed ones
  std::vector<std::string> texts() const;  // all received messages

 private:
  struct Trade {
    std::int64_t id, order;
    Quantity quantity;
    Price price;
    Money fee;
    std::string fee_asset;
    std::int64_t at_ms;
  };
  struct Order {
    std::int64_t number = 0;
    std::string name, side, type, time_in_force, status = "NEW";
    Quantity quantity, executed;
    Price limit, stop;
    std::int64_t at_ms = 0;
  };
  struct Problem {
    unsigned status;
    std::int64_t code;
    std::string text;
  };
  using Fields = std::map<std::string, std::string>;

  boost::json::value perform(const std::string& method, const Fields& fields, std::int64_t now_ms);
  boost::json::value place(const Fields& fields, std::int64_t now_ms);
  boost::json::value cancel(const Fields& fields, std::int64_t now_ms);
  boost::json::value exchange_info(const std::string& symbol) const;
  boost::json::value trades(const Fields& fields) const;
  Order& order_by(const Fields& fields);
  void check_timestamp(const Fields& fields, std::int64_t now_ms) const;
  void match(Order& order, std::int64_t now_ms);
  void execute(Order& order, Quantity quantity, Price price, std::int64_t now_ms);
  void event(const Order& order, const std::string& execution_type, const Trade* trade, std::int64_t now_ms,
             const std::string& cancel_name = {});
  void send_event(const std::string& event, std::int64_t now_ms);
  bool crosses(const Order& order) const;
  static boost::json::object json_of(const Order& order);

  mutable std::recursive_mutex mutex_;
  VenueFaults faults_;
  std::map<std::string, Money> balances_;
  std::vector<Order> orders_;
  std::vector<Trade> trades_;
  std::map<std::string, std::size_t> placed_, request_counts_;
  std::set<unsigned> open_, subscribed_, logged_on_;
  std::size_t connections_ = 0;
  std::vector<OutgoingFrame> outgoing_;
  std::vector<std::string> received_;
  std::vector<std::string> late_events_;  // events to send after the response
  bool hold_events_ = false;
  struct DelayedOrder {
    std::int64_t at_ms;
    Fields fields;
  };
  std::vector<DelayedOrder> delayed_orders_;
  Price price_;
  Quantity lot_;
  std::string status_ = "TRADING";
  std::int64_t forbidden_until_ms_ = 0, now_ms_ = 0;
};

}  // namespace tally::test

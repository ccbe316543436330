// A venue of the tests' own that speaks the documented protocol of Binance spot, keeps exact books, and misbehaves as it is told.
// It has no socket: texts go in and come out, so that the same venue serves virtual time and a server on loopback. Any thread.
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

// Each is used up by one each time, where it is a number.
struct Misbehaviour {
  int fail_but_place = 0;         // an order is placed, and answered with status 500
  int lose_answers = 0;           // an order is placed, and never answered
  int cut_answers = 0;            // an order is placed, and the connection ends in the middle of the answer
  int lose_orders = 0;            // an order never arrives, and nothing is said
  int late_orders = 0;            // an order arrives at the end of its window; meanwhile the venue does not know it
  std::int64_t late_by_ms = -50;  // after the end of the window
  int lose_events = 0;            // account events that never come
  bool events_twice = false;
  bool events_first = false;   // before the answer to the order
  int fill_during_cancel = 0;  // a part trades before the cancel counts, and is told after it
  int too_many_requests = 0;   // questions answered with 429
  int too_many_orders = 0;     // new orders that are refused with 429 and -1015
  int bans = 0;                // ... with 418
  std::int64_t wait_ms = 300;  // of all three
  std::int64_t clock_ahead_ms = 0;
  std::int64_t time_request_ms = 0;  // until a request for the time arrives. Its response takes no time
  bool checks_late_orders = false;   // against their window, when they arrive
  bool delisted = false;
  bool caps_market_notional = false;
  bool fees_in_bnb = false;
  bool lists_lag = false;  // queries show no order and no trade
  bool garbles_balances = false;
  bool refuse_key = false;
  bool refuse_streams = false;  // the WebSocket API is away; REST answers
  int market_parts = 1;         // trades that a market order is filled by
};

struct VenueText {
  std::int64_t at_ms = 0;  // not before
  unsigned connection = 0;
  std::string text;
  bool half = false;  // of its frame, and then the connection ends
  bool end = false;   // nothing but the end
};

struct VenueAnswer {
  unsigned status = 200;
  std::string body;
  std::map<std::string, std::string> headers;
};

class SpotVenue {
 public:
  SpotVenue();

  // ---- for the wires ----
  bool connected(unsigned connection);  // false: it is not taken
  void gone(unsigned connection);
  void receive(unsigned connection, const std::string& text, std::int64_t now_ms);
  VenueAnswer http(const std::string& verb, const std::string& target, const std::string& key, std::int64_t now_ms);
  std::vector<VenueText> due(std::int64_t now_ms);
  // Whether a signature is the key's; the tests' own where it is not set.
  std::function<bool(const std::string& payload, const std::string& signature)> verify;

  // ---- for a test ----
  void misbehave(const std::function<void(Misbehaviour&)>& change);
  void set_price(const std::string& price);  // fills what rests at it
  void fill(const std::string& name, const std::string& quantity);
  // Fills a part of an order and cancels the rest, and loses both events.
  void cancel_unreported(const std::string& name, const std::string& filled);
  // A person's order, by hand.
  void trade_by_hand(Side side, const std::string& quantity, const std::string& limit = {});
  void set_lot(const std::string& lot);
  void set_status(const std::string& status);
  void end_connections(bool with_notice);
  void move_money(const std::string& asset, const std::string& amount);

  Money balance(const std::string& asset) const;
  std::size_t placed(const std::string& name) const;  // how often an order of this name was taken
  std::size_t placed_more_than_once() const;
  std::size_t orders() const;
  std::size_t open() const;
  std::size_t asked(const std::string& method) const;
  std::size_t connections() const;         // that there were
  std::vector<std::string> texts() const;  // all that was received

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
  void check(const Fields& fields, std::int64_t now_ms) const;
  void match(Order& order, std::int64_t now_ms);
  void execute(Order& order, Quantity quantity, Price price, std::int64_t now_ms);
  void event(const Order& order, const std::string& what, const Trade* trade, std::int64_t now_ms,
             const std::string& cancel_name = {});
  void tell(const std::string& event, std::int64_t now_ms);
  bool crosses(const Order& order) const;
  static boost::json::object json_of(const Order& order);

  mutable std::recursive_mutex mutex_;
  Misbehaviour bad_;
  std::map<std::string, Money> balances_;
  std::vector<Order> orders_;
  std::vector<Trade> trades_;
  std::map<std::string, std::size_t> placed_, asked_;
  std::set<unsigned> open_, subscribed_, logged_on_;
  std::size_t connections_ = 0;
  std::vector<VenueText> texts_;
  std::vector<std::string> received_;
  std::vector<std::string> late_events_;  // told after the answer
  bool hold_events_ = false;
  struct Late {
    std::int64_t at_ms;
    Fields fields;
  };
  std::vector<Late> late_;
  Price price_;
  Quantity lot_;
  std::string status_ = "TRADING";
  std::int64_t forbidden_until_ms_ = 0, now_ms_ = 0;
};

}  // namespace tally::test

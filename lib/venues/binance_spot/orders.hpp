// State machine for this node's orders at Binance spot. Pure: timestamped commands, responses and account events go in, and
// execution reports and further requests come out.
//
// An order consists of one or more parts, each a separate order at the venue. An amendment cancels the newest part, waits until
// it is closed, and places the remainder as a new part. A cancel can replace the client order ID, so a part is identified by the
// venue's order ID as soon as that is known.
//
//   unsent ──on_sent()──> sent ──response, event or status query──> open ──> ended
//                           └─ no response: in doubt. The status is polled with backoff until it is known.
//
// Invariants
// - A client order ID is never placed twice.
// - An order is reported as closed only after its reported fills add up to the venue's executed quantity.
// - "Order not found" is trusted only after a grace period, when the request can no longer arrive.
#pragma once

#include <map>
#include <set>

#include "venues/binance_spot/placement_result.hpp"
#include "venues/binance_spot/reports.hpp"
#include "venues/binance_spot/settings.hpp"
#include "venues/broker.hpp"

namespace tally::binance_spot {

// A request to send to the venue.
struct Step {
  enum class Kind : std::uint8_t { place, cancel, status, trades };
  Kind kind = Kind::status;
  ClientOrderId order{};
  std::string symbol{};
  std::string name{};       // client order ID
  std::int64_t number = 0;  // the venue's order ID, or 0 if not known yet
  bool renamed = false;     // place only: BrokerDesk must record the client order ID first
  OrderCommanded terms{};   // place only
  Quantity quantity{};
};
// An alert for the operator.
struct OrderAlert {
  ClientOrderId order;
  std::string text;
};
// The output of a call.
struct OrderEffects {
  std::vector<Message> say;  // reports for the account
  std::vector<Step> steps;
  std::vector<OrderAlert> troubles;
  std::vector<std::pair<ClientOrderId, std::string>> names;  // IDs that BrokerDesk must record before the steps are sent
};

class Orders {
 public:
  Orders(AccountId account, const BinanceRules& rules) : account_(account), rules_(rules) {}

  bool knows(const ClientOrderId& order) const { return orders_.contains(order); }
  // Looks up an order by a part's client order ID or venue order ID. Returns nullopt if it is not tracked here.
  std::optional<ClientOrderId> owner(const std::string& client_id) const;
  std::optional<ClientOrderId> owner(const std::string& symbol, std::int64_t venue_id) const;
  // Returns the original client order ID of a tracked order, or the current ID of any other order.
  std::string placed_as(const OrderSeen& order) const;

  void place(const OrderCommanded& command, const std::string& symbol, Time now, OrderEffects& out);
  void restore(const DeskOrder& order, const std::string& symbol, Time now);
  void resume(const ClientOrderId& order, Time now);  // makes the order's unsent part due immediately
  void cancel(const ClientOrderId& order, Time now, OrderEffects& out);
  void change(const OrderChangeCommanded& change, Time now, OrderEffects& out);

  // The outcomes of requests. A place request is repeated until on_sent() confirms that it was sent.
  void on_sent(const std::string& client_id, Time now);
  void refused(const std::string& client_id, const std::string& text, Time now, OrderEffects& out);
  void unanswered(const std::string& client_id, const std::string& why, Time now, OrderEffects& out);
  void cancel_refused(const std::string& client_id, const std::string& text, Time now);
  void on_status_result(const OrderSeen& update, Time now, OrderEffects& out);
  // Records that the venue does not list the part. Once the grace period is over, returns its order with the part's quantity.
  std::optional<OrderCommanded> note_absence(const std::string& client_id, Time now);
  void not_found(const std::string& client_id, Time now, OrderEffects& out);  // the venue's trades and balances also show no fill

  void on_order_update(const OrderSeen& update, const std::string& reason, Time now,
                       OrderEffects& out);  // a status from a response or event
  // Records a fill and emits `report` unless it is a duplicate. Returns false if the order is not tracked here.
  bool traded(const TradeSeen& trade, const Message& report, Time now, OrderEffects& out);

  void run_timers(Time now, OrderEffects& out);  // call it frequently
  void query_all_open(Time now);                 // schedules a status query for every open order, after events may have been lost
  bool unsettled(Time now) const;                // whether any order has an unknown status that no alert has reported yet
  // Returns a `status` report for each open order.
  std::vector<ExecutionReported> open(Time now) const;

 private:
  struct Part {
    enum class State : std::uint8_t { unsent, sent, open, ended };
    std::string client_id;
    Quantity quantity;
    State state = State::unsent;
    std::int64_t venue_id = 0;
    Time sent_at;
    Quantity executed_at_venue, traded;  // the venue's cumulative quantity, and the sum of the fills received
    std::set<std::int64_t> trades;
    SpotOrderStatus final_status = SpotOrderStatus::open;
    std::string reason;
    bool is_in_doubt = false;
    bool absent = false;  // the venue responded with "order not found"
  };
  struct Order {
    OrderCommanded command;
    std::string symbol;
    std::vector<Part> parts;  // newest last
    bool accepted = false;
    bool alarmed = false;
    bool sent_elsewhere = false;
    bool may_lack_events = false;  // events may have been lost since the last status query
    bool cancel_requested = false;
    std::string cancel_refusal;
    Time cancel_sent_at;  // time of the last cancel request for the newest part
    std::optional<OrderChangeCommanded> change;
    bool remainder_placed = false;  // the amendment's replacement part exists
    std::optional<OrderChangeReported> change_report;
    std::optional<ExecutionReported> final_report;
    std::optional<Time> closed_at;
    Time next_query_at;
    unsigned query_attempts = 0;  // inconclusive status queries, for the backoff

    Quantity traded() const;
  };

  Time grace_end(const Part& part) const { return part.sent_at + (rules_.recv_window_ms + rules_.believe_after_ms) * ns_per_ms; }
  void forget(const ClientOrderId& order);
  Order* order_of(const std::string& client_id);
  static Part& part_of(Order& order, const std::string& client_id);
  static void record_venue_id(const Order& order, const Part& part, OrderEffects& out);
  void add_part(Order& order, std::string client_id, Quantity quantity, Time now, OrderEffects& out);
  void apply_venue_status(Order& order, Part& part, const OrderSeen& update, const std::string& reason, Time now,
                          OrderEffects& out);
  void cancel_newest_part(Order& order, Time now, OrderEffects& out);
  void advance_order(Order& order, Time now, OrderEffects& out);
  void begin_change(Order& order, const OrderChangeCommanded& change, Time now, OrderEffects& out);
  void continue_change(Order& order, Time now, OrderEffects& out);
  void report_change(Order& order, bool changed, std::string text, Time now, OrderEffects& out);
  void close(Order& order, Time now, OrderEffects& out);
  void schedule_query(Order& order, Time at) const { order.next_query_at = std::min(order.next_query_at, at); }
  ExecutionReported report(const Order& order, ExecutionType type, Time now) const;

  AccountId account_;
  BinanceRules rules_;
  std::map<ClientOrderId, Order> orders_;  // closed orders are kept for a day
  std::map<std::string, ClientOrderId> by_client_id_;
  std::map<std::pair<std::string, std::int64_t>, ClientOrderId> by_venue_id_;
};

}  // namespace tally::binance_spot

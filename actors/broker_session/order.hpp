// One order of the session, and how each fact about it is recorded. The facts are judged before they are facts: an
// illegal one here is a broken law.
#pragma once

#include <boost/container/flat_map.hpp>
#include <optional>

#include "actors/broker_session/order_status.hpp"
#include "messages/accounting.hpp"
#include "messages/netting.hpp"
#include "messages/placements.hpp"

namespace tally {

// What of an order was traded and is no whole lot: the account's drift until more makes it whole.
struct OddPart {
  Quantity quantity;
  Money cost;                       // price x quantity, without the multiplier
  Money fee;
};
BOOST_DESCRIBE_STRUCT(OddPart, (), (quantity, cost, fee))

// A trade as the venue told it when it was judged.
struct ToldTrade {
  Quantity quantity;                // signed
  Price price;
  Money fee;
  bool judged = false;              // the books have it, or an operator knows that they do not
  Quantity booked{};                // as its fill: whole lots
  Quantity odd{};                   // in the odd part of its order
};
BOOST_DESCRIBE_STRUCT(ToldTrade, (), (quantity, price, fee, judged, booked, odd))

// Other terms that the order shall have, until the venue has answered.
struct WantedChange {
  std::uint32_t number = 1;         // the n-th of the order
  OrderType type = OrderType::market;
  Price limit;
  std::uint32_t tries = 0;          // how often this host has told the venue
  Time told_at;                     // when last
};
BOOST_DESCRIBE_STRUCT(WantedChange, (), (number, type, limit, tries, told_at))

struct Order {
  BatchId batch;
  Side side = Side::buy;
  OrderType type = OrderType::market;
  Quantity quantity;
  Quantity lot;                     // of the product when it was commanded; zero where nobody had said
  Multiplier multiplier;
  OddPart odd;
  Quantity cumulative;              // sum of the unique executions' last quantities: the truth, whatever a report adds up
  OrderStanding standing;
  bool opens = false;               // as risk approved it: not only closings
  bool submitted = false;           // it was said to have left
  bool answered = false;            // the venue has shown that it knows the order
  bool told = false;                // an operator knows that it was not answered
  bool cancel_wanted = false;       // until it has ended, whatever the venue says of a cancel
  bool cancel_sent = false;         // since this host began to run the shard
  std::uint32_t cancels = 0;        // how often the venue was told
  Time cancel_at;                   // when last
  std::optional<Quantity> ended_with;  // the venue said that it ended it with so much filled; none: it has not
  std::uint64_t asked = 0;          // the newest question to the venue when something was last learnt of the order
  Time commanded_at;
  Time look_at;  // when to see to it again (next_look); ns 0: never
  VenueOrderId venue_order;
  boost::container::flat_map<ExecutionId, ToldTrade> executions;  // no more of them than smallest units of quantity
  std::uint32_t changes = 0;        // of its terms, so far
  std::optional<WantedChange> change;
  Price limit{};
  Price stop{};
  TimeInForce time_in_force = TimeInForce::until_cancelled;
  Time listed_at{};                     // of the newest report that lists it as open
  std::vector<Placement> placements{};  // empty unless a broker process has declared an order window
  Time stalls_at{};                     // if it is still open then; ns 0: never
  bool stalled = false;

  Quantity leaves() const { return quantity - cumulative; }
  bool closed() const { return is_closed(standing.status); }
  bool allows(OrderChange change) const { return after(standing, change).has_value(); }
  // The trade as it was judged; nullptr where it is new.
  const ToldTrade* judged(const ExecutionId& execution) const {
    const auto told = executions.find(execution);
    return told != executions.end() && told->second.judged ? &told->second : nullptr;
  }
  bool is_protective() const { return batch.kind == BatchKind::stop; }
  // An accepted protective stop that the broker no longer lists, and whose end it has not reported.
  bool is_missing() const { return is_protective() && answered && standing.status == OrderStatus::unknown && !ended_with; }
  // The venue has ended it, and has not told of all its fills.
  bool lacks_fills() const { return answered && standing.status == OrderStatus::unknown && !is_missing(); }
  // Whether the venue may be told, perhaps again, of the terms that the order shall have.
  bool change_can_be_told() const {
    return change && answered && !cancel_wanted &&
           (standing.status == OrderStatus::pending_update || allows(OrderChange::ask_update));
  }
};
BOOST_DESCRIBE_STRUCT(Order, (),
                      (batch, side, type, quantity, lot, multiplier, odd, cumulative, standing, opens, submitted, answered, told, cancel_wanted,
                       cancel_sent, cancels, cancel_at, ended_with, asked, commanded_at, look_at, venue_order, executions, changes, change,
                       limit, stop, time_in_force, listed_at, placements, stalls_at, stalled))

// A cancel that changed nothing is said again after a pause that doubles, until the order has ended.
inline constexpr std::int64_t cancel_pause_min_ns = ns_per_s;
inline constexpr std::int64_t cancel_pause_max_ns = 64 * ns_per_s;
// A change that the venue does not answer is said again after this pause, and given up after so many times.
inline constexpr std::int64_t change_pause_ns = 5 * ns_per_s;
inline constexpr std::uint32_t change_tries_max = 6;
// An order that the venue says nothing of is in doubt after the first time, and an operator's matter after the second.
inline constexpr std::int64_t answer_wait_ns = order_in_flight_ns;
inline constexpr std::int64_t tell_after_ns = 30 * ns_per_s;

// Whether a command stops everybody's openings; one that names no operator is refused.
bool stops_all(const HaltTrading& halt);

// When somebody has to see to an order that nothing is heard of; ns 0 where nobody has.
Time next_look(const Order& order);
Time next_follow_up(const Order& order);  // the same without Order::stalls_at

// The most that a protective stop can fill in all after a split. A broker may convert its unfilled part to new shares.
Quantity stop_quantity_after(const AccountFact& split, Time commanded_at, Quantity quantity, Quantity filled);

Order commanded(const OrderCommanded& command);
Order denied(const OrderRejected& denial);

ToldTrade told(const ExecutionReported& trade);
// What a trade is known by when it is told again: the venue's id of it or, where it has none, its moment.
ExecutionId known_by(const ExecutionReported& trade);

void record(Order&, const OrderSubmitted&);
void record(Order&, const OrderAccepted&);
void record(Order&, const OrderRejected&);
void record(Order&, const OrderFilled&);
void record(Order&, const OrderCanceled&);
void record(Order&, const OrderInDoubt&);
void record(Order&, const OrderCancelCommanded&);
void record(Order&, const OrderCancelRejected&);
void record(Order&, const OrderChangeCommanded&);
void record(Order&, const OrderChanged&);
void record(Order&, const ReportMismatched&);
void record(Order&, const FillCorrected&);

}  // namespace tally

// One account's line to its venue: sends what risk approved, once, and turns what the venue reports into facts.
//
// Laws
//  - An order is commanded only on a recorded approval of exactly its batch, once, within the approved quantity of its
//    side, before the approval expires. Anything else is OrderRejected NOT_APPROVED.
//  - Nothing is ever sent twice: an order whose fate is unknown stays in doubt until the venue was asked after the doubt
//    arose. Absence proves something only in a complete report to such a question, never in an older one.
//  - If a broker process has declared an order window, each placement gets its id, deadline and sender here, once. An order that
//    has ended, or is to be cancelled, gets no further placement.
//  - Ledgers move by OrderFilled only, and every execution moves them once: an execution id counts once per order, however
//    often, late or out of order it is reported. The cumulative quantity is the sum of the unique executions. Told again with
//    another quantity, price or fee it is a ReportMismatched: the books keep what was told first.
//  - Whatever the venue says is either a legal step of the life cycle (order_status.hpp), already known, or a
//    ReportMismatched with an alert. Never an exception, never silence. The same disputed report is recorded once.
//  - A trade is never refused into nothing. The books take its whole lots, up to what was ordered; ReportMismatched carries the
//    rest, which is the account's drift from then on. Odd parts of one order's trades that add up to a lot are booked with the
//    trade that makes it whole: at the average price, the money exact.
//  - Every order ends. A cancel is said again, after growing pauses, until its order has ended, whatever became of those before:
//    lost, refused, or cut off with the host. An order that the venue says nothing of is put in doubt, so that the venue is
//    asked about it, and then told to an operator.
//  - An order that the venue ended with more filled than it has told of is in doubt, not over: nobody orders the rest again
//    before those fills are known, or the venue was asked and does not have them.
//  - A halt of the account cancels at once what opens, without waiting for the books: one of them may be stopped.
//  - Other terms of an order (OrderChangeRequested) are said to the venue once it knows the order, and again until it answers.
//    Where it does not, or refuses, the order works on as it was and OrderChanged says so.
//  - What a venue keeps of a trade as its fee is of the fill: it has so much less to give, and a fee of the same worth.
//  - A protective stop needs no approval, and no halt cancels it. See resting_stops.hpp.
//  - While another copy of the account trades (second_copy.hpp), nothing is sent, changed or cancelled. Reports are still booked.
//  - OrderSubmitted stands before everything else that the venue says of an order, once.
//  - VenueStateFolded comes last: then every execution of that report stands in the journal.
//
// Bounds: orders that are open are as many as the books work at once; closed ones are kept for dedupe_window_ns of event
// time, at most closed_orders_max; later trades of forgotten orders are mismatches (the log keeps them for ever).
#pragma once

#include <boost/container/flat_map.hpp>
#include <deque>
#include <map>
#include <set>

#include "actors/broker_session/order.hpp"
#include "actors/broker_session/second_copy.hpp"
#include "actors/rules/keys/dedupe_window.hpp"
#include "actors/entity.hpp"

namespace tally {

// What risk allowed for one batch. Dropped when it is used.
struct Approval {
  Quantity buy;
  Quantity sell;
  Time expires_at;  // ns 0: never
};
BOOST_DESCRIBE_STRUCT(Approval, (), (buy, sell, expires_at))

struct ClosedOrder {
  ClientOrderId order;
  Time since;  // the first order command after it closed: its age counts from there; ns 0 until then
};
BOOST_DESCRIBE_STRUCT(ClosedOrder, (), (order, since))

// A report that was recorded as a mismatch.
struct Dispute {
  ClientOrderId order;
  ExecutionId execution;
  RuleId rule;
  auto operator<=>(const Dispute&) const = default;
};
BOOST_DESCRIBE_STRUCT(Dispute, (), (order, execution, rule))

struct LotSize {
  Quantity lot;
  Multiplier multiplier;
};
BOOST_DESCRIBE_STRUCT(LotSize, (), (lot, multiplier))

// When an open order has to be seen to.
struct Look {
  Time at;
  ClientOrderId order;
  auto operator<=>(const Look&) const = default;
};
BOOST_DESCRIBE_STRUCT(Look, (), (at, order))

struct BrokerSessionState {
  VenueId venue;
  boost::container::flat_map<BatchId, Approval> approvals;  // not used yet
  std::map<ClientOrderId, Order> open;
  std::map<ClientOrderId, Order> closed;
  std::deque<ClosedOrder> closed_in_order;  // oldest first
  Time forgotten_to;                        // of those that closed by then some were too many to be kept
  std::set<Dispute> disputes;
  std::deque<Dispute> disputes_in_order;    // oldest first
  std::uint64_t last_question = 0;          // number of the newest VenueStateRequested
  std::uint64_t generation = 0;             // of the log, as the newest ShardStarted said; part of order ids
  std::uint16_t rules = 1;                  // as it said: how old events are folded
  boost::container::flat_map<ProductId, LotSize> lots;
  std::set<Look> looks;                     // at open orders: Order::look_at
  Time watch_at;                            // when the session wakes to see to them; ns 0: not set
  std::int64_t closed_kept_ns = dedupe_window_ns;  // dedupe.ttlDays, but at least the time in which a broker repeats trades
  std::string sender{};              // these two as in the newest BrokerTermsReported
  std::int64_t order_window_ms = 0;
  boost::container::flat_map<ProductId, Time> last_splits{};  // as in Placement
  boost::container::flat_map<ClientOrderId, ProductId> orphan_stops{};  // that are being cancelled
  bool may_have_orphans = false;  // from the start of a restored journal until the broker's first complete state
  std::optional<Time> restored_since{};  // as in RestoreBegan, until RestoreEnded
  CopyWatch copies{};

  bool has_second_copy() const { return copies.found.has_value(); }

  // nullptr where it is unknown, or forgotten.
  const Order* find(const ClientOrderId& order) const;
};
BOOST_DESCRIBE_STRUCT(BrokerSessionState, (),
                      (venue, approvals, open, closed, closed_in_order, forgotten_to, disputes, disputes_in_order, last_question,
                       generation, rules, lots, looks, watch_at, closed_kept_ns, sender, order_window_ms, last_splits,
                       orphan_stops, may_have_orphans, restored_since, copies))

struct BrokerSession {
  static constexpr EntityKind kind = EntityKind::broker_session;
  static constexpr int reducer_version = 15;

  static constexpr std::int64_t dedupe_window_ns = tally::dedupe_window_ns;
  static constexpr std::size_t closed_orders_max = 16'384;
  static constexpr std::size_t disputes_max = 16'384;
  static constexpr std::size_t placements_max = 1'000;        // of one order
  static constexpr std::uint64_t approvals_kept = 16;         // per product and kind of batch

  using Inputs = inputs<AccountConfigured, ProductDefined, RiskApproved, NetOrderRequested, CancelRequested, OrderChangeRequested,
                        OrderSendReported, ExecutionReported, TradeReported, OrderChangeReported, VenueStateRequested,
                        VenueStateReported, ShardStarted, DeadlineReached, HaltTrading, FillCorrected, BrokerTermsReported,
                        PlacementRequested, BookFact, RestoreBegan, RestoreEnded, BrokerConnectionAssigned>;
  using Events =
      events<OrderCommanded, OrderCancelCommanded, OrderSubmitted, OrderAccepted, OrderRejected, OrderFilled, OrderCanceled,
             OrderCancelRejected, OrderInDoubt, ReportMismatched, VenueStateFolded, AlertTriggered, DeadlineSet, OrderChangeCommanded,
             OrderChanged, PlacementDecided, OrderStalled, SecondCopyFound, SecondCopyStopped>;
  using State = BrokerSessionState;

  static void decide(const State&, const NetOrderRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const CancelRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const HaltTrading&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderChangeRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderSendReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const ExecutionReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const TradeReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderChangeReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenueStateReported&, const Moment&, Out<Events>&);
  static void decide(const State&, const ShardStarted&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);
  static void decide(const State&, const PlacementRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const BrokerConnectionAssigned&, const Moment&, Out<Events>&);
  static void conclude(const State&, const Moment&, Out<Events>&);

  // Inputs.
  static void evolve(State&, const AccountConfigured&);
  static void evolve(State&, const ProductDefined&);
  static void evolve(State&, const RiskApproved&);
  static void evolve(State&, const CancelRequested&);       // the wish; it outlives a doubt
  static void evolve(State&, const HaltTrading&);           // the same of all that opens
  static void evolve(State&, const OrderChangeRequested&);  // the wish, until it is answered
  static void evolve(State&, const ExecutionReported&);     // a trade, or an end that overtook the order's last fills
  static void evolve(State&, const TradeReported&);
  static void evolve(State&, const VenueStateReported&);    // its trades
  static void evolve(State&, const FillCorrected&);         // from then on the venue may tell the trade otherwise
  static void evolve(State&, const VenueStateRequested&);
  static void evolve(State&, const ShardStarted&);  // cancels that were under way may not have left; ids may be of another log
  static void evolve(State&, const DeadlineReached&);
  static void evolve(State&, const BrokerTermsReported&);
  static void evolve(State&, const BookFact&);  // only splits from the broker
  static void evolve(State& state, const RestoreBegan& began) { state.restored_since = began.since; }
  static void evolve(State& state, const RestoreEnded&) { state.restored_since.reset(); }

  // Its own events.
  static void evolve(State&, const OrderCommanded&);
  static void evolve(State&, const OrderCancelCommanded&);
  static void evolve(State&, const OrderSubmitted&);
  static void evolve(State&, const OrderAccepted&);
  static void evolve(State&, const OrderRejected&);
  static void evolve(State&, const OrderFilled&);
  static void evolve(State&, const OrderCanceled&);
  static void evolve(State&, const OrderCancelRejected&);
  static void evolve(State&, const OrderInDoubt&);
  static void evolve(State&, const ReportMismatched&);
  static void evolve(State&, const VenueStateFolded&);
  static void evolve(State&, const AlertTriggered&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const OrderChangeCommanded&);
  static void evolve(State&, const OrderChanged&);
  static void evolve(State&, const PlacementDecided&);
  static void evolve(State&, const OrderStalled&);
  static void evolve(State& state, const SecondCopyFound& found) { state.copies.found = found; }
  static void evolve(State&, const SecondCopyStopped&);
};

}  // namespace tally

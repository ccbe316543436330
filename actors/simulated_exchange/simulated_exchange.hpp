// A venue made of bars: takes orders of any number of accounts, fills them as its settings say, and keeps its own records,
// which are the truth that reconciliation asks for. Pure and seeded: a replay of its journal trades the same.
//
// Laws
//  - Positions are the sums of the executions, per account and product, and of the adjustments that the account has booked for
//    splits and settlements. An order's filled quantity is the sum of its own executions.
//  - Every draw is a hash of (seed, order, what is drawn for), so that one order's fate depends on no other order, but for
//    what it finds left of a bar: volume is taken once, by whoever came first.
//  - An order id is known once. The same order again gets the same answer again and no second order; another order under
//    a known id gets a status report that says so.
//  - A bar counts once: one that closes no later than the newest seen is ignored, so bars may be fed again after a
//    restart. An entry brings at most one bar of a product.
//  - In a bar that follows its BarQuoted, buys trade at the asks and sells at the bids (quoted_bar.hpp).
//  - After BarOpened, market orders fill as they arrive. The opening price holds for a twelfth of that bar, at most a minute.
//  - Per bar all orders of a product together fill at most the participation in the bar's volume, in whole lots, at least one.
//  - A stop order is none before the market has come to its price, on the way that a bar is taken to have gone (bar_path.hpp). An
//    order that does not wait ends with the first bar in which it could trade. In recorded books there are neither.
//  - In a recorded book nothing that stands there is filled twice: not to two orders, nor to one again before its level is seen
//    to change (book.hpp); a trade is given once (queue.hpp).
//
// A product trades in bars, or, where VenueModelsConfigured names it, in a recorded book: then bars are nothing to it, and an
// order or a cancel that is under way is a deadline, at which it arrives at the book as it is.
//
// Times are those of the orders and bars. With latency an order takes part from commanded_at + latency on, and a cancel
// from its own; what the bar between them does to the order is the race that real venues have. The report of arrival
// carries the time of arrival, but is given at once: the exchange is called by inputs only.
//
// Bounds: closed orders are remembered for memory_ns of the venue's time, at most closed_orders_max.
#pragma once

#include "actors/rules/keys/dedupe_window.hpp"
#include "actors/entity.hpp"
#include "actors/simulated_exchange/state.hpp"

namespace tally {

struct SimulatedExchange {
  static constexpr EntityKind kind = EntityKind::simulated_exchange;
  static constexpr int reducer_version = 8;

  static constexpr std::int64_t memory_ns = teller_knows_ns;
  static constexpr std::size_t closed_orders_max = 32'768;

  using Inputs = inputs<VenueConfigured, VenueModelsConfigured, ProductDefined, ShardStarted, BarObserved, DepthSnapshot,
                        DepthUpdate, TradeTick, QuoteTick, OrderCommanded, OrderCancelCommanded, VenueStateRequested,
                        VenueFactReported, DeadlineReached, OrderChangeCommanded, BarQuoted, BarOpened>;
  using Events = events<ExecutionReported, VenueStateReported, DeadlineSet, OrderChangeReported>;
  using State = SimulatedExchangeState;

  static void decide(const State&, const BarObserved&, const Moment&, Out<Events>&);
  static void decide(const State&, const BarOpened&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderCommanded&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderCancelCommanded&, const Moment&, Out<Events>&);
  static void decide(const State&, const OrderChangeCommanded&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenueStateRequested&, const Moment&, Out<Events>&);
  static void decide(const State&, const VenueFactReported&, const Moment&, Out<Events>&);  // liquidation.cpp

  // The recorded market of a product, and what reaches its book later than it was commanded (book_trading.cpp).
  static void decide(const State&, const DepthSnapshot&, const Moment&, Out<Events>&);
  static void decide(const State&, const DepthUpdate&, const Moment&, Out<Events>&);
  static void decide(const State&, const TradeTick&, const Moment&, Out<Events>&);
  static void decide(const State&, const QuoteTick&, const Moment&, Out<Events>&);
  static void decide(const State&, const DeadlineReached&, const Moment&, Out<Events>&);

  // Inputs.
  static void evolve(State&, const VenueConfigured&);
  static void evolve(State&, const VenueModelsConfigured&);
  static void evolve(State&, const ProductDefined&);
  static void evolve(State&, const ShardStarted&);
  static void evolve(State&, const BarObserved&);
  static void evolve(State&, const BarQuoted&);
  static void evolve(State&, const BarOpened&);
  static void evolve(State&, const DepthSnapshot&);
  static void evolve(State&, const DepthUpdate&);
  static void evolve(State&, const TradeTick&);
  static void evolve(State&, const QuoteTick&);
  static void evolve(State&, const OrderCommanded&);
  static void evolve(State&, const OrderCancelCommanded&);
  static void evolve(State&, const OrderChangeCommanded&);
  static void evolve(State&, const VenueFactReported&);
  static void evolve(State&, const VenueStateRequested&);
  static void evolve(State&, const DeadlineReached&);

  // Its own events.
  static void evolve(State&, const ExecutionReported&);
  static void evolve(State&, const VenueStateReported&);
  static void evolve(State&, const DeadlineSet&);
  static void evolve(State&, const OrderChangeReported&) {}
};

// Whether a further bar of this product could change anything.
bool needs_bars(const SimulatedExchangeState& state, ProductId product);

// The product's last price, at the close of the newest bar; none before the first.
std::optional<MarkCaptured> mark(const SimulatedExchangeState& state, ProductId product);

// The top of the book around the last price: half the configured spread to either side. `missing` before the first bar or
// where the product is unknown; `locked` where the spread is configured as zero.
MidPriceCaptured book_top(const SimulatedExchangeState& state, ProductId product);

}  // namespace tally

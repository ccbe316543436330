// Queries on a product's protective stops: their levels, and the quantities that rest or should rest at the broker. For a
// quantity without a resting order, the node watches the level itself.
//
// Invariants
// - A subscription's part of a stop plus its open exit never exceeds its position.
// - Resting stops plus open orders on the same side never exceed the net position, less unassigned trades.
// - If that leaves too little for all stops, the stop with the nearest level is placed first.
#pragma once

#include "actors/netting_book/netting_book.hpp"

namespace tally {

struct ProtectedPosition {
  SubscriptionId subscription{};
  InvestorId investor{};
  SignalSourceId source{};
  Quantity position{};  // signed
  std::optional<Price> level{};
  OperatorId by{};
  Quantity resting{};  // `resting` and `watched` are unsigned, and zero without a level
  Quantity watched{};
  bool triggered = false;
  std::optional<Time> unrested_since{};  // when the source's resting stop quantity fell below its target
  std::string note{};                    // why it has no level, or why a quantity is watched
};

// Ascending by subscription. A position without a row has no stop.
std::vector<ProtectedPosition> protected_positions(const NettingBook::State& state);

// Explains why an exit at the next market open needs a running node, although a resting stop or a queued order should have
// handled it. Call it while the market is closed. Returns null if there is no such exit.
const char* why_exit_needs_node(const NettingBook::State& state);

// The functions below require `state.protection`.
namespace netting {

inline bool has_exit(const Member& member) { return member.wish.close != Quantity{}; }

// The direction of the holder's position, or zero if it is flat or dust.
Direction direction_held(const NettingBook::State& state, const StopHolder& holder);
// The stop level, rounded to whole ticks.
std::optional<Price> level_of(const NettingBook::State& state, const StopTerms& terms);

// These lookups return null if nothing matches.
const SourceStop* find_stop(const StopBook& book, SignalSourceId source, Direction direction);
const StopOrder* open_stop_order(const StopBook& book, SignalSourceId source);
const StopOrder* find_stop_order(const StopBook& book, const BatchId& batch);

// The quantities below are unsigned.
Quantity covered_by(const StopOrder& order, SubscriptionId owner);
// The owner's part of all open stop orders of positions in `direction`.
Quantity covered_by(const StopBook& book, Direction direction, SubscriptionId owner);
// The unfilled quantity of the source's open stop orders.
Quantity stop_leaves(const StopBook& book, SignalSourceId source);
Quantity resting_stop_quantity(const StopBook& book, Direction direction);
// The whole lots that the stop's subscriptions hold.
Quantity quantity_protected_by(const NettingBook::State& state, const SourceStop& stop);
// The account's position in that direction, less unassigned trades against it.
Quantity net_position(const NettingBook::State& state, Direction direction);
// The largest quantity that may rest in stop orders, before open intents are deducted.
Quantity stop_capacity(const NettingBook::State& state, Direction direction);

// The unfilled quantities of intents.
struct OpenIntents {
  Quantity sells{};
  Quantity buys{};

  void add(Quantity wanted) { (wanted < Quantity{} ? sells : buys) += abs(wanted); }
  Quantity against(Direction direction) const { return direction.value > 0 ? sells : buys; }
  Quantity along(Direction direction) const { return direction.value > 0 ? buys : sells; }
};
OpenIntents open_intents(const NettingBook::State& state, bool with_waiting);

bool is_below_venue_minimum(const NettingBook::State& state, Quantity size, Price price);

// The order that should rest for a stop.
struct TargetStopOrder {
  const SourceStop* stop = nullptr;
  Price level{};
  Quantity size{};
  std::vector<BatchRow> rows{};
};
// Returns the target order for each stop that has a level, nearest level first. A size may be zero.
std::vector<TargetStopOrder> target_stop_orders(const NettingBook::State& state);
// Returns an order for at most `size` of the holdings that the stop's open orders do not cover.
TargetStopOrder uncovered_part(const NettingBook::State& state, const TargetStopOrder& wanted, Quantity size);
// Whether less than the target quantity of an untriggered stop rests at the broker.
bool lacks_resting_quantity(const StopBook& book, const TargetStopOrder& wanted);

}  // namespace netting
}  // namespace tally

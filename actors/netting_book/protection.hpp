// The protection of a product's positions: their levels, and the quantities that rest at the broker or should.
//
// Invariants
//   owned    an owner's part of a stop and its open exit together never exceed its position
//   net      resting stops and open orders of their side together never exceed the net position, less unassigned trades
//   nearest  if that leaves too little for all stops, the nearest level is served first. The node watches the rest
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
  Quantity resting{};  // these two are unsigned, and zero without a level
  Quantity watched{};
  bool triggered = false;
  std::optional<Time> unrested_since{};  // since when less of the source's stop rests than should
  std::string note{};                    // why it has no level, or why a quantity is watched
};

// Ascending by subscription. A position without a row has no stop.
std::vector<ProtectedPosition> protected_positions(const NettingBook::State& state);

// For a closed market: why an exit is made at the open only if a node runs then, although a stop or the broker's queue should
// make it. Null if there is no such exit.
const char* why_exit_needs_node(const NettingBook::State& state);

// The functions below require `state.protection`.
namespace netting {

inline bool has_exit(const Member& member) { return member.wish.close != Quantity{}; }

// Zero for dust.
Direction direction_held(const NettingBook::State& state, const StopHolder& holder);
// In whole ticks.
std::optional<Price> level_of(const NettingBook::State& state, const StopTerms& terms);

// These return null if there is none.
const SourceStop* find_stop(const StopBook& book, SignalSourceId source, Direction direction);
const StopOrder* open_stop_order(const StopBook& book, SignalSourceId source);
const StopOrder* find_stop_order(const StopBook& book, const BatchId& batch);

// The quantities below are unsigned.
Quantity covered_by(const StopOrder& order, SubscriptionId owner);
Quantity resting_for(const StopBook& book, Direction direction);
// The whole lots that the stop's subscriptions hold.
Quantity held_under(const NettingBook::State& state, const SourceStop& stop);
// The account's position in that direction, less unassigned trades against it.
Quantity net_position(const NettingBook::State& state, Direction direction);
// The most that may rest, before open intents are deducted.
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
struct WantedStop {
  const SourceStop* stop = nullptr;
  Price level{};
  Quantity size{};
  std::vector<BatchRow> rows{};
};
// One for each stop that has a level, nearest first. Its size may be zero.
std::vector<WantedStop> wanted_stops(const NettingBook::State& state);
bool is_unrested(const StopBook& book, const WantedStop& wanted);

}  // namespace netting
}  // namespace tally

// Exits that are held back because someone may already have closed the position manually at the broker.
//
// Such a trade appears as a position drift (reconciliation break). Each whole lot of the drift is matched with at most one exit
// in its direction, oldest exit first. An exit keeps its age across retries. A matched quantity is neither crossed nor ordered,
// and an open order that contains it is cancelled.
#pragma once

#include "actors/netting_book/returns.hpp"
#include "messages/codes.hpp"

namespace tally::netting {

inline bool has_unassigned_trades(const NettingBook::State& state) {
  return state.drift != Quantity{} || state.lost != LostTrades{};
}

// The quantity that the broker has bought or sold without an owner, >= 0.
Quantity unassigned_quantity(const NettingBook::State& state, Side side);

inline const RuleId exit_held{Code::EXIT_HELD};

struct HeldExit {
  SubscriptionId subscription{};
  Quantity quantity{};  // with the sign of the drift
};

// One row per subscription, oldest exit first.
std::vector<HeldExit> held_exits(const NettingBook::State& state, Time now);

// The average price of the trades behind the drift, or the mark if the broker reported none.
Price price_of_drift(const NettingBook::State& state);

// The command that assigns the whole drift to the held exits, the last of which takes any excess. Without a reported trade the
// drift may be a split or a transfer, so the price is a placeholder.
std::string assignment_command(const NettingBook::State& state, Time now);

bool contains_held_exit(const NettingBook::State& state, const Batch& batch, Time now);

// Gives the held quantity of waiting exits back to their subscriptions, and raises the alert. Returns the updated state, or
// nullopt if nothing was given back.
std::optional<NettingBook::State> hold_back_exits(const NettingBook::State& state, const Moment& moment, Output& out);

// State updates for `evolve`. Call record_returned_exit() before the batch's members change.
void record_exit_age(NettingBook::State& state, Member& created);
void record_returned_exit(NettingBook::State& state, const Member& member, Quantity unfilled, std::optional<Time> tried_at);
void record_hold_time(NettingBook::State& state, const DeadlineSet& set);

}  // namespace tally::netting

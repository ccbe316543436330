// A position becomes a whole lot without a trade if a split multiplies a fraction, if an undo restores what a split has rounded
// away, or if a payout takes over other holders' fractions. If the signal does not want that lot, it is sold a minute later. By
// then a reconciliation has detected a mistyped split, or the payout has sold the lot.
#pragma once

#include "actors/subscription/wishes.hpp"

namespace tally::wishes {

// The subscription has its own timer, because the product's could fire earlier for another subscription.
// A suffix marks a timer that only follows up on an open intent or a withdrawal, and so starts no new exit.
inline constexpr std::string_view completed_lot_deadline = "completed-lot";

// Whether that timer is running, and no intent has been created since.
inline bool awaits_lot_sale(const State& state) {
  return !state.failures.empty() && state.failures.contains(Code::EXIT_UNFILLED);
}

bool split_completes_lot(const State& state, const PositionsConverted& event, const ConvertedRow& row);
// Returns whether the event has completed a lot that must be sold.
bool watch_completed_lot(const State& state, const PositionsConverted& event, const Moment& moment, Outlet& out);
void sell_completed_lot(const State& state, const Moment& moment, Outlet& out);

}  // namespace tally::wishes

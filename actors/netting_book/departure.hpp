// The netting book's handling of subscriptions that have rolled from its product to another contract. A subscription holds one
// product at a time, so it cannot take a position in a contract that it has left.
#pragma once

#include "actors/netting_book/netting_book.hpp"

namespace tally::netting {

// The cancellation of the entries that a subscription still has open in the contract that it leaves.
OpeningsCancelRequested entries_left_behind(const SubscriptionUpdated& moved);

// Returns the first subscription in `rows` that has rolled out of the product, if any.
std::optional<SubscriptionId> first_departed(const NettingBook::State& state, const std::vector<SplitRow>& rows);

// The reason for denying a bust of `fill`, with the remedy.
std::string bust_after_departure_reason(SubscriptionId subscription, const FillShares& fill, Price booked_at);

}  // namespace tally::netting

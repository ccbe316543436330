// The order type and price of a batch's order, and the timeout ("patience") of limit and stop entries. Internal to the netting
// book.
#pragma once

#include "actors/netting_book/returns.hpp"

namespace tally::netting {

// Looks up the entry terms for a value of Member::entry. Returns nullopt for a market entry.
std::optional<EntryTerms> entry_at(const NettingBook::State& state, std::uint32_t place);

// Requests an order for `lots` of the batch. If all members on that side only open positions and have the same entry terms, the
// order uses those terms. Otherwise it is a market order.
void order(const NettingBook::State& state, const Batch& batch, Side side, std::int64_t lots, const Moment& moment, Output& out);

// Whether an open limit or stop entry must stop waiting, because it has timed out or other intents are queued behind it.
bool patience_ends(const NettingBook::State& state, const Batch& ordered);
// Changes such an order to a market order, or cancels its remainder.
void end_patience(const Batch& ordered, Output& out);

// The reason given to subscriptions for the unfilled part of an entry order that the book cancelled.
struct GivenUp {
  RuleId rule;
  std::string reason;
};
std::optional<GivenUp> given_up(const Batch& ended);

}  // namespace tally::netting

// An estimate of a strategy's stop ratios without real prices, and of the position size that results from them.
#pragma once

#include "messages/ledger.hpp"
#include "strategy/engine/program.hpp"

namespace tally {

struct EntryStops {
  std::optional<bool> always{};    // whether every entry has a stop ratio; none if that is unknown
  std::optional<Ratio> example{};  // the stop ratio, if all sampled entries have the same one
  bool goes_short = false;         // a sampled entry is short
};

// Runs the strategy on synthetic bars until it enters.
EntryStops entry_stops_of(const strategy::Program& program);

// Whether a typical entry invests the whole capital.
bool invests_everything(const SubscriptionTerms& terms, const EntryStops& stops);

// One or two sentences that explain how much of `capital` an entry invests.
std::string entry_size_text(Money capital, const SubscriptionTerms& terms, const EntryStops& stops, const std::string& currency);

}  // namespace tally

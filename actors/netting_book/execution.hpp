// How a batch is executed: crossed at a mid, ordered, and never beyond what the provider holds. Inside the book only.
#pragma once

#include "actors/netting_book/returns.hpp"
#include "messages/codes.hpp"
#include "messages/formats.hpp"

namespace tally::netting {

inline const RuleId drift_open{Code::DRIFT_OPEN};
inline const RuleId below_min_lot{Code::BELOW_MIN_LOT};

// Whether the book of the product can be crossed at now.
bool mid_usable(const NettingBook::State& state, Time now);

// Whether what the batch waited for has come, or is needed no more.
bool can_go_on(const NettingBook::State& state, const Batch& batch, Time now);
void ask_for_mid(const Batch& batch, Time at, const Moment& moment, Output& out);

// Crosses what offsets and orders the rest. Returns whether the batch is over with it.
bool cross_and_order(const NettingBook::State& state, const Batch& batch, const Moment& moment, Returns& back, Output& out);

// The wait is over: openings are given back, and of what closes only one side goes to market.
void execute_without_mid(const NettingBook::State& state, const Batch& batch, const Moment& moment, Output& out);

// Why an order was smaller than what its batch wanted.
std::pair<RuleId, std::string> why_held_back(const NettingBook::State& state, std::uint16_t rules);
inline std::pair<RuleId, std::string> why_held_back(const NettingBook::State& state) {  // released signature
  return why_held_back(state, newest_rules);
}

// Whether nobody wants the rest of the order any more. An exit cannot be cancelled.
bool all_want_it_cancelled(const Batch& ordered);
// Whether the order may still open for somebody who was stopped: closings are filled first.
bool opens_for_stopped(const Batch& ordered);

}  // namespace tally::netting

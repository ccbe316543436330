// The standing instructions in force, and the state of the close-out.
#pragma once

#include <map>
#include <set>

#include "messages/instructions.hpp"

namespace tally {

// A price that may not start a close-out by itself.
struct DoubtedPrice {
  Price trusted;
  Price price;
  Time at;
  bool is_jump = true;  // false: it is a mark from before the fill at `trusted`, which happened at `at`
};
BOOST_DESCRIBE_STRUCT(DoubtedPrice, (), (trusted, price, at, is_jump))

struct InstructionRegister {
  StandingInstructions in_force;
  std::uint64_t applied = 0;
  std::uint64_t margin_updates = 0;
  bool live_clock = false;
  std::map<InvestorId, MarginStatus> warned;
  std::set<SubscriptionId> closing;                // closed out, and neither flat nor active again
  std::map<SubscriptionId, Ratio> entry_leverage;  // only if the limit has changed while the position is open
  std::map<ProductId, DoubtedPrice> doubts;
};
BOOST_DESCRIBE_STRUCT(InstructionRegister, (),
                      (in_force, applied, margin_updates, live_clock, warned, closing, entry_leverage, doubts))

}  // namespace tally

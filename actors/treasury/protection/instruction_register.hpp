// The standing instructions in force (protective stops and margin close-out), and the close-out's state.
#pragma once

#include <map>
#include <set>

#include "messages/instructions.hpp"

namespace tally {

// An unconfirmed price, which must not trigger a close-out by itself.
struct DoubtedPrice {
  Price trusted;
  Price price;
  Time at;
  bool is_jump = true;  // if false, `price` is a mark older than the last fill, which was at price `trusted` and time `at`
};
BOOST_DESCRIBE_STRUCT(DoubtedPrice, (), (trusted, price, at, is_jump))

struct InstructionRegister {
  StandingInstructions in_force;
  std::uint64_t applied = 0;  // number of the last InstructionsApplied event
  std::uint64_t margin_updates = 0;
  bool live_clock = false;
  std::map<InvestorId, MarginStatus> warned;       // investors with an open margin warning
  std::set<SubscriptionId> closing;                // closed out, but not yet flat or reactivated
  std::map<SubscriptionId, Ratio> entry_leverage;  // the leverage limit at entry, if it changed while the position is open
  std::map<ProductId, DoubtedPrice> doubts;
  LoanKinds needs_cover;  // as configured (shortfall_cover.hpp)
  LoanKinds uncovered;    // as the subscriptions know it
};
BOOST_DESCRIBE_STRUCT(InstructionRegister, (),
                      (in_force, applied, margin_updates, live_clock, warned, closing, entry_leverage, doubts, needs_cover,
                       uncovered))

}  // namespace tally

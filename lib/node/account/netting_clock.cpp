#include "node/account/netting_clock.hpp"

#include "node/account/account_node.hpp"
#include "node/account/time_steps.hpp"

namespace tally {

void end_netting_windows(AccountNode& node, Time next_close) { node.time_steps().approach(next_close); }

}  // namespace tally

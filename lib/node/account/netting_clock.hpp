// Netting windows on a clock that follows the bars.
//
// Such a clock jumps from close to close. Without an intermediate step, a window of half a second would end at the next close,
// and its order would miss a whole bar.
#pragma once

#include "messages/ids.hpp"

namespace tally {

class AccountNode;

// Takes each deadline before `next_close` at its own time, and waits for the resulting orders. It does nothing on a live clock.
// Call it before AccountNode::show(). AccountNode::play() includes it.
void end_netting_windows(AccountNode& node, Time next_close);

}  // namespace tally

// Netting windows on a clock that follows the bars.
//
// Such a clock jumps from close to close. Without an intermediate step, a window of half a second would end at the next close,
// and its order would miss a whole bar.
#pragma once

#include "messages/ids.hpp"

namespace tally {

class AccountNode;

// Moves the node's clock to the end of each netting window, and each window of a group, that ends before `next_close`, and
// waits for the resulting orders.
// Call it before showing the bars that close then. It does nothing on a live clock.
void end_netting_windows(AccountNode& node, Time next_close);

}  // namespace tally

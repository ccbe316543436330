// The start of the text of a report by which `tally broker resolve` ends an order. The operator's name and reason follow.
#pragma once

namespace tally {

inline constexpr const char* resolved_order_prefix = "resolved by ";

}  // namespace tally

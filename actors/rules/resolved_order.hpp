// The text prefix of an execution report with which `tally broker resolve` ends an order. The operator's name and reason follow
// it.
#pragma once

namespace tally {

inline constexpr const char* resolved_order_prefix = "resolved by ";

}  // namespace tally

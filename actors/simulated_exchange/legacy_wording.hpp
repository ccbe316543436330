// Texts that the simulated exchange recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText no_lot_or_tick{"the product has no lot or no tick"};
inline constexpr LegacyText unsupported_in_recorded_book{
    "in a recorded book orders are at the market or have a limit, and work until they are cancelled"};
inline constexpr LegacyText immediate_order_unfilled{"it does not wait"};
inline constexpr LegacyText duplicate_order_id{"this id names another order"};
inline constexpr LegacyText day_order_expired{"its day is over"};

}  // namespace tally::legacy

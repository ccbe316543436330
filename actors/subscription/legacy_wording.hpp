// Texts that the subscription recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText release_key_reused{"this key already came with another amount"};
inline constexpr LegacyText withdrawal_key_reused{"this key already came with another command"};
inline constexpr LegacyText free_cash_short{"the open position needs that cash"};
inline constexpr LegacyText subscription_inactive{"the subscription is inactive: it closes, but does not open"};
inline constexpr LegacyText signal_stale{"the signal could not be taken when it came"};
inline constexpr LegacyText stop_required{"an opening needs a stop_loss_ratio"};
inline constexpr LegacyText no_price_for_sizing{"no price was known to size with"};
inline constexpr LegacyText size_below_lot{"its size is below one lot"};
inline constexpr LegacyText size_out_of_range{"its size is beyond what a quantity can hold"};
inline constexpr LegacyText exit_unfilled{"a closing order filled nothing; it is tried again until the position is flat"};
inline constexpr LegacyText reduction_unfilled{
    "nothing was traded of what a withdrawal sells; it is tried again for about two minutes, then it pays what is free"};
inline constexpr LegacyText intent_not_open{"nothing of it works any more"};
inline constexpr LegacyText stop_loss_crossed{"the mark {} is beyond the stop distance of the open position"};

}  // namespace tally::legacy

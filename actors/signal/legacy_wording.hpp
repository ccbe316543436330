// Texts that the signal entity recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText signal_key_reused{"this key already came with another signal"};
inline constexpr LegacyText direction_range{"direction is -1, 0 or 1"};
inline constexpr LegacyText stop_loss_ratio_range{"stop_loss_ratio is above 0 and at most 1"};

}  // namespace tally::legacy

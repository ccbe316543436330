// Texts that the investor entity recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText investor_key_reused{"this key already came with another command"};
inline constexpr LegacyText amount_too_large{"the amount is above 1000000000000000"};
inline constexpr LegacyText risk_fraction_range{"risk_fraction is above 0 and at most 1"};
inline constexpr LegacyText leverage_range{"leverage_max is above 0 and at most 10000"};
inline constexpr LegacyText loss_max_range{"loss_max is above 0"};
inline constexpr LegacyText notional_max_range{"notional_max is above 0"};
inline constexpr LegacyText entry_ticks_range{"an entry lies at most 1000000 ticks from the mark"};
inline constexpr LegacyText entry_timeout_range{"the patience of an entry is at most a day"};
inline constexpr LegacyText entry_timeout_missing{"an entry that is not at the market says how long it waits: patience_ms"};
inline constexpr LegacyText cash_reserved{"a withdrawal is collecting the unallotted cash"};
inline constexpr LegacyText unallotted_cash_short{"the unallotted cash is less than that"};
inline constexpr LegacyText unallotted_cash_too_large{"the investor's unallotted cash would be above 1000000000000000"};
inline constexpr LegacyText withdrawable_cash_short{"less than that can be withdrawn without reducing positions"};
inline constexpr LegacyText subscription_incomplete{"a subscription names itself, its signal source and its product"};
inline constexpr LegacyText subscription_exists{"there is a subscription of this name"};
inline constexpr LegacyText product_unchanged{"the subscription trades that already"};
inline constexpr LegacyText position_still_open{"the subscription still holds what it trades now"};

}  // namespace tally::legacy

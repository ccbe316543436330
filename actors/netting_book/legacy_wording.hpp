// Texts that the netting book recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText batch_filled{"the batch was executed whole"};
inline constexpr LegacyText order_replaced{"the order was given up for others"};
inline constexpr LegacyText entries_stopped{"openings were stopped"};
inline constexpr LegacyText batch_input_quarantined{"an input that it waited for was set aside by an operator"};
inline constexpr LegacyText risk_check_missing{"risk has not judged it"};
inline constexpr LegacyText intent_delayed{"it waited for a stopped entity"};
inline constexpr LegacyText cancelled_before_order{"cancelled before it was ordered"};
inline constexpr LegacyText already_filled{"already executed whole"};
inline constexpr LegacyText kept_as_fee{"the venue kept it as its fee"};
inline constexpr LegacyText late_fill{"filled after its order had ended"};
inline constexpr LegacyText nothing_to_cancel{"nothing of it works"};
inline constexpr LegacyText correction_key_reused{"This key already corrected the fill otherwise."};
inline constexpr LegacyText correction_reason_missing{"A fill is corrected for a reason; name it."};
inline constexpr LegacyText correction_price_zero{"Nothing trades at 0; a bust names no price."};
inline constexpr LegacyText no_order_book{"no book was captured"};
inline constexpr LegacyText one_sided_book{"the book has no two sides"};
inline constexpr LegacyText invalid_mid{"its mid is {}"};
inline constexpr LegacyText mid_unavailable{"no mid to cross at: {}"};
inline constexpr LegacyText exit_below_lot{"what is left closes less than a lot"};
inline constexpr LegacyText rest_above_maximum{"the venue takes no more in one order"};
inline constexpr LegacyText exit_blocked_by_drift{
    "the provider's position differs from the books by {}: what closes more than it holds waits until that drift has an owner"};
inline constexpr LegacyText entry_timed_out{"it was not filled in the time that it had"};
inline constexpr LegacyText venue_not_trading{"the venue takes no orders now: {}"};
inline constexpr LegacyText lot_not_of_venue{"the venue trades in steps of {}, the profile's lot of {} is no multiple of it"};
inline constexpr LegacyText quantity_below_minimum{"the venue takes no order below {}"};
inline constexpr LegacyText notional_below_minimum{"the venue takes no order worth less than {}, and this one is worth {}"};
inline constexpr LegacyText quantity_above_maximum{"the venue takes no more than {} in one order"};
inline constexpr LegacyText fill_unallocated{"filled after its order was forgotten: nobody can be given a part of it"};

}  // namespace tally::legacy

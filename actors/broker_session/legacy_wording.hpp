// Texts that the broker session recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText cancel_without_effect{
    "The venue was told {} times to cancel this order, and it works on. It is told again until the order has ended."};
inline constexpr LegacyText change_unanswered{"the venue has not answered"};
inline constexpr LegacyText order_unacknowledged{"the venue has said nothing of it since it was sent"};
inline constexpr LegacyText order_unanswered{
    "Nobody knows whether the venue has this order: it has not said so, nor answered when it was asked."};
inline constexpr LegacyText approval_missing{"risk has approved no order of this batch, or it was used"};
inline constexpr LegacyText entry_delayed{"it waited for a stopped entity, and would open"};
inline constexpr LegacyText above_approval{"more than risk approved"};
inline constexpr LegacyText change_of_unknown_order{"a change of an order that is not ours"};
inline constexpr LegacyText fee_in_other_asset{"the venue took its fee in {}"};
inline constexpr LegacyText send_of_unknown_order{"the send of an order that is not ours"};
inline constexpr LegacyText reported_as_not_sent{"said not to have left, but it is {}"};
inline constexpr LegacyText unacknowledged_at_restart{"the host began anew while nothing had answered"};
inline constexpr LegacyText illegal_report{"the venue reports '{}' of an order that is {}"};
inline constexpr LegacyText trade_without_id{
    "the trade has no execution id, so a repetition could not be told from a second fill"};
inline constexpr LegacyText trade_side_differs{"the trade is on the other side"};
inline constexpr LegacyText trade_product_differs{"the trade is in another product"};
inline constexpr LegacyText overfill{"filled {} where {} was left"};
inline constexpr LegacyText odd_lot_fill{"filled {}, which is no whole number of lots of {}"};
inline constexpr LegacyText fee_in_kind{"the venue kept {} as its fee"};
inline constexpr LegacyText odd_lots_completed{"with this trade the odd parts before it are whole lots"};
inline constexpr LegacyText execution_changed{
    "the venue now says {} of this execution, and said {} when it was booked: where it corrected the trade, and nobody has said "
    "so here yet, correct the fill"};
inline constexpr LegacyText cumulative_mismatch{"the venue adds up to {}, the executions to {}"};
inline constexpr LegacyText closed_after_last_fill{"its last fill came after its end"};
inline constexpr LegacyText fills_missing{"the venue ended it, and has not told of all its fills"};
inline constexpr LegacyText fills_missing_at_close{"the venue ended it with {} filled, and has told of {}"};
inline constexpr LegacyText orphan_trade{"the venue has a trade of this account that is not ours: {}"};
inline constexpr LegacyText orphan_order{"the venue has an open order of this account that is not ours"};
inline constexpr LegacyText trade_of_unknown_order{"{} by an order that is not ours, or closed too long ago: {}"};
inline constexpr LegacyText report_of_unknown_order{"a report of an order that is not ours, or closed too long ago: {}"};
inline constexpr LegacyText accepted_order_missing{"the venue accepted it and no longer has it"};
inline constexpr LegacyText history_too_short{"the venue's records do not reach back to this order"};
inline constexpr LegacyText doubtful_order_missing{"in doubt, and the venue does not know it"};
inline constexpr LegacyText sent_order_missing{"sent, and the venue does not know it"};

}  // namespace tally::legacy

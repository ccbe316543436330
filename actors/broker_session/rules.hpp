// Why the broker session refused an order, or could not believe a report.
#pragma once

#include "messages/ids.hpp"

namespace tally::broker_session {

namespace rule {
inline const RuleId not_approved("NOT_APPROVED");
inline const RuleId send_refused("SEND_REFUSED");
inline const RuleId venue_rejected("VENUE_REJECTED");
inline const RuleId not_at_venue("NOT_AT_VENUE");
inline const RuleId unknown_order("UNKNOWN_ORDER");
inline const RuleId orphan("ORPHAN");
inline const RuleId orphan_stop("ORPHAN_STOP");
inline const RuleId overfill("OVERFILL");
inline const RuleId not_whole_lots("NOT_WHOLE_LOTS");
inline const RuleId illegal_transition("ILLEGAL_TRANSITION");
inline const RuleId contradicts_order("CONTRADICTS_ORDER");
inline const RuleId execution_changed("EXECUTION_CHANGED");
inline const RuleId quantity_mismatch("QUANTITY_MISMATCH");
inline const RuleId still_in_doubt("STILL_IN_DOUBT");
inline const RuleId order_unanswered("ORDER_UNANSWERED");
inline const RuleId cancel_without_effect("CANCEL_WITHOUT_EFFECT");
inline const RuleId fee_in_kind("FEE_IN_KIND");
inline const RuleId fee_in_other_asset("FEE_IN_OTHER_ASSET");
}  // namespace rule

}  // namespace tally::broker_session

// Why the broker session refused an order, or could not believe a report.
#pragma once

#include "messages/codes.hpp"
#include "messages/ids.hpp"

namespace tally::broker_session {

namespace rule {
inline const RuleId not_approved(Code::NOT_APPROVED);
inline const RuleId send_refused(Code::SEND_REFUSED);
inline const RuleId venue_rejected(Code::VENUE_REJECTED);
inline const RuleId not_at_venue(Code::NOT_AT_VENUE);
inline const RuleId unknown_order(Code::UNKNOWN_ORDER);
inline const RuleId orphan("ORPHAN");
inline const RuleId orphan_stop(Code::ORPHAN_STOP);
inline const RuleId overfill(Code::OVERFILL);
inline const RuleId not_whole_lots(Code::NOT_WHOLE_LOTS);
inline const RuleId illegal_transition(Code::ILLEGAL_TRANSITION);
inline const RuleId contradicts_order(Code::CONTRADICTS_ORDER);
inline const RuleId execution_changed(Code::EXECUTION_CHANGED);
inline const RuleId quantity_mismatch(Code::QUANTITY_MISMATCH);
inline const RuleId still_in_doubt(Code::STILL_IN_DOUBT);
inline const RuleId order_unanswered(Code::ORDER_UNANSWERED);
inline const RuleId cancel_without_effect(Code::CANCEL_WITHOUT_EFFECT);
inline const RuleId fee_in_kind(Code::FEE_IN_KIND);
inline const RuleId fee_in_other_asset(Code::FEE_IN_OTHER_ASSET);
}  // namespace rule

}  // namespace tally::broker_session

// Why a book gave back what it had taken, where the subscription must tell it from what the market did.
#pragma once

#include "messages/codes.hpp"
#include "messages/ids.hpp"

namespace tally::given_back {

// Somebody stopped what it would open. What it closes is still a fact, and asked for again alone.
inline const RuleId openings_stopped{Code::OPENINGS_STOPPED};
// Its order was cancelled for others, who were stopped. Whoever still wants something asks again.
inline const RuleId ask_again{Code::ASK_AGAIN};
// Openings were stopped while it works: what its subscription heard by then opens nothing, either. Nothing of it comes back.
inline const RuleId signals_stopped{Code::SIGNALS_STOPPED};
// A part of a withdrawal's reduction was not traded, for the reason that stands beside. It is still to be sold, and no more.
inline const RuleId order_unfilled{Code::ORDER_UNFILLED};
// It waited for a stopped entity: nobody knows whether the opening is still wanted.
inline const RuleId stale{Code::STALE};
// Risk had no word for it in time, because it was stopped. Nobody knows, either, whether an opening that came after it is wanted.
inline const RuleId not_judged{Code::NOT_JUDGED};
// The venue has it, as its fee. The intent got all that there was to get.
inline const RuleId kept_as_fee{Code::KEPT_AS_FEE};
// The venue takes no order that is so small: of a position it is dust, and stays.
inline const RuleId quantity_below_minimum{Code::QUANTITY_BELOW_MINIMUM};
inline const RuleId notional_below_minimum{Code::NOTIONAL_BELOW_MINIMUM};
inline bool is_dust(const RuleId& why) { return why == quantity_below_minimum || why == notional_below_minimum; }

}  // namespace tally::given_back

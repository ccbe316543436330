// The reason codes with which a netting book returns an unfilled intent (a requested trade) to its subscription. The subscription
// handles these differently from an ordinary rejection or cancellation by the broker.
#pragma once

#include "messages/codes.hpp"
#include "messages/ids.hpp"

namespace tally::given_back {

// Entries were halted. Any exit part of the intent is still needed, and the subscription requests it again on its own.
inline const RuleId openings_stopped{Code::OPENINGS_STOPPED};
// The shared order was cancelled because other subscriptions were halted. The subscription resubmits if it still needs the trade.
inline const RuleId ask_again{Code::ASK_AGAIN};
// Entries were halted while the intent's order is open. Signals that the subscription received up to then must not open a
// position either. This is only a notification, and no quantity is returned.
inline const RuleId signals_stopped{Code::SIGNALS_STOPPED};
// Part of the position reduction for a withdrawal was not traded, for the accompanying reason. Exactly that part remains to be
// sold.
inline const RuleId order_unfilled{Code::ORDER_UNFILLED};
// The intent was delayed by a stopped entity, so its entry may be out of date.
inline const RuleId stale{Code::STALE};
// The risk authority was stopped and did not respond in time. An entry queued behind the intent may be out of date too.
inline const RuleId not_judged{Code::NOT_JUDGED};
// The venue kept the missing quantity as its fee. The intent is filled as far as possible.
inline const RuleId kept_as_fee{Code::KEPT_AS_FEE};
// The order is below the venue's minimum size. A position this small remains as dust.
inline const RuleId quantity_below_minimum{Code::QUANTITY_BELOW_MINIMUM};
inline const RuleId notional_below_minimum{Code::NOTIONAL_BELOW_MINIMUM};
inline bool is_dust(const RuleId& why) { return why == quantity_below_minimum || why == notional_below_minimum; }

}  // namespace tally::given_back

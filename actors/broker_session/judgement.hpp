// What a venue's report means for one order: a legal step of its life, something known, or a mismatch. Says it to the draft.
#pragma once

#include "actors/broker_session/draft.hpp"

namespace tally {

// One report about an order of ours.
void judge(const Order& order, const ExecutionReported& report, Draft& draft);
// A trade of it, and what the venue kept of the product as its fee.
void judge_trade(const Order& order, const ExecutionReported& trade, Quantity kept, Draft& draft);
// The same with a fee in a third asset. Returns whether the fill carries that fee; if not, it still has to become a drift.
bool judge_trade(const Order& order, const TradeReported& report, Draft& draft);

// A trade as the provider has it, and nobody here; nothing where it could not be told from its repetition.
Unbooked unbooked_of(const ExecutionReported& report, Quantity kept = {}, Multiplier multiplier = {});

// A report about an order that is not ours; the next, one line of the venue's own records about such an order.
void judge_stranger(const ExecutionReported& report, Draft& draft, Quantity kept = {});
void judge_orphan(const ExecutionReported& report, Draft& draft);

// The venue's records list an order as open: where it was closed here before they were asked for, that is a mismatch.
void judge_presence(const Order* before, const ExecutionReported& open, std::uint64_t request, Draft& draft);

// The same list, of an order that was to be cancelled before they were asked for: the cancel is said again.
void judge_cancel(const Order* before, const ExecutionReported& open, std::uint64_t request, Draft& draft);

// The venue's complete records, asked for after all that was known of the order, do not list it as open.
void judge_absence(const ClientOrderId& id, const Order& order, const VenueStateReported& report, Draft& draft);

OrderCancelCommanded cancel_command(const ClientOrderId& id, const Order& order, const Moment& moment);
// The alert that is due if the cancel is repeated now.
std::optional<AlertTriggered> cancel_alert(const ClientOrderId& id, const Order& order, const Moment& moment);
// Of the change that it waits for.
OrderChangeCommanded change_command(const ClientOrderId& id, const Order& order, const Moment& moment);
// Whether the venue has not been told of it, and may be.
bool change_is_due(const Order& order);

// Whether a broker process has to learn that an order in doubt is no longer wanted, so that it can end the order.
bool withdraws_doubtful(const Order& order);

}  // namespace tally

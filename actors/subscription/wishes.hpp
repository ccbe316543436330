// What its decisions share: inside the subscription only.
#pragma once

#include "actors/rules/stake_changes.hpp"
#include "actors/subscription/rules.hpp"
#include "actors/subscription/subscription.hpp"

namespace tally::wishes {

using State = Subscription::State;
using Outlet = Out<Subscription::Events>;

inline IntentId intent_id(const Moment& moment, std::uint64_t number) { return {SubscriptionId(moment.self), number}; }

inline bool works(const State& state) { return outstanding(state) != Quantity{}; }

// Whether what works would still open. What is released while an intent works is of its opening leg: closings are never
// denied, and are given back only with all the rest.
inline bool opens(const Subscription::Intent& intent) { return abs(intent.released) < abs(intent.open); }

// Whether a closing order could do anything about `position`: what is below a lot cannot be traded, and stays.
inline bool closable(const State& state, Quantity position) { return position != Quantity{} && abs(position) >= state.lot; }

// Whether its entries wait for the exit, and then for a slot or a conversion.
inline bool stages_entries(const State& state) { return state.slot || (state.auto_convert && state.foreign); }

inline bool converting(const State& state) { return state.conversion && state.conversion->open; }

inline bool is_conversion(const State& state, const IntentId& intent) {
  return state.conversion && state.conversion->number == intent.number;
}

// The signal may have waited for an entity that was resumed since, or it came while the subscription was inactive.
inline bool is_stale(const Subscription::Heard& heard, const Moment& moment) {
  return (heard.at != Time{} && moment.resumed != Time{} && heard.at < moment.resumed) || heard.while_inactive;
}

inline Money in_product_currency(const State& state, Money amount) {
  return state.foreign ? in_foreign_currency(amount, state.foreign->rate) : amount;
}

// Rounds towards zero.
inline Quantity in_whole_lots(const State& state, Quantity quantity) {
  return Quantity::from_units(quantity.units() / state.lot.units() * state.lot.units());
}

// How often the latest signal's entry has waited for this obstacle.
inline std::uint32_t failures_of(const State& state, std::string_view obstacle) {
  const auto found = state.failures.find(RuleId(obstacle));
  return found == state.failures.end() ? 0 : found->second;
}

// ---- folds (evolve.cpp) ----
void see_price(State& state, Price price, std::string source, Time at);
// To be called after the position changed. `side_before` is the sign that held() had.
void note_position(State& state, int side_before, std::optional<Ratio> stop_loss_ratio);
// Sets the target direction to flat on an operator's instruction, and ends any pending entry.
void hold_flat(State& state, const IdempotencyKey& key, Subscription::MissedEntry why);

// ---- trades that a restored journal had lost (lost_trades.cpp) ----
// To be called after the position changed.
void note_lost_trade(State& state, const DriftResolved& trade);
// Whether a signal for the trade may be lost too. LostEntryMatched then decides on the exit.
bool may_lack_signal_of(const State& state, const DriftResolved& trade);

// ---- protective stops (protective_stop.cpp) ----
bool is_stopped_out(const State& state);
// The functions below require `state.stop`.
// Whether the source decided this entry before the last trigger of a stop in its direction.
bool precedes_stop(const State& state, const SignalReceived& signal);
void hold_flat_after_stop(State& state);
void take_stop_level(State& state, const SignalReceived& signal, bool keeps_entry);
// If the signal came without a price, the level follows from the price that sized the entry.
void complete_stop_level(State& state, const IntentCreated& entry);
// A step of follow_up(). Returns whether it emitted anything.
bool advance_stop(const State& state, const Moment& moment, Outlet& out);

// ---- sizing an entry (entry.cpp) ----
// The size of an entry, or why there is none.
struct Sized {
  Quantity quantity;
  RuleId rule;  // empty: it may open
  const char* reason = "";
};
// The refusals that do not depend on the capital.
Sized entry_refusal(const State& state, Price price, bool late, const Moment& moment);
// Whether an entry that leaves this position is a loan for which nobody covers a shortfall.
bool lacks_cover(const State& state, Quantity position, Price price, Money capital);
// Call it before a roll or an expiry replaces the latest signal.
inline void note_rolled_side(State& state) {
  if (!held_flat(state)) state.rolled_short = state.heard ? state.heard->direction.value < 0 : state.position < Quantity{};
}
// Sizes the latest signal's entry. With `will_convert`, the foreign cash that it holds now is no limit.
Sized size_entry(const State& state, Price price, Money capital, bool late, const Moment& moment, bool will_convert = false);
inline bool can_be_sized(const State& state) { return state.price != Price{} && (!state.foreign || state.foreign->rate != Price{}); }
// The size that the open position would get as an entry with this capital at the last price, unsigned.
Quantity size_with_capital(const State& state, Money capital, Ratio stop_ratio);
// Emits `intent` with this entry, and its release if it is refused. `intent.target` is the position without the entry.
void emit_entry(const State& state, IntentCreated intent, const Sized& sized, const Moment& moment, Outlet& out);
// If `entry` has to wait for a quote, emits `intent` without it and returns true.
bool await_quote(const State& state, const IntentCreated& intent, Quantity entry, const Moment& moment, Outlet& out);
// Completes an intent that has an entry.
void set_entry_terms(const State& state, IntentCreated& intent, const Moment& moment);
// As much of an entry as its leverage and margin allow, at the last price and beside the position that it `keeps`.
Quantity affordable_part(const State& state, Quantity entry, Quantity keeps, Money equity);

// ---- the cash cap (cash_cap.cpp) ----
inline constexpr std::uint32_t quote_waits_max = 8;  // about 15 seconds
struct QuoteWait {
  RuleId obstacle;
  Time retry_at;
  Time expires_at;
};
// In these two, `intent` has its price, its capital and its exit, and `entry` is what it would open.
Quantity within_cash(const State& state, const IntentCreated& intent, Quantity entry, bool will_convert = false);
std::optional<QuoteWait> quote_wait(const State& state, const IntentCreated& intent, Quantity entry, const Moment& moment);
bool is_bound_by_cash(const State& state, const IntentCreated& intent);
// The cash that a purchase requires, in the product's currency. It is zero if there is neither a cap nor a minimum commission.
Money cost_with_reserve(const State& state, Quantity entry);

// ---- pending entries (pending_entry.cpp) ----
// An entry may always wait this long for a new quote or a smaller retry, even if its signal has no window.
inline constexpr std::int64_t short_wait_ns = 60 * ns_per_s;
void emit_deferral(const State& state, const RuleId& obstacle, Quantity target, Time retry_at, Time expires_at,
                   const Moment& moment, Outlet& out);
// Sizes the entry again. If a part of it is filled, the position grows to the smaller of `target` and the new size.
// A purchase with new money ignores `target`.
void retry_entry(const State& state, Quantity target, const Moment& moment, Outlet& out);
// Lets the latest signal's entry wait if this refusal is temporary and the signal allows it. Returns whether it waits.
bool defer_entry(const State& state, const RuleId& rule, std::string_view reason, Quantity target, const Moment& moment, Outlet& out,
                 OrderCause cause = {});
// The same for the open intent, whose entry is released in this decision.
void defer_released_entry(const State& state, const RuleId& rule, std::string_view reason, const Moment& moment, Outlet& out,
                          OrderCause cause = {});
void expire_entry(const State& state, const RuleId& obstacle, const Moment& moment, Outlet& out);
// The time at which the book returns an entry that is created now, if it is still waiting for a batch; ns 0: never.
Time expiry_in_book(const State& state, const Moment& moment);
// supersede_intent() for an immediate withdrawal. The book may then cancel an order that also exits, or that others share.
void withdraw_intent(const State& state, const Moment& moment, Outlet& out);
// Requests a retry at once if the pending entry waited for an exit that is over. Returns whether it did.
bool resume_after_exit(const State& state, const Moment& moment, Outlet& out);
// Folds. After end_pending_entry(), an attempt that is under way is not repeated either.
void end_pending_entry(State& state, const RuleId& rule, std::string reason);
void roll_pending_entry(State& state);
void note_released_entry(State& state, const IntentReleased& released);
void convert_waiting_entry(State& state, const PositionsConverted& split);
// A broker cancels open orders for a split, and often reports that first. The split then makes such an entry pending.
bool can_renew_entry(const State& state, Time now);
void renew_entry_after_split(const State& state, const Moment& moment, Outlet& out);

// ---- conversions (conversion.cpp) ----
inline ScopedKey conversion_key(const IdempotencyKey& key) { return {Symbol("convert"), key}; }
// The amount of foreign cash in whole lots of the pair; `rounding` applies to its magnitude. The subscription has a pair.
Quantity conversion_quantity(const State& state, Money amount, Rounding rounding);
// The foreign cash to sell for `short_by`, as a quantity of the pair. One per cent more covers the fee and the spread.
Quantity currency_to_sell(const State& state, Money short_by);
// The conversion that brings a flat subscription's foreign cash to zero; zero if none is due.
Quantity conversion_back(const State& state);
// Sells at least `sale` of the foreign cash, and all of it if the conversion back is due.
void sell_currency(const State& state, Quantity sale, const IdempotencyKey& cause, const Moment& moment, Outlet& out);
// The foreign cash to buy so that the entry borrows none. Shorts and margined products pay no notional.
Quantity currency_to_buy(const State& state, Quantity entry, const Moment& moment);
void convert(const State& state, Quantity quantity, const IdempotencyKey& cause, const Moment& moment, Outlet& out);
void after_conversion(const State& state, const IntentsReturned& returned, Quantity unfilled, const Moment& moment, Outlet& out);

// The next intent, with everything filled in but its legs' sizes and what they were sized with.
IntentCreated next_intent(const State& state, const Moment& moment, IntentReason reason, const IdempotencyKey& cause);

// The unfilled part of an intent that a fact has cancelled, in new shares.
Quantity rest_after_conversion(const State& state);

// Something newer waits for the working intent: the book is to give it back, or to say when it is over. (Of a withdrawal's
// intent it says so unasked.)
void supersede_intent(const State& state, const Moment& moment, Outlet& out);

// Says once a position that the newest price is beyond its stop distance.
void warn_of_crossed_stop(const State& state, const Moment& moment, Outlet& out);

// Acts on the latest signal, which opens. `released` left the cash in this decision; `late` says that the signal itself
// was kept from this subscription, not only its turn.
void open_position(const State& state, Money released, bool late, const Moment& moment, Outlet& out);

// Closes what is held although the latest signal wants it flat.
void close_position(const State& state, IntentReason reason, const Moment& moment, Outlet& out);

// Whether only a closed market has refused the exit so far.
inline bool exit_awaits_open(const State& state) { return state.failures.contains(rules::forced_flat_unfilled); }

// Sets the subscription's own timer for the exit.
void retry_exit_at(const State& state, Time at, const Moment& moment, Outlet& out);

// Lets the product's timer repeat the exit, in one batch with the others that wait.
void defer_exit(const State& state, const RuleId& cause, Time at, const Moment& moment, Outlet& out);
// Repeats an exit that was not filled, if it is still needed.
void retry_exit(const State& state, const Moment& moment, Outlet& out);

// What to do once the latest intent is over, given back for the reason `why`.
void after_intent(const State& state, const RuleId& why, std::string_view text, const Moment& moment, Outlet& out,
                  OrderCause cause = {});

// At a venue without credit, a loan could only come from the other investors. They also bear a loan that nobody covers.
inline Ratio leverage_allowed(const State& state) {
  const bool may_borrow = state.allows_credit && !state.uncovered.leverage;
  return may_borrow ? state.terms.leverage_max : std::min(state.terms.leverage_max, Ratio::whole(1));
}

struct WithdrawalStep {
  bool finished = false;
  Money released;
};
// Releases what is free for the withdrawal; where that is short, reduces the position for it.
WithdrawalStep continue_withdrawal(const State& state, const Moment& moment, Outlet& out);
// Ends it with what is free.
WithdrawalStep finish_withdrawal(const State& state, const Moment& moment, Outlet& out);

inline constexpr std::string_view open_deadline_prefix = "open:";
inline bool withdrawal_awaits_open(const State& state) { return state.withdrawal && state.withdrawal->awaits_open; }
// Whether the free cash covers the rest of the withdrawal.
bool is_withdrawal_covered(const State& state);
// Schedules another attempt if this refusal of a sale or a conversion only means waiting for the open. Returns whether it did.
bool defer_withdrawal(const State& state, const RuleId& why, std::string_view reason, OrderCause cause, const Moment& moment,
                      Outlet& out);
// Takes back the open intent if it is a sale for a withdrawal.
void cancel_reduction(const State& state, const Moment& moment, Outlet& out);
// Makes the next attempt of a withdrawal that waits. An exit that waits for the same open goes first.
void resume_withdrawal(const State& state, const Moment& moment, Outlet& out);

inline constexpr const char* loss_payout_deadline = "loss-limit";

// The market value of the position and the foreign balances below which the loss limit is reached; none if no limit is armed.
std::optional<Money> value_at_loss_limit(const State& state);
// Starts the exit if equity at the last price is below the loss limit, and returns whether it did.
bool enforce_loss_limit(const State& state, const Moment& moment, Outlet& out);
// To be called when that exit may be complete. The deadline then calls release_for_loss_limit().
void schedule_loss_payout(const Moment& moment, Outlet& out);
void release_for_loss_limit(const State& state, const Moment& moment, Outlet& out);

}  // namespace tally::wishes

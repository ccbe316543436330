// Sizes a subscription's entry into a position for its latest signal (`state.heard`), or finds the reason for refusing the entry.
#include <algorithm>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/sizing.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally::wishes {
namespace {

constexpr std::int64_t recent_price_age_ns_max = 120 * ns_per_s;

Sized refused_entry(RuleId rule, const char* reason) { return {{}, rule, reason}; }

Sized uncovered_entry() {
  return refused_entry(rules::shortfall_uncovered,
                       "a short or leveraged entry can cost the other investors money, and no operator has chosen who covers a "
                       "shortfall. Run `tally protection close-out`, `tally protection guarantor INVESTOR` or `tally protection "
                       "share`");
}

// A roll keeps an open position, so it lends nothing new.
bool continues_position(const State& state) { return state.heard->rolls && !is_growing(state); }

Ratio entry_leverage(const State& state) {
  return state.allows_credit ? state.terms.leverage_max : std::min(state.terms.leverage_max, Subscription::cash_entry_share);
}

// The terms with their amounts in the product's currency.
SubscriptionTerms sizing_terms(const State& state, bool will_convert) {
  SubscriptionTerms terms = state.terms;
  terms.leverage_max = entry_leverage(state);
  if (!state.foreign) return terms;
  if (terms.loss_max) terms.loss_max = in_product_currency(state, *terms.loss_max);
  if (terms.notional_max) terms.notional_max = in_product_currency(state, *terms.notional_max);
  if (state.allows_credit || state.margin || will_convert) return terms;
  const Money owned = std::max(state.foreign->cash - state.foreign->payable, Money{});  // the currency cannot be borrowed
  Money spendable = scaled(owned, Subscription::cash_entry_share, Ratio::whole(1), Rounding::down);
  if (is_growing(state)) spendable += std::max(notional(state.price, state.position, state.multiplier), Money{});
  terms.notional_max = std::min(terms.notional_max.value_or(spendable), spendable);
  return terms;
}

// A repeated signal does not change the position's stop ratio while an addition to the position is pending.
Ratio entry_stop_ratio(const State& state) {
  const bool keeps_ratio = is_growing(state) && state.stop_loss_ratio && !unwanted(state);
  return keeps_ratio ? *state.stop_loss_ratio : state.heard->stop_loss_ratio.value_or(Ratio::whole(1));
}

Opening sizing_inputs_of(const State& state, Price price, Money capital, Ratio stop_ratio, bool is_short) {
  Opening sizing{in_product_currency(state, capital), stop_ratio, price, state.lot, state.multiplier};
  if (state.contract) sizing.exposure_price = exposure_price(state.contract, price, is_short);
  if (state.margin) sizing.margin_per_lot = broker_margin(*state.margin, state.lot, price, state.multiplier);
  return sizing;
}

// The size that an earlier attempt has recorded, unsigned. It includes the position, which may have a fraction of a lot. So only
// the addition is rounded, or each retry would lose a lot.
Quantity recorded_size(const State& state, Quantity size) {
  const bool adds = held(state) != Quantity{} && !unwanted(state);
  const Quantity position = adds ? std::min(abs(state.position), size) : Quantity{};
  return position + in_whole_lots(state, size - position);
}

// A stock split converts the quantity of an open order. Until a new price arrives, a pending entry is capped at that quantity.
Quantity capped_after_split(const State& state, Quantity size) {
  const Subscription::Heard& signal = *state.heard;
  if (signal.uncapped_size != Quantity{}) return size;  // the order may have been capped by a quote in new shares
  if (signal.split_size == Quantity{} || state.price_at != signal.price_at) return size;
  return std::min(size, recorded_size(state, signal.split_size));
}

// An entry that waited for a quote keeps its size, just like an order queued at the broker. In an open market, however, a new
// mark replaces one that was already old when the signal arrived, such as yesterday's close after a restart.
bool keeps_waiting_size(const State& state) {
  const Subscription::Heard& signal = *state.heard;
  if (signal.uncapped_size == Quantity{}) return false;
  if (failures_of(state, order_obstacle::market_closed) > 0) return true;
  return state.price_at <= signal.price_at || signal.at - signal.price_at <= recent_price_age_ns_max;
}

// The unsigned size of this attempt.
Quantity attempt_size(const State& state, const Opening& sizing, bool will_convert) {
  const Subscription::Heard& signal = *state.heard;
  const bool keeps_size = keeps_waiting_size(state);
  Quantity size = keeps_size ? recorded_size(state, signal.uncapped_size) : size_of(sizing, sizing_terms(state, will_convert));
  // A retry that is due while the node starts has no quote, and so no cash cap.
  if (keeps_size && !state.quote) size = std::min(size, size_of(sizing, sizing_terms(state, will_convert)));
  return signal.funded_size == Quantity{} ? size : std::min(size, recorded_size(state, signal.funded_size));
}

Sized capped_entry(const State& state, const IntentCreated& intent, const Sized& sized) {
  if (!sized.rule.empty()) return sized;
  const Quantity quantity = within_cash(state, intent, sized.quantity);
  if (quantity != Quantity{}) return {quantity, {}};
  return refused_entry(rules::below_min_lot, "the subscription's cash does not pay for one lot and its fee at the current price");
}

}  // namespace

// The allocation rule holds back a small purchase too, but a withdrawal or a new price can shrink one that has had to wait.
bool waits_for_more_money(const State& state, Price price, Quantity entry) {
  const bool opens_or_adds = held(state) == Quantity{} || (closable(state, held(state)) && !unwanted(state));
  return is_growing(state) && opens_or_adds && state.costs.purchase_min > Money{} &&
         abs(notional(price, entry, state.multiplier)) < in_product_currency(state, state.costs.purchase_min);
}

bool lacks_cover(const State& state, Quantity position, Price price, Money capital) {
  if (!state.uncovered.any() || continues_position(state)) return false;
  if (position < Quantity{} && state.uncovered.shorts) return true;
  if (!state.uncovered.leverage || entry_leverage(state) <= Ratio::whole(1)) return false;
  const Price counted = exposure_price(state.contract, price, position < Quantity{});
  return abs(notional(counted, position, state.multiplier)) > in_product_currency(state, capital);
}

Sized entry_refusal(const State& state, Price price, bool late, const Moment& moment) {
  const Subscription::Heard& signal = *state.heard;
  if (!state.terms.active) return refused_entry(rules::inactive, "the subscription is inactive, so only exits are allowed");
  if (late)
    return refused_entry(rules::stale, "the signal is stale: it was delayed, or it arrived while the subscription was inactive");
  if (state.ended) return refused_entry(rules::product_ended, "the product has expired or was delisted");
  if (signal.direction.value < 0 && !state.allows_short)
    return refused_entry(rules::short_not_allowed, "the venue does not allow short positions");
  // A short is refused before it is sized, so that it takes no slot of its group.
  if (signal.direction.value < 0 && state.uncovered.shorts && !continues_position(state)) return uncovered_entry();
  if (state.terms.stop_required && !signal.stop_loss_ratio)
    return refused_entry(rules::stop_required, "the subscription requires a stop_loss_ratio for every entry");
  if (signal.arrived_expired) return refused_entry(rules::entry_expired, "the signal arrived after its entry had expired");
  if (!state.slot && signal.expires_at && moment.now > *signal.expires_at)  // a group has its own timeout for this wait
    return refused_entry(rules::entry_expired, "the entry expired while it waited for the subscription's previous order");
  if (price == Price{}) return refused_entry(rules::mark_missing, "no mark price was available to size the position");
  if (state.currency_differs)
    return refused_entry(rules::currency_differs,
                         "the subscription was moved to a product in another currency. Add a new subscription for that product");
  if (state.foreign && state.foreign->rate == Price{})
    return refused_entry(rules::rate_missing, "no exchange rate was available to size the position");
  if (state.foreign && state.auto_convert && !state.pair)
    return refused_entry(rules::pair_missing, "the subscription converts its cash, but the profile has no pair for the currency");
  return {};
}

Sized size_entry(const State& state, Price price, Money capital, bool late, const Moment& moment, bool will_convert) {
  if (const Sized refusal = entry_refusal(state, price, late, moment); !refusal.rule.empty()) return refusal;
  if (capital <= Money{}) return refused_entry(rules::vc_exhausted, "no virtual capital is left");
  if (state.investor_insolvent) return refused_entry(rules::vc_exhausted, "the investor's total equity is negative");
  if (is_growing(state))  // new money also pays for its orders
    capital = std::max(capital - (will_convert ? state.costs.per_trade() : state.costs.per_order), Money::from_units(1));
  try {
    const Opening sizing = sizing_inputs_of(state, price, capital, entry_stop_ratio(state), state.heard->direction.value < 0);
    if (sizing.margin_per_lot > sizing.virtual_capital)
      return refused_entry(rules::margin_insufficient, "the subscription's equity does not cover the margin of one lot");
    const Quantity size = capped_after_split(state, attempt_size(state, sizing, will_convert));
    if (size == Quantity{}) return refused_entry(rules::below_min_lot, "the position size is less than one lot");
    const Quantity position = state.heard->direction.value > 0 ? size : -size;
    return lacks_cover(state, position, price, capital) ? uncovered_entry() : Sized{position, {}};
  } catch (const DecimalError&) {
    return refused_entry(rules::size_out_of_range, "the position size exceeds the largest supported quantity");
  }
}

Quantity size_with_capital(const State& state, Money capital, Ratio stop_ratio) {
  if (capital <= Money{}) return {};
  try {
    return size_of(sizing_inputs_of(state, state.price, capital, stop_ratio, state.position < Quantity{}),
                   sizing_terms(state, true));
  } catch (const DecimalError&) {
    return abs(state.position);
  }
}

// Defers the entry if it needs a current quote, and returns whether it did. The exit part of a reversal is still sent at once.
bool await_quote(const State& state, const IntentCreated& intent, Quantity entry, const Moment& moment, Outlet& out) {
  const auto wait = quote_wait(state, intent, entry, moment);
  if (!wait) return false;
  out(IntentCreated(intent));
  out(IntentReleased{intent.intent, state.product, {}, wait->obstacle, std::string(temporary_obstacle(wait->obstacle)->text)});
  emit_deferral(state, wait->obstacle, intent.target + entry, wait->retry_at, wait->expires_at, moment, out);
  return true;
}

void set_entry_terms(const State& state, IntentCreated& intent, const Moment& moment) {
  // An addition to a position uses a market order. A shared resting order would delay any exit of that position.
  if (!state.heard->at_market && !(is_growing(state) && held(state) != Quantity{})) intent.entry = state.entry;
  intent.expires_at = expiry_in_book(state, moment);
  intent.cash_bound = is_bound_by_cash(state, intent);
  if (!is_growing(state) || intent.close != Quantity{}) return;
  intent.signal = state.resize->key;
  intent.by = state.resize->by;
}

void emit_entry(const State& state, IntentCreated intent, const Sized& uncapped, const Moment& moment, Outlet& out) {
  if (await_quote(state, intent, uncapped.quantity, moment, out)) return;
  const IntentId id = intent.intent;
  Sized sized = capped_entry(state, intent, uncapped);
  if (sized.rule.empty() && waits_for_more_money(state, intent.price, sized.quantity))
    sized = refused_entry(rules::below_min_lot, "the purchase is too small for the broker's minimum commission");
  intent.open = sized.quantity;
  intent.target += sized.quantity;
  if (sized.rule.empty()) {
    intent.stop_loss_ratio = entry_stop_ratio(state);
    set_entry_terms(state, intent, moment);
  }
  out(std::move(intent));
  // A refused entry is recorded with its reason. The book ignores an intent of zero.
  if (sized.rule.empty()) return;
  out(IntentReleased{id, state.product, {}, sized.rule, sized.reason});
  if (sized.rule == rules::entry_expired) return expire_entry(state, {}, moment, out);
  defer_entry(state, sized.rule, sized.reason, state.pending ? state.pending->target : Quantity{}, moment, out);
}

// Caps `entry` at the size that `equity` supports under the leverage and margin limits, in addition to `kept_position`.
Quantity affordable_part(const State& state, Quantity entry, Quantity kept_position, Money equity) {
  if (state.price <= Price{} || state.lot <= Quantity{}) return entry;
  if (state.foreign && state.foreign->rate == Price{}) return {};
  const Money capital = in_product_currency(state, std::max(equity, Money{}));
  const Price price = exposure_price(state.contract, state.price, entry < Quantity{});
  const Money budget = scaled(capital, entry_leverage(state), Ratio::whole(1), Rounding::down);
  const Money remaining_budget = std::max(budget - abs(notional(price, kept_position, state.multiplier)), Money{});
  Int128 lots = remaining_budget.units() / notional(price, state.lot, state.multiplier).units();
  const auto margin_of = [&](Quantity position) { return broker_margin(*state.margin, position, state.price, state.multiplier); };
  if (state.margin && margin_of(state.lot) > Money{})
    lots = std::min(lots, std::max(capital - margin_of(kept_position), Money{}).units() / margin_of(state.lot).units());
  const Quantity size_max = Quantity::from_units(lots * state.lot.units());
  return std::clamp(entry, -size_max, size_max);
}

}  // namespace tally::wishes

// Currency conversions of a subscription's cash. Each is an intent (a requested trade) in the currency pair, netted and allocated
// like any other. `state.heard` is the latest signal, and works() is true while the subscription has an open intent in its
// product.
#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/rules/entry_obstacles.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/wishes.hpp"
#include "actors/rules/wording.hpp"

namespace tally {
namespace wishes {
namespace {

// The most foreign cash that a command may buy: the subscription's debt in that currency, plus the value of its free cash.
Money purchase_limit(const State& state) {
  const Money spendable = std::clamp(state.cash, Money{}, free_cash(state));
  return std::max(-state.foreign->cash, Money{}) + in_foreign_currency(spendable, state.foreign->rate);
}

std::optional<CommandDenied> conversion_denial(const State& state, const ConvertCash& command) {
  const auto denied = [&](RuleId rule, std::string reason) { return CommandDenied{command.key, rule, std::move(reason)}; };
  if (!state.foreign) return denied(rules::pair_missing, "the subscription's product is quoted in the account's currency");
  if (!state.pair)
    return denied(rules::pair_missing, "no product converts " + state.currency + ". Add a currency pair for it to the profile");
  if (state.withdrawal) return denied(rules::withdrawal_in_progress, "a withdrawal is releasing this subscription's cash");
  if (converting(state)) return denied(rules::conversion_in_progress, "another conversion is open. Retry when it is filled");
  if (state.foreign->rate == Price{})
    return denied(rules::rate_missing, "no exchange rate is known for " + state.currency + ". Start its price feed first");

  const Money amount = command.amount.value_or(-state.foreign->cash);
  const Money lot = pair_amount(state.pair->lot);
  if (abs(amount) < lot || (command.amount && whole_units(amount, lot).residual != Money{}))
    return denied(rules::below_min_lot,
                  "the amount must be a multiple of " + lot.text() + ' ' + state.currency + ", and not zero");
  const Money convertible_max = amount > Money{} ? purchase_limit(state) : convertible_cash(state, state.price);
  if (abs(amount) <= convertible_max) return std::nullopt;
  return denied(rules::insufficient_free_cash, "the amount exceeds the subscription's free cash. At most " +
                                                   recorded_money_text(whole_units(convertible_max, lot).whole) + ' ' +
                                                   state.currency + " can be " + (amount > Money{} ? "bought" : "sold"));
}

}  // namespace

Quantity conversion_quantity(const State& state, Money amount, Rounding rounding) {
  const Money lot = pair_amount(state.pair->lot);
  const WholeUnits parts = whole_units(abs(amount), lot);
  const Quantity size = pair_quantity(rounding == Rounding::up && parts.residual != Money{} ? parts.whole + lot : parts.whole);
  return amount < Money{} ? -size : size;
}

Quantity currency_to_sell(const State& state, Money short_by) {
  if (!state.pair || !state.foreign || state.foreign->rate == Price{} || short_by <= Money{}) return {};
  short_by += state.costs.per_conversion;
  const Money needed =
      scaled(in_foreign_currency(short_by, state.foreign->rate), Ratio::whole(101), Ratio::whole(100), Rounding::up);
  return std::min(conversion_quantity(state, needed, Rounding::up),
                  conversion_quantity(state, convertible_cash(state, state.price), Rounding::down));
}

Quantity conversion_back(const State& state) {
  if (!state.converts_back || !state.auto_convert || !state.foreign || !state.pair) return {};
  if (closable(state, held(state)) || state.stage != Subscription::Stage::none || state.pending) return {};
  return conversion_quantity(state, state.foreign->payable - state.foreign->cash, Rounding::down);
}

// Any conversion takes the place of the conversion back.
void sell_currency(const State& state, Quantity sale, const IdempotencyKey& cause, const Moment& moment, Outlet& out) {
  convert(state, std::min(-sale, conversion_back(state)), cause, moment, out);
}

Quantity currency_to_buy(const State& state, Quantity entry, const Moment& moment) {
  if (entry <= Quantity{} || state.margin || waits_for_more_money(state, state.price, entry)) return {};
  const IntentCreated intent = next_intent(state, moment, IntentReason::signal, state.heard->key);
  if (quote_wait(state, intent, entry, moment)) return {};
  entry = within_cash(state, intent, entry, true);
  Money cost = std::max(notional(state.price, entry, state.multiplier), Money{});
  if (!state.allows_credit) cost = scaled(cost, Ratio::whole(1), Subscription::cash_entry_share, Rounding::up);
  cost = std::max(cost, cost_with_reserve(state, entry));
  return conversion_quantity(state, std::max(cost - state.foreign->cash + state.foreign->payable, Money{}), Rounding::up);
}

void convert(const State& state, Quantity quantity, const IdempotencyKey& cause, const Moment& moment, Outlet& out) {
  IntentCreated intent = next_intent(state, moment, IntentReason::conversion, cause);
  intent.product = state.pair->product;
  intent.close = quantity;
  intent.target = pair_quantity(state.foreign->cash) + quantity;
  intent.price = state.foreign->rate;
  intent.price_source = "rate";
  intent.price_at = moment.now;
  intent.report_end = true;
  out(std::move(intent));
}

// A failed conversion is retried only as a step of a pending entry, a withdrawal or a resize. Otherwise it raises an alert.
void after_conversion(const State& state, const IntentsReturned& returned, Quantity unfilled, const Moment& moment, Outlet& out) {
  const bool failed = unfilled != Quantity{};
  const bool awaits_approval =
      failed && !state.withdrawal && is_resizing(state) && state.resize->converted && state.resize->obstacle == Code::DRY_RUN;
  bool waits = false;
  if (failed) {
    out(IntentReleased{intent_id(moment, state.conversion->number), returned.batch.product, unfilled, returned.rule,
                       returned.reason});
    const bool for_entry = state.stage == Subscription::Stage::converted && !works(state) && !state.withdrawal;
    if (for_entry && defer_entry(state, returned.rule, returned.reason, {}, moment, out, returned.cause)) return;
    waits = defer_withdrawal(state, returned.rule, returned.reason, returned.cause, moment, out) ||
            (!state.withdrawal && is_resizing(state) && state.resize->converted && temporary_obstacle(state.resize->obstacle));
  }
  if (failed && !waits && !awaits_approval) {
    out(AlertTriggered{rules::conversion_failed, Severity::warning, std::string(moment.self.text()),
                       "a conversion of " + abs(unfilled).text() + ' ' + state.currency + " was not filled: " + returned.reason,
                       moment.now});
  }
  if (works(state) && state.withdrawal) supersede_intent(state, moment, out);  // a signal came in between
  if (works(state)) return;
  if (state.loss_exit) schedule_loss_payout(moment, out);
  if (state.withdrawal && failed && !waits) finish_withdrawal(state, moment, out);
  if (state.withdrawal && !failed) continue_withdrawal(state, moment, out);
  if (failed && state.stage == Subscription::Stage::converted)
    emit_entry(state, next_intent(state, moment, IntentReason::signal, state.heard->key),
               {{},
                awaits_approval ? RuleId(Code::DRY_RUN) : RuleId(rules::conversion_failed),
                "the currency for the entry could not be bought"},
               moment, out);
}

}  // namespace wishes

void Subscription::decide(const State& state, const ConvertCash& command, const Moment& moment, Out<Events>& out) {
  if (state.investor.empty()) return deny(command.key, Code::UNKNOWN_SUBSCRIPTION, "there is no subscription of this name", out);
  if (command.investor != state.investor)
    return deny(command.key, Code::OTHER_INVESTOR, "the subscription belongs to another investor", out);
  const KeyMatch key_match = state.answered.look(wishes::conversion_key(command.key), command.amount.value_or(Money{}));
  if (key_match == KeyMatch::other && command.amount)
    return deny(command.key, Code::KEY_REUSED, "this idempotency key was already used with a different amount", out);
  if (key_match != KeyMatch::no) return;  // a retry changes nothing
  if (auto denial = wishes::conversion_denial(state, command)) return out(std::move(*denial));

  const Money amount = command.amount.value_or(-state.foreign->cash);
  wishes::convert(state, wishes::conversion_quantity(state, amount, Rounding::down), command.key, moment, out);
}

}  // namespace tally

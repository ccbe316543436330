// Applies dividends, splits, deliveries and settlements to a subscription. They change its cash and tax lots without a trade.
//
// `state.heard` is the latest signal, works() is true while an intent (a requested trade) is open, and unwanted() is true if the
// position does not match the latest signal.
#include <utility>

#include "actors/rules/stop_level.hpp"
#include "actors/subscription/completed_lot.hpp"
#include "actors/subscription/lost_trades.hpp"
#include "actors/subscription/wishes.hpp"
#include "market/lots/conversion.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace wishes {
namespace {

bool corrects_trading_pnl(FactKind kind) {
  return is_position_fact(kind) || kind == FactKind::return_of_capital || kind == FactKind::cash_in_lieu;
}

// Marks the product as expired or delisted. An expiry counts as the exit of a contract roll, so the roll's entry signal still
// reopens the position in the next contract.
void end_product(State& state) {
  const bool invested = held(state) != Quantity{} || works(state) || state.stage != Subscription::Stage::none || state.pending;
  roll_pending_entry(state);
  if (state.stop && !state.rolling) state.stop->rolled_from = state.price;
  note_rolled_side(state);
  state.rolling = state.rolling || (invested && !held_flat(state));
  state.ended = true;
  state.stage = Subscription::Stage::none;
}

void convert_prices(State& state, const PositionsConverted& event) {
  const auto convert_price = [&](Price& price, Time at) {
    if (at <= event.effective_at) price = price_after_split(price, event.new_shares, event.old_shares);
  };
  if (event.kind != FactKind::split) {
    if (event.mark != Price{} && state.price_at <= event.effective_at) state.price = event.mark;
    return;
  }
  convert_price(state.price, state.price_at);
  if (state.heard) convert_price(state.heard->price, state.heard->price_at);
}

// Records the split ratio, because the netting book will return the open intent in pre-split shares.
void record_split_ratio(Subscription::Intent& intent, const PositionsConverted& event) {
  const bool split = event.kind == FactKind::split;
  intent.new_shares = std::max<std::int64_t>(intent.new_shares, 1) * (split ? event.new_shares : 1);
  intent.old_shares = std::max<std::int64_t>(intent.old_shares, 1) * (split ? event.old_shares : 1);
}

LotDelivery delivery_of(const PositionsConverted& event, const ConvertedRow& row, const LotConversion& conversion) {
  LotDelivery delivery{event.sequence, row.investor, row.subscription,    row.receiver,   event.into,  {},      row.cash,
                       row.residual,   row.fee,      conversion.realized, event.currency, event.price, event.at};
  delivery.lots = transferred_lots(conversion.delivered, 1);
  return delivery;
}

// The total to which the event's gain is added. A gain from before an imported opening balance is not realized P&L.
Money& pnl_total_for(State& state, const PositionsConverted& event) {
  if (event.kind != FactKind::opening_balance) return state.realized;
  return event.currency.empty() ? state.income : state.foreign_income;
}

// A delivery does not identify its corporate action. Deliveries are reversed newest first, so the last lot checkpoint matches.
constexpr std::string_view delivery_prefix = "delivery:";

ExecutionId delivery_booking(const LotDelivery& delivery) {
  return ExecutionId(std::string(delivery_prefix) + std::to_string(delivery.sequence));
}

// Dust stays dust, unless it has become a whole lot. A waiting entry would mistake that lot for its own, and its fill ends the
// dust. If the split is undone before the lot is sold, the fraction is dust again, and its sale is over.
void convert_position(State& state, const PositionsConverted& event, const ConvertedRow& row) {
  const bool awaits_entry = state.pending || state.stage != Subscription::Stage::none || can_renew_entry(state, event.at);
  const bool breaks_lot = event.ends_dust && event.reversal && closable(state, row.before) && !closable(state, row.after);
  if (state.dust == state.position && state.dust != Quantity{})
    state.dust = split_completes_lot(state, event, row) && !awaits_entry ? Quantity{} : row.after;
  else if (breaks_lot && !works(state) && (unwanted(state) || state.missed))
    state.dust = row.after;
  state.position = row.after;
  if (awaits_lot_sale(state) && !closable(state, held(state))) state.failures.erase(Code::EXIT_UNFILLED);
}

// Undoes a corporate action. A restored position in the direction of the latest signal gets that signal's stop ratio again.
void reverse_conversion(State& state, const PositionsConverted& event, const ConvertedRow& own_row) {
  const int side = sign(held(state));
  if (std::exchange(state.ended, false)) state.rolling = false;
  if (state.price_at <= event.effective_at && event.mark != Price{}) state.price = event.mark;
  LotFill fill = conversion_fill(event, own_row, state.multiplier);
  const auto& kept = state.lot_checkpoints;
  if (fill.quantity != Quantity{} && !kept.empty() && kept.back().booking.text().starts_with(delivery_prefix))
    fill.execution = kept.back().booking;
  pnl_total_for(state, event) += restore_lots(state, state.lots, fill);
  convert_position(state, event, own_row);
  const bool follows_signal = state.heard && sign(held(state)) == state.heard->direction.value;
  note_position(state, side, follows_signal ? state.heard->stop_loss_ratio : std::nullopt);
  state.buffer += add_cash(state, event.currency, own_row.cash, own_row.residual);
  state.fees += own_row.fee;
}

// Closes a position that remains after its exit. This happens if the exit traded in pre-split shares before the split was booked,
// or if a reversed booking restores the position.
void close_leftover_position(const PositionsConverted& event, const State& state, const Moment& moment, Outlet& out) {
  if (works(state) || state.flat_retries > 0 || !unwanted(state) || !closable(state, held(state))) return;
  const std::string cause = event.reversal ? "a reversal" : "a stock split";
  out(AlertTriggered{rules::forced_flat_unfilled, Severity::critical, std::string(moment.self.text()),
                     cause + " has left a position of " + state.position.text() + " after the exit. It is closed now",
                     moment.now});
  defer_exit(state, Code::PRODUCT_CONVERTED, moment.now + Subscription::flat_retry_min_ns, moment, out);
}

// The corporate action may have removed the position that a loss limit was waiting to close.
void resume_loss_limit_payout(const State& state, const Moment& moment, Outlet& out) {
  if (state.loss_exit && !works(state)) schedule_loss_payout(moment, out);
}

}  // namespace
}  // namespace wishes

void Subscription::evolve(State& state, const ProductTermsApplied& terms, Row row) {
  if (terms.product != state.product || terms.rows.at(row.index).investor != state.investor) return;
  state.lot = terms.lot;
  state.currency_differs = !apply_terms(state, state.currency, terms);
  if (state.currency_differs) return;
  state.pair = terms.conversion_pair.empty() ? std::nullopt : std::optional(Pair{terms.conversion_pair, terms.conversion_lot});
}

void Subscription::evolve(State& state, const CashAttributed& event, Row row) {
  const CashRow& own_row = event.rows.at(row.index);
  state.buffer += add_cash_row(state, event, own_row);
  if (!event.currency.empty() && own_row.cash != Money{} && held(state) == Quantity{}) state.converts_back = state.auto_convert;
  const bool changes_cost = event.kind == FactKind::return_of_capital || event.kind == FactKind::cash_in_lieu;
  if (changes_cost && event.product == state.product)
    state.realized += adjust_cost_basis(state.lots, event, own_row, state.multiplier);
  else if (wishes::corrects_trading_pnl(event.kind))
    state.realized += own_row.amount();
  else
    (event.currency.empty() ? state.income : state.foreign_income) += own_row.amount();
}

void Subscription::evolve(State& state, const PositionsConverted& event, Row row) {
  if (event.product != state.product) return;
  const ConvertedRow& own_row = event.rows.at(row.index);
  const int side = sign(held(state));
  if (event.corrected_lot) {  // the part of the lot that was sold changes the realized P&L
    const Money change = row.index == 0 ? event.lots.front().cost + event.lots.back().cost : Money{};  // others have moved lots
    wishes::pnl_total_for(state, event) += change;
    state.realized += convert_lots(state.lots, event, own_row, state.multiplier).realized - change;
    for (LotCheckpoint& kept : state.lot_checkpoints) convert_lots(kept.before, event, own_row, state.multiplier);
    return;
  }
  if (event.ended) wishes::end_product(state);
  if (wishes::works(state)) wishes::record_split_ratio(*state.intent, event);
  wishes::convert_prices(state, event);
  if (state.stop && state.stop->terms) convert_stop_level(*state.stop->terms, event);
  if (state.withdrawal) state.withdrawal->position_before = {};
  if (event.kind == FactKind::split) wishes::convert_waiting_entry(state, event);
  if (event.reversal) return wishes::reverse_conversion(state, event, own_row);
  Lots before = state.lots;
  const LotConversion conversion = convert_lots(state.lots, event, own_row, state.multiplier);
  const Money proceeds = own_row.receiver.empty() ? own_row.cash + own_row.residual + own_row.fee - conversion.realized : Money{};
  keep_lots(state, fact_execution(event.fact), std::move(before), state.lots, proceeds, state.multiplier);
  wishes::convert_position(state, event, own_row);
  if (event.kind == FactKind::cash_in_lieu && wishes::closable(state, own_row.after)) state.dust = {};  // pooled fractions
  // A completed lot that follows the signal needs that signal's stop.
  const bool follows_signal = (event.kind == FactKind::cash_in_lieu || event.ends_dust) && state.terms.active && state.heard &&
                              sign(state.position) == state.heard->direction.value;
  wishes::note_position(state, side, follows_signal ? state.heard->stop_loss_ratio : std::nullopt);
  if (!own_row.receiver.empty()) return state.deliveries.push_back(wishes::delivery_of(event, own_row, conversion));
  state.buffer += add_cash(state, event.currency, own_row.cash, own_row.residual);
  wishes::pnl_total_for(state, event) += conversion.realized;
  state.fees += own_row.fee;
}

void Subscription::evolve(State& state, const PositionsSettled& event, Row row) {
  if (event.product != state.product) return;
  const SettledRow& own_row = event.rows.at(row.index);
  const int side = sign(held(state));
  wishes::end_product(state);
  state.buffer += add_cash(state, event.currency, own_row.cash, own_row.residual);
  state.fees += own_row.fee;
  state.position += own_row.quantity;
  if (own_row.quantity != Quantity{})
    state.realized += apply_fill_with_checkpoint(state, state.lots, settlement_fill(event, own_row));
  wishes::note_position(state, side, std::nullopt);
  wishes::see_price(state, event.price, "settlement", event.effective_at);
  if (state.stop && own_row.quantity != Quantity{}) state.stop->rolled_from = event.price;
}

void Subscription::evolve(State& state, const LotsTransferred& transferred) {
  std::erase_if(state.deliveries, [&](const LotDelivery& delivery) { return delivery.sequence == transferred.sequence; });
}

void Subscription::evolve(State& state, const LotsReceived& received) {
  const LotDelivery& delivery = received.delivery;
  const Lots lots = lots_of(delivery.lots, state.multiplier);
  Lots before = state.lots;
  const Money realized = delivery.realized + receive_lots(state.lots, lots, state.multiplier);
  state.realized += realized;
  keep_lots(state, wishes::delivery_booking(delivery), std::move(before), state.lots,
            delivery.cash + delivery.residual + delivery.fee - realized, state.multiplier);
  state.position += position_of(lots);
  state.buffer += add_cash(state, delivery.currency, delivery.cash, delivery.residual);
  state.fees += delivery.fee;
  if (delivery.price != Price{}) wishes::see_price(state, delivery.price, "delivery", delivery.at);
  if (!state.slot) return;
  const IdempotencyKey key("delivery-" + std::to_string(delivery.sequence));
  state.heard = Heard{key, Direction{}, std::nullopt, state.price, state.price_source, state.price_at, {}};
}

// A leftover of an exit is recognized by its lots, so they stay until it is closed.
void Subscription::decide(const State& state, const LotsReplayed& replayed, const Moment& moment, Out<Events>& out) {
  const bool is_current = replayed.product == state.product &&
                          replayed.replaced_cost == cost_basis(state.lots, state.multiplier) &&
                          position_of(lots_of(replayed.lots, state.multiplier)) == state.position;
  if (!is_current || wishes::holds_leftover(state)) return;
  out(LotsRestated{replayed.subscription, state.investor, state.product, state.currency, replayed.lots, moment.now});
}

void Subscription::evolve(State& state, const LotsRestated& restated) {
  state.realized += replace_lots(state.lots, restated.lots, state.multiplier);
}

// A group sells the shares that a merger delivers, so that their value returns to its pool. An open exit takes them too.
void Subscription::decide(const State& state, const LotsReceived&, const Moment& moment, Out<Events>& out) {
  const bool is_exiting = wishes::works(state) && held_flat(state);
  if (is_exiting && wishes::closable(state, state.position + outstanding(state)))
    return wishes::supersede_intent(state, moment, out);
  if (state.slot && !wishes::works(state) && wishes::closable(state, held(state)))
    wishes::close_position(state, IntentReason::forced_flat, moment, out);
}

void Subscription::decide(const State& state, const PositionsConverted& event, const Moment& moment, Out<Events>& out) {
  const bool may_leave_position = event.reversal ? event.kind != FactKind::split : event.kind == FactKind::split;
  if (event.product == state.product) {
    if (!wishes::watch_completed_lot(state, event, moment, out) && may_leave_position)
      wishes::close_leftover_position(event, state, moment, out);
    if (event.kind == FactKind::split) wishes::renew_entry_after_split(state, moment, out);
  }
  for (const LotDelivery& delivery : state.deliveries) out(LotsTransferred{delivery.subscription, delivery.sequence, delivery});
  wishes::resume_loss_limit_payout(state, moment, out);
}

void Subscription::decide(const State& state, const PositionsSettled&, const Moment& moment, Out<Events>& out) {
  wishes::resume_loss_limit_payout(state, moment, out);
}

}  // namespace tally

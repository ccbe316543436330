// How a subscription records what happened. Nothing here judges.
#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/lot_terms.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/rules/old_journals.hpp"
#include "actors/subscription/lost_trades.hpp"
#include "actors/subscription/completed_lot.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/subscription/subscription.hpp"

#include "actors/rules/given_back.hpp"
#include "market/lots/correction.hpp"
#include "actors/subscription/rules.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/assert.hpp"
#include "messages/codes.hpp"

namespace tally {
namespace wishes {

void see_price(State& state, Price price, std::string source, Time at) {
  if (price == Price{} && at == Time{}) return;
  state.price = price;
  state.price_source = std::move(source);
  state.price_at = at;
}

// A position begins when it leaves zero or changes side: then the stop ratio of what opened it is frozen.
void note_position(State& state, int side_before, std::optional<Ratio> stop_loss_ratio) {
  if (state.resize) note_trade_in_resize(state, side_before);
  const int side = sign(held(state));
  if (side == side_before) return;
  state.stop_loss_ratio = side == 0 ? std::nullopt : stop_loss_ratio;
  state.stop_alerted = false;
  state.size_before_exit = {};
  if (side == 0) state.converts_back = state.auto_convert;
  if (side_before != 0 && awaits_lot_sale(state)) state.failures.erase(Code::EXIT_UNFILLED);
  if (side != 0 && state.heard && !unwanted(state)) state.stage = Subscription::Stage::none;
}

void hold_flat(State& state, const IdempotencyKey& key, Subscription::MissedEntry why) {
  if (state.resize && is_purchase(state.resize->kind)) state.resize.reset();
  end_pending_entry(state, why.rule, {});
  state.missed = std::move(why);
  state.entry_size = {};
  state.entry_accepted = false;
  state.heard = Subscription::Heard{key, Direction{}, std::nullopt, state.price, state.price_source, state.price_at, {}, true};
  state.flat_retries = 0;
  state.rolling = false;
  state.stage = Subscription::Stage::none;
  if (outstanding(state) != Quantity{}) state.intent->newer_signal = true;
}

}  // namespace wishes

namespace {

using State = Subscription::State;
using wishes::hold_flat;
using wishes::see_price;

LotFill drift_fill(const DriftResolved& drift) {
  const ExecutionId execution("drift:" + std::to_string(drift.reverses != 0 ? drift.reverses : drift.drift));
  return {drift.quantity, drift.price, multiplier_of(drift), execution, drift.trade_time()};
}

void take_back_drift(State& state, const DriftResolved& drift) {
  const int before = sign(held(state));
  state.position += drift.quantity;
  state.realized += restore_lots(state, state.lots, drift_fill(drift));
  if (abs(state.position) >= state.entry_size) state.entry_size = {};
  const bool follows_signal = state.heard && sign(held(state)) == state.heard->direction.value;
  wishes::note_position(state, before, follows_signal ? state.heard->stop_loss_ratio : std::nullopt);
}

// The rest of an exit that the source has taken back counts as a partial entry.
void want_exited_part(State& state) {
  if (state.size_before_exit != Quantity{} && !unwanted(state)) state.entry_size = state.size_before_exit;
}

void trade(State& state, const LotFill& fill, std::optional<Ratio> stop_loss_ratio) {
  const int before = sign(held(state));
  const bool superseded = state.intent && state.intent->newer_signal && state.intent->reason != IntentReason::withdrawal &&
                          !wishes::is_rebalance(*state.intent);
  const bool exits = sign(fill.quantity) == -before && (unwanted(state) || (superseded && wishes::works(state)));
  state.size_before_exit = exits ? std::max(state.size_before_exit, abs(state.position)) : Quantity{};
  state.position += fill.quantity;
  state.realized += take(state.lots, fill);
  state.multiplier = fill.multiplier;
  state.flat_retries = 0;
  state.exit_delayed = false;
  state.rejection.clear();
  if (const int wanted = state.heard ? state.heard->direction.value : 0;
      sign(fill.quantity) != wanted || (sign(state.position) == wanted && abs(state.position) >= state.entry_size))
    state.entry_size = {};
  wishes::note_position(state, before, stop_loss_ratio);
  want_exited_part(state);
  if (state.pending && held(state) != Quantity{} && !unwanted(state) && abs(state.position) >= abs(state.pending->target))
    state.pending.reset();  // a late fill completed it
}

void settle_conversion(State& state, const SplitRow& row) {
  state.buffer += add_cash(state, {}, row.cash, row.residual);
  state.conversion_fees += row.fee;
  add_pair_quantity(state, row.quantity);
}

// Whether a signal needs a new entry, given the position that the open intent would leave.
bool needs_entry(const State& state, Direction direction) {
  if (direction.value == 0) return false;
  if (outstanding(state) == Quantity{}) return sign(held(state)) != direction.value;
  if (state.intent->cancelling && held(state) == Quantity{}) return true;
  return sign(state.position + outstanding(state)) != direction.value;
}

// The time until which the signal's entry may be pending.
std::optional<Time> entry_expiry(const State& state, const SignalReceived& signal) {
  if (signal.direction.value == 0) return std::nullopt;
  if (signal.roll && state.rolled_expiry) return state.rolled_expiry;
  const bool is_paused = state.pending && state.pending->obstacle == Code::DAILY_LOSS_PAUSE;
  const bool is_purchase = wishes::is_growing(state) && state.heard && state.heard->expires_at;
  if ((is_paused || is_purchase) && signal.direction == state.heard->direction) return state.heard->expires_at;
  if (state.slot) return (signal.window ? signal.window->from : signal.received_at) + GroupTiming{}.exit_wait_ms * ns_per_ms;
  return signal.window ? std::optional(signal.window->until) : std::nullopt;
}

// Its cause tells the four kinds apart: a withdrawal, an entry, the end of a position (no key) and a command.
void begin_conversion(State& state, const IntentCreated& created) {
  state.conversion = Subscription::Conversion{created.intent.number};
  state.converts_back = false;
  if (state.withdrawal && created.signal == state.withdrawal->key) {
    ++state.withdrawal->conversions;
  } else if (state.stage == Subscription::Stage::due && created.signal == state.heard->key) {
    state.stage = Subscription::Stage::converted;
    state.converts_back = true;  // in case the entry fails
  } else if (!created.signal.empty() && !(is_resizing(state) && created.signal == state.resize->key)) {
    state.answered.remember(wishes::conversion_key(created.signal), created.price_at, pair_amount(created.close));
  }
}

void leave_contract(State& state) {
  if (state.pending) wishes::end_pending_entry(state, Code::CONTRACT_LEFT, "it was moved to another product");
  forget_terms(state);
  state.ended = false;
  state.currency_differs = !state.currency.empty();  // until the terms of the new one arrive
}

bool is_whole_lots(const State& state, Quantity quantity) {
  return state.lot <= Quantity{} || quantity.units() % state.lot.units() == 0;
}

void settle(State& state, const SplitRow& row, const std::string& currency, const LotFill& fill) {
  const bool latest = state.intent && row.intent.number == state.intent->number;
  // A fill that comes after the rest was given back trades some of that after all.
  if (latest && outstanding(state) == Quantity{}) state.intent->released -= fill.quantity;
  if (latest) state.intent->filled += fill.quantity;
  state.buffer += add_cash(state, currency, row.cash, row.residual);
  state.fees += row.fee;
  if (fill.quantity == Quantity{}) return;
  wishes::note_exit_in_restore(state, row.intent, fill);
  trade(state, fill, latest ? state.intent->stop_loss_ratio : std::nullopt);
}

void end_entry_for_withdrawal(State& state) {
  wishes::end_pending_entry(state, rules::withdrawal, rules::withdrawal_text);
  if (held(state) != Quantity{}) state.missed = Subscription::MissedEntry{rules::withdrawal, rules::withdrawal_text};
}

// The book puts its own codes before the broker's text.
std::string broker_rejection(const IntentReleased& released) {
  constexpr std::string_view code = "VENUE_REJECTED: ";
  const std::size_t at = released.reason.find(code);
  return at == std::string::npos ? std::string() : released.reason.substr(at + code.size());
}

}  // namespace

void Subscription::evolve(State& state, const SubscriptionUpdated& updated) {
  if (!state.investor.empty() && updated.investor != state.investor) return;
  if (!state.investor.empty() && updated.product != state.product) leave_contract(state);
  if (updated.group && !state.slot) state.slot = Slot{*updated.group};
  if (!updated.terms.active) wishes::end_pending_entry(state, rules::inactive, "a deactivation cancelled the entry");
  state.auto_convert = updated.auto_convert;
  state.investor = updated.investor;
  state.source = updated.source;
  state.product = updated.product;
  state.terms = updated.terms;
  if (state.heard) state.heard->uncapped_size = {};
  state.entry = updated.entry;
  state.loss_limit = updated.loss_limit;
  state.version = updated.version;
  if (!is_plan_step(updated.key)) state.taken.add(fingerprint_of(ScopedKey{{}, updated.key}), 0);
}

void Subscription::evolve(State& state, const CapitalAllotted& allotted) {
  state.cash += allotted.amount;
  if (!state.slot && !is_plan_step(allotted.key)) state.taken.add(fingerprint_of(ScopedKey{{}, allotted.key}), 0);
}

void Subscription::evolve(State& state, const BufferAdjusted& adjusted, Row row) {
  if (adjusted.investor != state.investor) return;
  state.buffer += adjusted.shares.at(row.index).amount;
  TALLY_ASSERT(state.buffer >= Money{});
}

void Subscription::evolve(State& state, const SignalReceived& signal) {
  if (signal.product != state.product || signal.source != state.source) return;
  wishes::see_signal_price(state, signal);
  if (state.loss_exit) return;  // no signal interrupts the exit
  const bool exits = signal.direction.value == 0;
  if (signal.roll && !exits && !state.rolling) return;  // the roll has nothing to move
  if (state.stop && wishes::precedes_stop(state, signal)) return wishes::hold_flat_after_stop(state);
  // The entry of another direction uses all the capital anyway.
  if (state.resize && state.heard && signal.direction != state.heard->direction && (wishes::is_growing(state) || !is_resizing(state)))
    state.resize.reset();
  const bool invested = held(state) != Quantity{} || outstanding(state) != Quantity{} || state.stage != Stage::none || state.pending;
  const std::optional<Time> expires_at = entry_expiry(state, signal);
  if (signal.roll && exits) wishes::note_rolled_side(state);
  state.rolling = signal.roll && exits && ((!held_flat(state) && invested) || (state.ended && state.rolling));
  state.stage = wishes::stages_entries(state) && needs_entry(state, signal.direction) ? Stage::due : Stage::none;
  if (state.rolling) wishes::roll_pending_entry(state);
  else state.rolled_expiry.reset();
  if (state.pending && (!expires_at || signal.direction != state.heard->direction || state.stage != Stage::none))
    state.pending.reset();
  const bool keeps_entry = state.heard && !exits && !needs_entry(state, signal.direction) && signal.direction == state.heard->direction;
  if (state.stop) wishes::take_stop_level(state, signal, keeps_entry);
  if (!keeps_entry) {
    state.entry_size = {};
    state.entry_accepted = false;
  }
  if (!is_incomplete_entry(state)) state.rejection.clear();
  if (!signal.roll && !is_incomplete_entry(state)) state.missed.reset();
  if (state.quoted_at < signal.received_at) state.quote.reset();
  state.failures.clear();
  state.heard = Heard{signal.key,         signal.direction, signal.stop_loss_ratio, signal.mark,
                      signal.mark_source, signal.mark_at,   signal.received_at};
  if (!keeps_entry) want_exited_part(state);
  state.heard->while_inactive = !state.terms.active;
  state.heard->expires_at = expires_at;
  state.heard->has_window = signal.window.has_value();
  state.heard->rolls = signal.roll && signal.direction.value == (state.rolled_short ? -1 : 1);
  state.heard->arrived_expired = expires_at && signal.received_at > *expires_at;
  state.flat_retries = 0;
  if (outstanding(state) != Quantity{}) state.intent->newer_signal = true;
}

void Subscription::evolve(State& state, const FlattenPositions& command) {
  if (!state.investor.empty()) hold_flat(state, command.key, {Code::FLATTENED, "an operator flattened it"});
}

void Subscription::evolve(State& state, const VenuePermissionsApplied& venue) {
  state.allows_short = venue.allows_short;
  state.allows_credit = venue.allows_credit;
  state.uncovered = venue.uncovered;
}

void Subscription::evolve(State& state, const ShortfallUpdated& updated) { state.investor_insolvent = updated.amount > Money{}; }

void Subscription::evolve(State& state, const FillSplit& split, Row row) {
  const SplitRow& mine = split.rows.at(row.index);
  if (!split.base_currency.empty()) return settle_conversion(state, mine);
  if (!is_whole_lots(state, mine.quantity)) state.pays_in_kind = true;
  if (state.quote) {
    state.traded_notional += abs(notional(split.price, mine.quantity, multiplier_of(split)));
    state.traded_fees += mine.fee;
  }
  settle(state, mine, split.currency, {mine.quantity, split.price, multiplier_of(split), split.execution, split.at});
  see_price(state, split.price, "fill", split.at);
  // As after a split, the book returns an exit that no longer fits the position.
  if (split.batch.kind == BatchKind::stop && wishes::works(state) && state.intent->new_shares == 0)
    state.intent->new_shares = state.intent->old_shares = 1;
}

void Subscription::evolve(State& state, const InternalNettingSettled& cross, Row row) {
  const SplitRow& mine = cross.rows.at(row.index);
  if (!cross.base_currency.empty()) return settle_conversion(state, mine);
  if (cross.batch.kind == BatchKind::move) return settle(state, mine, cross.currency, {});  // LotsMoved has the lots
  settle(state, mine, cross.currency, {mine.quantity, cross.mid, multiplier_of(cross), cross.execution, cross.mid_at});
  see_price(state, cross.mid, cross.mid_source, cross.mid_at);
}

void Subscription::evolve(State& state, const WithdrawalRequested& request, Row row) {
  if (request.investor != state.investor) return;
  TALLY_ASSERT(!state.withdrawal);
  const WithdrawalRow& mine = request.rows.at(row.index);
  state.withdrawal = Withdrawal{request.key, mine.amount, {}, request.minimum_unit, 0};
  state.withdrawal->fees_before = state.fees;
  const Money purchase_min = state.costs.purchase_min;  // of a deposit whose purchase is still waiting
  state.costs = fixed_costs_of(request.costs, state.product);
  state.costs.purchase_min = purchase_min;
  state.entry_size = {};
  see_price(state, mine.mark, "withdrawal", request.at);
  if (row.index < request.rates.size()) see_rate(state, request.rates[row.index]);
  if (row.index < request.lots.size()) {
    const LotTerms& terms = request.lots[row.index];
    if (state.lot == Quantity{}) state.lot = terms.lot;  // it has had no signal
    state.withdrawal->position_before = state.position;
    state.withdrawal->lots_min = terms.lots_min;
    state.withdrawal->cost_rate = terms.cost_rate;
    state.withdrawal->keeps_entry = equity(state, state.price) - mine.amount >= small_balance_limit(request.minimum_unit);
  }
  if (!state.withdrawal->keeps_entry) end_entry_for_withdrawal(state);
}

// An operator's price need not be in whole minimum units: what is below them stays in this subscription's own cash.
void Subscription::evolve(State& state, const DriftResolved& drift) {
  if (drift.resolution != DriftResolution::assigned) return;
  if (drift.kind == DriftKind::cash) {  // what trading cost, or brought
    add_cash(state, drift.cash_currency, drift.amount);
    (state.foreign && drift.cash_currency.empty() ? state.conversion_fees : state.fees) -= drift.amount;
  }
  if (drift.kind != DriftKind::position) return;
  add_cash(state, drift.cash_currency, -notional(drift.price, drift.quantity, multiplier_of(drift)));
  if (!drift.base_currency.empty()) return add_pair_quantity(state, drift.quantity);
  if (drift.reverses != 0) return take_back_drift(state, drift);
  // A lost trade from before the signal has closed nothing of its entry.
  const bool is_older = drift.is_lost_trade() && state.heard && drift.traded_at < state.heard->at &&
                        (held(state) == Quantity{} || unwanted(state));
  if (state.heard && sign(drift.quantity) == -state.heard->direction.value && !is_older) {  // a person or the broker closed it
    wishes::end_pending_entry(state, rules::drift_assigned, {});
    state.missed = MissedEntry{rules::drift_assigned, "an operator assigned a drift to it"};
  }
  const LotFill fill = drift_fill(drift);
  Lots before = state.lots;
  const Quantity wanted = std::max(state.entry_size, abs(state.position));
  const bool followed_source = held(state) != Quantity{} && state.heard && !unwanted(state) && !state.withdrawal;
  trade(state, fill, std::nullopt);
  if (followed_source && sign(held(state)) == -sign(drift.quantity)) {  // the rest counts as a partial entry
    state.entry_size = wanted;
    state.entry_accepted = false;
  }
  const Money proceeds = cost_basis(before, fill.multiplier) - cost_basis(state.lots, fill.multiplier);
  keep_lots(state, fill.execution, std::move(before), state.lots, proceeds, fill.multiplier);
  if (drift.is_lost_trade()) return wishes::note_lost_trade(state, drift);
  see_price(state, drift.price, "drift", drift.at);
}

void Subscription::evolve(State& state, const FillCorrected& corrected, Row row) {
  const CorrectedRow& mine = corrected.rows.at(row.index);
  add_cash(state, corrected.currency, mine.cash);
  if (!corrected.base_currency.empty()) {
    state.conversion_fees += mine.fee;
    return add_pair_quantity(state, corrected.change_of(mine.quantity));
  }
  state.fees += mine.fee;
  // A price in a contract that it has left. The book denies a bust of such a fill.
  if (dates_fill_corrections(corrected.rules) && corrected.product != state.product) {
    state.realized += mine.cash + mine.fee;
    return;
  }
  for (const LotFill& fill : trades_of(corrected, mine.quantity)) trade(state, fill, state.stop_loss_ratio);
}

void Subscription::evolve(State& state, const PriceReached& reached) {
  if (reached.product != state.product) return;
  see_price(state, reached.price, reached.source, reached.at);
  if (!state.currency_differs) see_rate(state, rate_or_zero(reached.rate));
}

// What comes back of an intent is its decision's; here is what the book says besides.
void Subscription::evolve(State& state, const IntentsReturned& returned, Row row) {
  if (returned.rule == Code::RESTORE_INCOMPLETE) return wishes::expect_exit_in_restore(state);
  const IntentId& id = returned.rows.at(row.index).intent;
  const bool stopped = returned.rule == given_back::signals_stopped;
  if (state.resize && returned.rows[row.index].unfilled != Quantity{})
    wishes::note_unfilled_in_resize(state, id, returned.rule, returned.reason, returned.cause);
  if (stopped || returned.rule == given_back::not_judged) state.stage = Stage::none;
  if (wishes::is_conversion(state, id) && !stopped) state.conversion->open = false;
  if (!state.intent || id.number != state.intent->number) return;
  if (returned.cause == OrderCause::patience_over && !state.intent->newer_signal) state.heard->at_market = true;
  if (stopped && !held_flat(state)) state.intent->newer_signal = false;
  if (returned.rule == given_back::order_unfilled && state.withdrawal && state.withdrawal->rounds > 0) --state.withdrawal->rounds;
  if (!state.withdrawal || state.lot == Quantity{}) return;
  // A falling price raises the minimum. If only the broker has seen that price, its rejection has no known cause.
  std::int64_t& lots_min = state.withdrawal->lots_min;
  const auto refused = static_cast<std::int64_t>(abs(returned.rows[row.index].unfilled).units() / state.lot.units());
  const bool may_be_too_small =
      returned.cause == OrderCause::other && lots_min > 1 && refused <= lots_min + lots_min / 4 && state.flat_retries < 2;
  if (given_back::is_dust(returned.rule) || may_be_too_small) lots_min = std::max(lots_min, refused + (refused + 3) / 4);
}

void Subscription::evolve(State& state, const IntentCreated& created) {
  state.intents = created.intent.number;
  if (wishes::awaits_lot_sale(state)) state.failures.erase(Code::EXIT_UNFILLED);
  if (state.resize) wishes::note_in_resize(state, created);
  if (created.reason == IntentReason::conversion) return begin_conversion(state, created);
  if (created.reason == IntentReason::signal && created.close == Quantity{}) {  // the entry of a staged signal
    state.stage = Stage::none;
    if (state.slot) state.slot->granted = false;
  }
  if (created.open != Quantity{}) {
    if (state.stop) wishes::complete_stop_level(state, created);
    state.pending.reset();
    if (state.heard && state.heard->funded_size == Quantity{}) state.entry_size = abs(created.target);
  }
  state.intent = Intent{};
  state.intent->number = created.intent.number;
  state.intent->reason = created.reason;
  state.intent->close = created.close;
  state.intent->open = created.open;
  state.intent->stop_loss_ratio = created.stop_loss_ratio;
  if (!state.withdrawal || created.reason != IntentReason::withdrawal) return;
  ++state.withdrawal->rounds;
  // The rest of an entry would only buy back what this sale sells.
  if (!unwanted(state) && std::exchange(state.withdrawal->keeps_entry, false)) end_entry_for_withdrawal(state);
}

void Subscription::evolve(State& state, const IntentReleased& released) {
  if (state.resize) wishes::note_unfilled_in_resize(state, released.intent, released.rule, released.reason, {});
  if (wishes::is_conversion(state, released.intent)) return;
  const bool unsized = released.quantity == Quantity{};
  if (unsized) state.pending.reset();
  const bool got_all = released.rule == given_back::kept_as_fee || (unsized && released.rule == rules::below_min_lot);
  if (got_all && state.heard && state.heard->funded_size == Quantity{}) state.entry_size = {};
  state.rejection = broker_rejection(released);
  const bool is_entry = wishes::opens(*state.intent) && state.heard && sign(state.intent->open) == state.heard->direction.value;
  // A temporary obstacle does not explain why a cancelled entry stays missed.
  const bool was_cancelled = is_entry && state.missed && state.missed->intent == 0 && state.heard->has_window &&
                             !state.heard->expires_at && temporary_obstacle(released.rule, released.reason);
  if (is_entry && state.intent->withdrawn) state.missed = MissedEntry{rules::withdrawal, rules::withdrawal_text};
  else if (unsized || (is_entry && !was_cancelled))
    state.missed = MissedEntry{released.rule, unsized ? released.reason : "", released.intent.number};
  if (is_entry) wishes::note_released_entry(state, released);
  state.intent->released += released.quantity;
  if (state.stage != Stage::none && !needs_entry(state, state.heard->direction)) state.stage = Stage::none;
  if (!given_back::is_dust(released.rule) || state.intent->close == Quantity{}) return;
  state.dust = state.position;
  state.stop_loss_ratio.reset();
}

void Subscription::evolve(State& state, const IntentCancelRequested& request) {
  state.intent->resized = request.withdrawal_at && state.withdrawal && state.withdrawal->keeps_entry && !state.intent->cancelling;
  state.intent->cancelling = true;
  state.intent->withdrawn = request.withdrawal_at.has_value();
}

void Subscription::evolve(State& state, const CapitalReleased& released) {
  state.cash -= released.amount;
  if (released.investor != state.investor) return;
  if (state.heard) state.heard->uncapped_size = {};
  if (!state.withdrawal || state.withdrawal->key != released.key) {
    if (!state.slot && !is_plan_step(released.key)) state.answered.remember({{}, released.key}, released.at, released.amount);
    return;
  }
  state.withdrawal->released += released.amount;
  if (!released.last) return;
  state.withdrawal.reset();
  state.failures.erase(rules::reduction_unfilled);
}

void Subscription::evolve(State& state, const AlertTriggered& alert) {
  if (alert.rule == rules::stop_loss_crossed) state.stop_alerted = true;
  if (alert.rule == rules::reduction_unfilled) ++state.failures[alert.rule];
  if (alert.rule != rules::forced_flat_unfilled) return;
  state.failures.erase(alert.rule);
  state.exit_delayed = false;
}

void Subscription::evolve(State& state, const DeadlineSet& set) {
  if (set.name == wishes::completed_lot_deadline) {
    state.failures[Code::EXIT_UNFILLED] = 1;  // see awaits_lot_sale()
    if (!state.withdrawal) state.flat_retries = 0;  // an earlier exit's retries would suppress the alert if this sale fails
  }
  if (set.name == wishes::loss_payout_deadline || set.name.starts_with(wishes::completed_lot_deadline)) return;
  if (!set.name.starts_with(wishes::open_deadline_prefix)) return void(++state.flat_retries);
  TALLY_ASSERT(wishes::withdrawal_awaits_open(state));
  ++state.withdrawal->waits;
  const bool was_conversion = state.conversion && state.conversion->number == state.intents;
  if (was_conversion && state.withdrawal->conversions > 0) --state.withdrawal->conversions;
}

void Subscription::evolve(State& state, const PayoutHeld&) { state.withdrawal->awaits_open = true; }

void Subscription::evolve(State& state, const WithdrawalCancelled& cancelled) {
  if (cancelled.investor != state.investor || !state.withdrawal || state.withdrawal->key != cancelled.withdrawal) return;
  state.withdrawal.reset();
  state.failures.erase(rules::reduction_unfilled);
}

void Subscription::evolve(State& state, const LossLimitReached& reached) {
  state.terms.active = false;
  state.loss_limit.reset();
  state.loss_exit = LossExit{reached.key, reached.limit.minimum_unit};
  hold_flat(state, reached.key, {rules::loss_limit_reached, "its loss limit was reached"});
}

void Subscription::evolve(State& state, const LossLimitClosed&) { state.loss_exit.reset(); }

void Subscription::evolve(State& state, const InvestorClosingStarted& closing) {
  if (closing.investor != state.investor) return;
  state.loss_exit = LossExit{closing.key, closing.minimum_unit, true};
  hold_flat(state, closing.key, {Code::INVESTOR_CLOSED, "its investor was closed"});
}

void Subscription::evolve(State& state, const MarginUpdated& margin) {
  if (state.loss_exit) return;
  state.terms.active = false;
  state.loss_exit = LossExit{margin.key, {}, true, margin.by};
  hold_flat(state, margin.key, {Code::CLOSED_OUT, "it was closed out by the instruction of " + std::string(margin.by.text())});
}

void Subscription::evolve(State& state, const SubscriptionExited& exited) {
  if (exited.investor == state.investor) state.loss_exit.reset();
}

void Subscription::evolve(State& state, const ConvertCash& command) { see_rate(state, rate_or_zero(command.rate)); }

void Subscription::evolve(State& state, const SlotUpdated& updated) {
  state.slot->status = updated.status;
  state.slot->number = updated.number;
  state.slot->granted = false;
}

void Subscription::evolve(State& state, const SlotAssigned& assigned) {
  if (!state.slot || assigned.investor != state.investor) return;
  state.slot->minimum_unit = assigned.minimum_unit;
  if (assigned.number != state.slot->number || !assigned.granted) return;
  state.slot->status = SlotStatus::held;
  state.slot->granted = true;
  if (assigned.mark != Price{}) see_price(state, assigned.mark, "group", assigned.at);
  see_rate(state, assigned.rate);
}

}  // namespace tally

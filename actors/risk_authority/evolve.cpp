// What the risk authority records of what happened. Nothing here judges.
#include <algorithm>
#include <utility>

#include "actors/rules/epoch.hpp"
#include "actors/rules/old_journals.hpp"
#include "market/boundary/possible.hpp"
#include "actors/risk_authority/arming.hpp"
#include "actors/risk_authority/balances.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/equity_checkpoints.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/pending_entries.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/trading_day.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "messages/codes.hpp"

namespace tally {

namespace {

using risk_balances::add_cash;
using risk_balances::add_pair_cash;
using risk_balances::add_to;
using risk_balances::set_rate;

void see(RiskState& state, Time at) {
  state.seen_at = std::max(state.seen_at, at);
}

void raise_peak(RiskState& state) { state.peak = std::max(state.peak, equity_without_unconfirmed_gains(state)); }

// Between two marks, or at another price than the mark, there may seem to be a gain that never was: while something is held the
// highest equity rises when all marks of a moment are known.
void raise_peak_if_flat(RiskState& state) {
  if (!defers_equity_peak(state.rules) || state.totals.open == 0) raise_peak(state);
}

// Prices that are at most so much younger are those of the day's beginning.
constexpr std::int64_t day_begin_within_ns = 60 * ns_per_s;

// At the day's beginning itself, with the marks of then: what prices did before is yesterday's. Where nobody looked in time, what is
// known from before has to do.
void begin_day(RiskState& state, Time at) {
  if (state.marked_at - at > day_begin_within_ns) return open_day(state, at);
  // A loss at the day's last prices must halt first. The next mark or batch then opens the day at the same equity.
  const bool halted = state.pause || state.halts.contains(Code::DAILY_LOSS_EXCEEDED);
  if (checks_loss_at_day_end(state.rules) && state.day == utc_day_number(at) - 1 && !halted && daily_loss_exceeded(state)) return;
  start_trading_day(state, std::max(state.day, utc_day_number(at)));
  raise_peak(state);
}

// Money that investors bring or take is no gain and no loss: the highest equity scales with it, so that the
// drawdown, a share, stays what it was.
void move_cash(RiskState& state, Money amount) {
  const Money before = equity_before_jumps(state);
  state.cash += amount;
  state.day_start += amount;
  state.peak = peak_after_flow(state.peak, before, amount);
  raise_peak(state);
}

// Withdrawn money takes its share of today's loss with it.
void withdraw_loss(RiskState& state, Money amount) {
  const Money before = equity(state), loss = daily_loss(state) - state.withdrawn_loss;
  if (!state.equity_limits.daily_loss_fraction_max || loss <= Money{} || before <= Money{}) return;
  state.withdrawn_loss += scaled(loss, std::min(amount, before), before);
}

void trade(RiskState& state, ProductId id, Quantity quantity, Price price, Money fee) {
  const ProductRisk& product = change_product(state, id, [&](ProductRisk& traded) {
    traded.position += quantity;
    if (traded.mark == Price{}) traded.mark = price;
  });
  add_cash(state, product.currency, -notional(price, quantity, product.multiplier) - fee);
  add_pair_cash(state, product, quantity, price);
  drop_jump_if_flat(state, id);
  raise_peak_if_flat(state);
}

void mark(ProductRisk& product, Price price, Time at, std::uint16_t rules) {
  const bool is_first = product.mark_at == Time{} && trades_before_1970(rules);
  if ((price == Price{} && at == Time{}) || (at < product.mark_at && !is_first)) return;
  product.mark = price;
  product.mark_at = at;
}

// After a gap, the last close would show a new position with a gain or a loss that it never had. A backtest has the bar's close by
// then. The mark becomes just young enough that the old one cannot replace it again.
void mark_at_entry_fill(RiskState& state, const OrderFilled& fill) {
  const ProductId id = fill.batch.product;
  const ProductRisk& product = state.products[id];
  const bool enters = sign(product.position + fill.change()) == sign(fill.change());
  if (!enters || product.is_pair() || product.mark_at == Time{} || fill.at <= product.mark_at || fill.last_price == Price{}) return;
  const Time midnight{utc_day_number(std::min(fill.at, state.seen_at)) * ns_per_day};  // the order may have rested over a close
  const Time at = std::max(product.mark_at, midnight) + 1;
  check_new_mark(state, id, fill.last_price, at);
  change_product(state, id, [&](ProductRisk& entered) { mark(entered, fill.last_price, at, state.rules); });
}

// Drift given to a subscription belongs to the source it trades for, which its next row tells.
void place_assigned(ProductRisk& product, const std::vector<BatchRow>& rows) {
  const auto assigned = std::exchange(product.assigned, {});
  for (const auto& [subscription, quantity] : assigned) {
    const auto row = std::ranges::lower_bound(rows, subscription, {}, [](const BatchRow& r) { return r.intent.subscription; });
    if (row != rows.end() && row->intent.subscription == subscription) add_to(product.sources, row->source, quantity);
    else product.assigned.emplace(subscription, quantity);
  }
}

void reduce(Quantity& reserved, Quantity by) { reserved = std::max(Quantity{}, reserved - by); }

// No source can get more on a side than is left of it.
void bound_sources(Reservation& reservation) {
  const Quantity buy = reservation.buy + std::max(reservation.undivided, Quantity{});
  const Quantity sell = reservation.sell + std::max(-reservation.undivided, Quantity{});
  for (SourceApproval& approved : reservation.sources) {
    approved.buy = std::min(approved.buy, buy);
    approved.sell = std::min(approved.sell, sell);
  }
  std::erase_if(reservation.sources,
                [](const SourceApproval& approved) { return approved.buy == Quantity{} && approved.sell == Quantity{}; });
}

// Changes the reservation of a batch, where there is one, and drops it when nothing is left of it.
template <class Change>
void change_reservation(ProductRisk& product, const BatchId& batch, Change&& change) {
  const auto place = std::ranges::find(product.reservations, batch, &Reservation::batch);
  if (place == product.reservations.end()) return;
  change(*place);
  if (place->over()) product.reservations.erase(place);
  else bound_sources(*place);
}
template <class Change>
void change_reservation(RiskState& state, const BatchId& batch, Change&& change) {
  change_product(state, batch.product, [&](ProductRisk& product) { change_reservation(product, batch, change); });
}

// What the sources got is theirs now. Of a source on both sides of the batch only the difference is known to be done with.
void take_over(Reservation& reservation, const std::vector<SourceQuantity>& sources) {
  for (const SourceQuantity& got : sources) {
    const auto place = std::ranges::lower_bound(reservation.sources, got.source, {}, &SourceApproval::source);
    if (place == reservation.sources.end() || place->source != got.source) continue;
    reduce(got.quantity > Quantity{} ? place->buy : place->sell, abs(got.quantity));
  }
}

// Divides what a batch traded over its sources; `change` does the rest to its reservation.
template <class Change>
void attribute(RiskState& state, const BatchId& batch, const std::vector<SourceQuantity>& sources, Change&& change) {
  change_product(state, batch.product, [&](ProductRisk& product) {
    for (const SourceQuantity& part : sources) add_to(product.sources, part.source, part.quantity);
    change_reservation(product, batch, [&](Reservation& reservation) {
      take_over(reservation, sources);
      change(reservation);
    });
  });
  if (state.prices.has_stops) drop_jump_if_flat(state, batch.product);
}

void release(RiskState& state, const BatchId& batch) {
  change_reservation(state, batch, [](Reservation& reservation) { reservation.buy = reservation.sell = {}; });
}

// A book executes one shared batch at a time: with the next one, an older approval without an order is over, and so is one
// whose fills it will not divide any more.
void drop_older(ProductRisk& product, const BatchId& batch) {
  if (batch.kind != BatchKind::shared) return;
  std::erase_if(product.reservations, [&](const Reservation& reservation) {
    return reservation.batch.kind == BatchKind::shared && reservation.batch.number < batch.number &&
           (!reservation.commanded || reservation.done());
  });
}

// Whether this is the batch's first verdict.
bool record_verdict(ProductRisk& product, const BatchId& batch) {
  std::uint64_t& last = batch.kind == BatchKind::shared ? product.judged_shared : product.judged_withdrawal;
  return std::exchange(last, std::max(last, batch.number)) < batch.number;
}

// A time that had not come was believed once: what is of then would be the newest for ever.
void forget_future(RiskState& state, const ShardStarted& started) {
  const Time now = started.at;
  const bool set_back = started.set_back_ns > 0;
  const auto believe = [&](Time& at) {
    at = started.corrected(at);
    if (boundary::is_future(at, now)) at = now;
  };
  if (!set_back && !boundary::is_future(state.seen_at, now)) return;
  for (Time* const at : {&state.seen_at, &state.marked_at, &state.reject_alert_at}) believe(*at);
  if (set_back) {
    state.sweep_at = started.corrected(state.sweep_at);
    if (state.day_at > now + ns_per_day) state.day_at = {};
    reopen_trading_day(state, utc_day_number(now));
  } else {
    for (Time* const deadline : {&state.sweep_at, &state.day_at})
      if (*deadline != Time{}) *deadline = boundary::woken_instead(now);
  }
  for (Time& at : state.rejections) believe(at);
  for (auto& [name, currency] : state.currencies) believe(currency.rate_at);
  for (auto& [id, jump] : state.jumps)
    for (Time* const at : {&jump.from_at, &jump.at, &jump.check_at}) believe(*at);
  state.day = std::min(state.day, utc_day_number(now));
  for (auto& [id, product] : state.products) {
    believe(product.mark_at);
    for (Reservation& reservation : product.reservations) believe(reservation.expires_at);
  }
}

// OrderRejected carries no time; it is no older than the newest moment known when it comes.
void count_rejection(RiskState& state) {
  state.rejections.push_back(state.seen_at);
  const auto kept = static_cast<std::size_t>(state.limits.reject_alert_count);
  if (state.rejections.size() > kept) state.rejections.erase(state.rejections.begin(), state.rejections.end() - kept);
}

// Apart from the keys of limits and resumes, which may be the same.
std::uint64_t flatten_fingerprint(const FlattenPositions& command) {
  return fingerprint_of("flatten " + text_of(command.scope) + ' ' + std::string(command.key.text()));
}

}  // namespace

bool was_recorded(const RiskState& state, const FlattenPositions& command) {
  return state.keys.find(flatten_fingerprint(command)).has_value();
}

// ---- inputs ----
void RiskAuthority::evolve(State& state, const ProductDefined& defined) {
  change_product(state, defined.product, [&](ProductRisk& product) {
    product.multiplier = multiplier_of(defined);
    product.currency = defined.currency;
    product.rate = defined.currency.empty() ? Price{} : state.currencies[defined.currency].rate;
    product.base_currency = defined.base_currency;
    product.contract = defined.contract;
  });
}

void RiskAuthority::evolve(State& state, const InstrumentReported& bounds) {
  change_product(state, bounds.product, [&](ProductRisk& product) {
    product.least = std::max(bounds.lot, bounds.quantity_min);
    product.least_worth = bounds.notional_min;
  });
}

void RiskAuthority::evolve(State& state, const MarketHoursReported& hours) {
  state.products[hours.product].closure = hours.closure;
}

void RiskAuthority::evolve(State& state, const MarkCaptured& captured) {
  // a close at midnight belongs to the day that it ends
  open_day(state, checks_loss_at_day_end(state.rules) ? captured.at + -1 : captured.at);
  state.marked_at = std::max(state.marked_at, captured.at);
  check_new_mark(state, captured.product, captured.price, captured.at);
  const ProductRisk& product =
      change_product(state, captured.product,
                     [&](ProductRisk& marked) { mark(marked, captured.price, captured.at, state.rules); });
  take_late_close(state, captured.product, captured.price, captured.at);
  if (captured.rate && !product.currency.empty()) set_rate(state, product.currency, captured.rate->price, captured.rate->at);
  if (product.is_pair()) set_rate(state, product.base_currency, captured.price, captured.at);
  raise_peak_if_flat(state);
}

void RiskAuthority::evolve(State& state, const ClosingMarksRecorded& closing) {
  if (!state.previous_day) state.previous_day.emplace();
  for (const ClosingMark& close : closing.marks) {
    const auto held = state.previous_day->positions.find(close.product);
    if (held == state.previous_day->positions.end() || close.at <= held->second.mark_at) continue;
    const auto split = std::ranges::find(state.splits, close.product, &RecentSplit::product);
    const bool in_old_shares = split != state.splits.end() && close.at <= split->effective_at;
    const Price price = in_old_shares ? price_after_split(close.price, split->new_shares, split->old_shares) : close.price;
    evolve(state, MarkCaptured{close.product, price, {}, close.at, {}});
  }
}

void RiskAuthority::evolve(State& state, const NettingBatchFormed& batch) {
  see(state, batch.formed_at);
  open_day(state, batch.formed_at);
  check_new_mark(state, batch.batch.product, batch.mark, batch.mark_at);
  change_product(state, batch.batch.product, [&](ProductRisk& product) {
    product.multiplier = multiplier_of(batch);
    mark(product, batch.mark, batch.mark_at, state.rules);
    if (!product.assigned.empty()) place_assigned(product, batch.rows);
    drop_older(product, batch.batch);
  });
  take_late_close(state, batch.batch.product, batch.mark, batch.mark_at);
  raise_peak(state);
}

void RiskAuthority::evolve(State& state, const FillSplit& split) {
  attribute(state, split.batch, split.sources, [&](Reservation& reservation) { reservation.undivided -= split.quantity; });
  raise_peak_if_flat(state);
}

void RiskAuthority::evolve(State& state, const InternalNettingSettled& settled) {
  if (settled.batch.kind == BatchKind::move) {  // a drift that was assigned to the giver may be among the lots
    std::vector<BatchRow> rows;
    for (const SplitRow& row : settled.rows)
      rows.push_back({row.intent, row.investor, state.subscribers.at(row.intent.subscription).source, {}, {}});
    change_product(state, settled.batch.product, [&](ProductRisk& product) { place_assigned(product, rows); });
  }
  attribute(state, settled.batch, settled.sources, [&](Reservation& reservation) {
    reduce(reservation.buy, settled.crossed);
    reduce(reservation.sell, settled.crossed);
  });
}

// The other reasons are rows of fills and crosses, which move the account's cash themselves.
void RiskAuthority::evolve(State& state, const InvestorLedgerUpdated& updated) {
  const bool flows = updated.reason == LedgerReason::deposit || updated.reason == LedgerReason::withdrawal;
  if (!flows) return;
  const auto booked_at = static_cast<std::uint64_t>(updated.reverses.value_or(updated.at).ns);
  const EquityCheckpoint before = equity_checkpoint(state, EquityCause::flow, booked_at, updated.amount);
  if (updated.amount < Money{} && !updated.reverses) withdraw_loss(state, -updated.amount);
  move_cash(state, updated.amount);
  (updated.reverses ? restore_checkpoint : keep_checkpoint)(state, before);
  state.idle += updated.amount;
}

void RiskAuthority::evolve(State& state, const CapitalAllotted& allotted) { state.idle -= allotted.amount; }
void RiskAuthority::evolve(State& state, const CapitalReleased& released) { state.idle += released.amount; }

void RiskAuthority::evolve(State& state, const OrderCommanded& order) {
  see(state, order.commanded_at);
  if (order.batch.kind == BatchKind::stop) return;  // it only reduces, and may rest for months
  const bool buys = order.side == Side::buy;
  const Quantity buy = buys ? order.quantity : Quantity{};
  const Quantity sell = buys ? Quantity{} : order.quantity;
  change_product(state, order.batch.product, [&](ProductRisk& product) {
    auto place = std::ranges::find(product.reservations, order.batch, &Reservation::batch);
    if (place == product.reservations.end())
      place = product.reservations.insert(place, Reservation{order.batch, {}, {}});
    place->buy = buy;
    place->sell = sell;
    place->commanded = true;
    bound_sources(*place);
  });
}

void RiskAuthority::evolve(State& state, const OrderFilled& fill) {
  const bool buys = fill.side == Side::buy;
  if (state.prices.live) mark_at_entry_fill(state, fill);
  trade(state, fill.batch.product, fill.change(), fill.last_price, fill.fee);
  check_mark_against_fill(state, fill.batch.product, fill.last_price);
  change_reservation(state, fill.batch, [&](Reservation& reservation) {
    reduce(buys ? reservation.buy : reservation.sell, fill.last_quantity);
    reservation.undivided += fill.change();
  });
}

void RiskAuthority::evolve(State& state, const OrderRejected& rejected) {
  release(state, rejected.batch);
  if (rejected.batch.kind == BatchKind::stop) return;  // it has its own alert
  if (!is_retried(state, rejected.batch.product, rejected.rule, rejected.reason, rejected.cause)) count_rejection(state);
}

void RiskAuthority::evolve(State& state, const OrderCanceled& canceled) { release(state, canceled.batch); }

// Before an order exists what a book gives back is no longer reserved; afterwards the order's own end says so.
void RiskAuthority::evolve(State& state, const IntentsReturned& returned) {
  change_reservation(state, returned.batch, [&](Reservation& reservation) {
    if (reservation.commanded) return;
    for (const ReturnedRow& row : returned.rows)
      reduce(row.unfilled > Quantity{} ? reservation.buy : reservation.sell, abs(row.unfilled));
  });
}

void RiskAuthority::evolve(State& state, const DriftDetected& drift) {
  if (drift.kind == DriftKind::position) state.products[drift.product].drift = drift.difference;
}

void RiskAuthority::evolve(State& state, const DriftResolved& resolved) {
  if (resolved.kind == DriftKind::position) state.products[resolved.product].drift = {};
  if (resolved.resolution != DriftResolution::assigned) return;
  const bool reverses = resolved.reverses != 0;
  const EquityCheckpoint before = equity_checkpoint(state, EquityCause::drift, reverses ? resolved.reverses : resolved.drift);
  if (resolved.kind == DriftKind::cash) {
    add_cash(state, resolved.cash_currency, resolved.amount);
    if (!resolved.subscription) state.idle += resolved.amount;
    raise_peak_if_flat(state);
  } else {
    trade(state, resolved.product, resolved.quantity, resolved.price, Money{});
    const SubscriptionId taker = resolved.subscription.value_or(SubscriptionId{});
    change_product(state, resolved.product, [&](ProductRisk& product) { add_to(product.assigned, taker, resolved.quantity); });
  }
  (reverses ? restore_checkpoint : keep_checkpoint)(state, before);
}

void RiskAuthority::evolve(State& state, const FillCorrected& corrected) {
  add_cash(state, corrected.currency, corrected.cash);
  add_pair_cash(state, state.products[corrected.product], corrected.change_of(corrected.quantity), corrected.was);
  change_product(state, corrected.product, [&](ProductRisk& product) {
    product.position += corrected.change_of(corrected.quantity);
    for (const SourceQuantity& part : corrected.sources) add_to(product.sources, part.source, corrected.change_of(part.quantity));
  });
  drop_jump_if_flat(state, corrected.product);
  raise_peak_if_flat(state);
}

void RiskAuthority::evolve(State& state, const PriceReached&) { raise_peak(state); }   // after the marks that came with it

void RiskAuthority::evolve(State& state, const ShardStarted& started) {
  if (started.at < Time{} && trades_before_1970(started.rules)) {
    state.seen_at = state.marked_at = started.at;
    state.day = utc_day_number(started.at) - 1;
  }
  forget_future(state, started);
  state.prices.clock.checking = false;
  see(state, started.at);
  disarm_at_start(state, started);
  state.rules = started.rules;
  state.prices.live = started.live_clock;
  if (!started.live_clock) state.jumps.clear();
}

void RiskAuthority::evolve(State& state, const ClockChecked& checked) {
  state.prices.clock.checking = checked.verdict == ClockVerdict::checking;
  if (is_verified(checked.verdict)) verify_trading_day(state, utc_day_number(checked.at));
}

void RiskAuthority::evolve(State& state, const SubscriptionUpdated& updated) {
  state.subscribers.try_emplace(updated.subscription, Subscriber{updated.investor, updated.source, updated.product});
}

void RiskAuthority::evolve(State& state, const StrategySwitched& switched) {
  state.back_on = {};
  if (!switched.running) state.switched_off.insert(switched.strategy);
  else if (state.switched_off.erase(switched.strategy) > 0) state.back_on = switched.strategy;
}

void RiskAuthority::evolve(State& state, const FlattenPositions& command) {
  state.flatten_is_retry = was_recorded(state, command);
  if (remembers_flatten_keys(state.rules) && !command.key.empty() && !state.flatten_is_retry)
    state.keys.add(flatten_fingerprint(command), 0);
}

void RiskAuthority::evolve(State& state, const ReconciliationCompleted& completed) {
  arm_if_reconciled(state, completed);
  rule_out_splits(state, completed);
}

void RiskAuthority::evolve(State& state, const DeadlineReached& reached) {
  see(state, reached.at);
  if (reached.name == deadlines::day_begin) {
    if (state.prices.live && reached.at < state.day_at) return;  // it was set while the clock was behind
    begin_day(state, reached.at);
    state.day_at = {};
  } else if (reached.at == state.sweep_at && product_of_price_check(reached.name).empty()) {
    state.sweep_at = {};
  }
}

// ---- own events ----
void RiskAuthority::evolve(State& state, const RiskApproved& approved) {
  change_product(state, approved.batch.product, [&](ProductRisk& product) {
    record_verdict(product, approved.batch);
    const bool opens = approved.expires_at != Time{};
    if (approved.buy == Quantity{} && approved.sell == Quantity{}) return;
    product.reservations.push_back({approved.batch, approved.buy, approved.sell, opens, false, approved.expires_at, {},
                                    !approved.sources.empty(), approved.sources});
  });
}

void RiskAuthority::evolve(State& state, const RiskRejected& rejected) {
  const bool first = record_verdict(state.products[rejected.batch.product], rejected.batch);  // a batch counts once
  if (first && !is_retried(state, rejected.batch.product, rejected.rule)) count_rejection(state);
}

void RiskAuthority::evolve(State& state, const ReservationReleased& released) { release(state, released.batch); }

namespace {

void remember(RiskState& state, const IdempotencyKey& key) {
  if (remembers_risk_keys(state.rules) && !key.empty()) state.keys.add(fingerprint_of(key.text()), 0);
}

}  // namespace

void RiskAuthority::evolve(State& state, const LimitsChanged& changed) {
  state.limits = changed.limits;
  state.equity_limits = changed.equity_limits;
  state.limits_version = changed.version;
  state.limits_key = changed.key;
  remember(state, changed.key);
  state.picker_key = changed.picker_key;
  state.budgets_on = changed.budgets_on;
  state.budgets.clear();
  for (const SourceBudget& budget : changed.budgets) state.budgets.emplace(budget.source, budget.weight);
  recount_sources(state);
}

void RiskAuthority::evolve(State& state, const TradingHalted& halted) {
  ++state.halt_count;
  if (halted.until) return start_pause(state, halted);
  const Halt halt{halted.key, halted.by, halted.reason};
  if (halted.scope.kind == ScopeKind::account)
    state.halts[halted.rule] = halt;
  else
    state.scoped_halts[halted.scope] = halt;
  if (state.previous_day && halted.rule == Code::DAILY_LOSS_EXCEEDED) state.previous_day->loss_max.reset();
  state.rearm_pending = false;
}

void RiskAuthority::evolve(State& state, const RearmRequested& requested) {
  state.rearm_count = requested.request;
  state.rearm_pending = true;
  state.rearm_key = requested.key;
  remember(state, requested.key);
  state.rearm_scope = requested.scope;
  state.rearm_resets_peak = requested.reset_peak;
}

void RiskAuthority::evolve(State& state, const TradingRearmed& rearmed) {
  if (rearmed.scope.kind == ScopeKind::account) {
    state.halts.clear();
    if (!daily_loss_exceeded(state)) state.pause.reset();
  } else {
    state.scoped_halts.erase(rearmed.scope);
  }
  if (rearmed.peak) {
    state.peak = *rearmed.peak;
    state.checkpoints.clear();  // a reversal must not bring the old peak back
  }
  state.rearm_resets_peak = false;
  state.rearm_pending = false;
  state.rearm_key = rearmed.key;
  remember(state, rearmed.key);
}

void RiskAuthority::evolve(State& state, const AlertTriggered& alert) {
  if (alert.rule == Code::REJECT_RATE) state.reject_alert_at = alert.at;
  if (alert.rule != Code::PRICE_UNCONFIRMED) return;
  if (const auto jump = state.jumps.find(ProductId(alert.subject)); jump != state.jumps.end()) jump->second.reported_at = alert.at;
}

void RiskAuthority::evolve(State&, const CommandDenied&) {}

void RiskAuthority::evolve(State& state, const DeadlineSet& set) {
  const ProductId checked = product_of_price_check(set.name);
  if (checked.empty()) (set.name == deadlines::day_begin ? state.day_at : state.sweep_at) = set.at;
  else if (const auto jump = state.jumps.find(checked); jump != state.jumps.end()) jump->second.check_at = set.at;
}

void RiskAuthority::evolve(State& state, const LimitViolated& violated) { state.violated[violated.rule] = state.day; }

}  // namespace tally

// What a netting book decides: how batches form, and what each input does to them.
#include "actors/netting_book/netting_book.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/netting_book/conversion.hpp"
#include "actors/netting_book/crossing.hpp"
#include "actors/netting_book/departure.hpp"
#include "actors/netting_book/entry.hpp"
#include "actors/netting_book/execution.hpp"
#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/settlement.hpp"
#include "actors/netting_book/stalled_orders.hpp"
#include "actors/netting_book/stop_orders.hpp"
#include "actors/rules/resolved_order.hpp"
#include "messages/assert.hpp"
#include "messages/formats.hpp"

namespace tally {

using namespace netting;

namespace {

using State = NettingBook::State;
using Lane = NettingBook::Lane;

namespace rule {
const RuleId order_canceled(Code::ORDER_CANCELED);
const RuleId order_expired(Code::ORDER_EXPIRED);
const RuleId late_fill(Code::LATE_FILL);
const RuleId entry_expired(Code::ENTRY_EXPIRED);
const RuleId set_aside(Code::SET_ASIDE);
const RuleId contract_left(Code::CONTRACT_LEFT);
const RuleId product_converted(Code::PRODUCT_CONVERTED);
const RuleId product_ended(Code::PRODUCT_ENDED);
const RuleId venue_rejected(Code::VENUE_REJECTED);  // of an OrderRejected: the venue's word
}  // namespace rule

const Lane& lane_of(const State& state, BatchKind kind) { return kind == BatchKind::shared ? state.shared : state.withdrawals; }

BatchId no_batch(const Moment& moment, BatchKind kind) { return {ProductId(moment.self), kind, 0}; }

// Whether the fill is one of the batch's order.
bool fits(const Batch& batch, const OrderFilled& fill) {
  return !batch.shares.empty() && fill.side == batch.side && fill.last_quantity > Quantity{} &&
         fill.last_quantity <= quantity_of(batch.leaves(), batch.lot) &&
         quantity_of(whole_lots(fill.last_quantity, batch.lot), batch.lot) == fill.last_quantity;
}

bool waited(const Moment& moment) { return moment.since < moment.now; }

// Whether risk judged the batch at another moment than it was formed: an entity had stopped.
bool judged_late(const Batch& batch, const Moment& moment) {
  return waited(moment) || (moment.resumed != Time{} && batch.formed_at < moment.resumed);
}

// Whether risk was stopped since the batch was formed, and still is as far as anybody here knows.
bool unjudged(const Batch& batch, const Moment& moment) {
  return batch.phase == BatchPhase::judging && !batch.judged && !waited(moment) &&
         moment.now - batch.formed_at > NettingBook::judging_ns_max;
}

FillCorrected unallocated(const State& state, const OrderFilled& fill, std::uint64_t number, const Moment& moment) {
  return with_currencies(state, nobodys(fill, state.multiplier, number, moment.now));
}

// What an operator set aside was folded and never decided: nobody else would end what waits for it.
void end_what_was_set_aside(const State& state, const Moment& moment, Returns& back, Output& out) {
  const char* const why = "an operator quarantined an input that the batch was waiting for";
  std::uint64_t corrections = state.correction_count;
  for (const OrderFilled& fill : state.undivided) out(unallocated(state, fill, ++corrections, moment));
  for (const Batch& batch : state.open) {
    const bool judging = batch.phase == BatchPhase::judging;
    const auto filled = [&](const OrderFilled& fill) { return fill.batch == batch.id && fill.leaves_quantity == Quantity{}; };
    const bool over = batch.over || std::ranges::any_of(state.undivided, filled);
    if (judging ? batch.judged : batch.phase == BatchPhase::ordered && over)
      back(batch.id, rule::set_aside, why, rows_at_end(batch, false));
    else if (unjudged(batch, moment))
      back(batch.id, given_back::not_judged, "the risk check did not complete in time", rows_at_end(batch, false));
  }
}

// ---- forming ----

// What of it opens, of those whom `which` names.
std::vector<ReturnedRow> waiting_openings(const Lane& lane, const auto& which) {
  std::vector<ReturnedRow> openings;
  for (const Member& member : lane.waiting)
    if (member.wish.open != Quantity{} && which(member)) openings.push_back({member.wish.intent, member.wish.open});
  std::ranges::sort(openings, {}, &ReturnedRow::intent);
  return openings;
}

void give_back_stale(const State& state, const Moment& moment, Returns& back) {
  back(no_batch(moment, BatchKind::shared), given_back::stale, "the intent was delayed by a stopped entity",
       waiting_openings(state.shared, [](const Member&) { return true; }));
}

bool has_expired(const Member& member, const Moment& moment) { return member.expires_at != Time{} && member.expires_at <= moment.now; }

void give_back_expired(const State& state, const Moment& moment, Returns& back) {
  auto expired = waiting_openings(state.shared, [&](const Member& member) { return has_expired(member, moment); });
  if (expired.empty()) return;
  back(no_batch(moment, BatchKind::shared), rule::entry_expired, "the entry expired before it could be ordered", std::move(expired));
}

// One deadline serves all entries that wait behind an open batch.
void await_expiry(const State& state, const Moment& moment, Output& out) {
  std::optional<Time> first;
  for (const Member& member : state.shared.waiting)
    if (member.wish.open != Quantity{} && member.expires_at > moment.now)
      first = std::min(first.value_or(member.expires_at), member.expires_at);
  if (first && (state.expiry_check_at <= moment.now || *first < state.expiry_check_at))
    out(DeadlineSet{{NettingBook::kind, moment.self}, entry_expiry_deadline, *first});
}

// The legs of a wish, cut to whole lots: what closes comes first.
BatchRow cut_to_lots(const BatchRow& wish, Quantity lot) {
  const Quantity whole = quantity_of(whole_lots(wish.close + wish.open, lot), lot);
  BatchRow row = wish;
  row.close = abs(wish.close) < abs(whole) ? wish.close : whole;
  row.open = whole - row.close;
  return row;
}

void form(const State& state, const BatchId& id, std::vector<Member> members, const Moment& moment, Output& out) {
  TALLY_ASSERT(state.minimum_unit > Money{});
  NettingBatchFormed formed{id, moment.now, state.mark, state.mark_at, state.multiplier.whole, {}, state.multiplier.fraction};
  sort_by_intent(members);
  formed.rows.reserve(members.size());
  for (const Member& member : members) formed.rows.push_back(cut_to_lots(member.wish, state.lot));
  out(std::move(formed));
}

// What waits and is good for at least a lot; the rest is given back.
std::vector<Member> take_waiting(const State& state, BatchKind kind, const Moment& moment, Returns& back) {
  TALLY_ASSERT(state.lot > Quantity{});
  std::vector<Member> whole;
  std::vector<ReturnedRow> below;
  whole.reserve(lane_of(state, kind).waiting.size());
  const auto take = [&](const Member& member) {
    TALLY_ASSERT(sign(member.wish.close) * sign(member.wish.open) >= 0);
    if (whole_lots(member.wanted(), state.lot) != 0)
      whole.push_back(member);
    else
      below.push_back({member.wish.intent, member.wanted()});
  };
  for (const Member& member : lane_of(state, kind).waiting) {
    if ((!waited(moment) && !has_expired(member, moment) && !member.outdated) || member.wish.open == Quantity{}) {
      take(member);
    } else if (member.wish.close != Quantity{}) {  // what it opens is given back in this decision
      Member closing = member;
      closing.wish.open = {};
      take(closing);
    }
  }
  std::sort(below.begin(), below.end(), [](const ReturnedRow& a, const ReturnedRow& b) { return a.intent < b.intent; });
  back(no_batch(moment, kind), below_min_lot, "less than one lot", std::move(below));
  return whole;
}

// Returns the number of the last such batch.
std::uint64_t form_withdrawals(const State& state, StopGate* gate, const Moment& moment, Returns& back, Output& out) {
  std::uint64_t number = state.withdrawals.formed;
  if (state.withdrawals.waiting.empty()) return number;
  std::vector<Member> members = take_waiting(state, BatchKind::withdrawal, moment, back);
  if (gate) gate->admit(BatchKind::withdrawal, members);
  for (const Member& member : members)
    form(state, {ProductId(moment.self), BatchKind::withdrawal, ++number}, {member}, moment, out);
  return number;
}

// take_waiting() omits these entries, so they must be returned before it is called.
void give_back_outdated(const State& state, bool only_reversals, const Moment& moment, Returns& back) {
  auto rows = waiting_openings(state.shared, [&](const Member& member) {
    return member.outdated && !waited(moment) && !has_expired(member, moment) &&
           (!only_reversals || member.wish.close != Quantity{});
  });
  if (rows.empty()) return;
  back(no_batch(moment, BatchKind::shared), Code::QUOTE_MISSING, "the entry waited behind a stalled order", std::move(rows));
}

void form_bypass(const State& state, StopGate* gate, std::uint64_t number, const Moment& moment, Returns& back, Output& out) {
  give_back_outdated(state, true, moment, back);
  std::vector<Member> exits = take_waiting(state, BatchKind::shared, moment, back);
  std::erase_if(exits, [](const Member& member) { return member.wish.close == Quantity{}; });
  if (gate) gate->admit(BatchKind::shared, exits);
  if (exits.empty()) return;
  keep_first_side(exits);
  form(state, {ProductId(moment.self), BatchKind::withdrawal, number}, std::move(exits), moment, out);
}

void form_shared(const State& state, StopGate* gate, const Moment& moment, Returns& back, Output& out) {
  give_back_outdated(state, false, moment, back);
  std::vector<Member> members = take_waiting(state, BatchKind::shared, moment, back);
  if (gate) gate->admit(BatchKind::shared, members);
  select_for_cross(state, members, moment, out);
  const BatchId id{ProductId(moment.self), BatchKind::shared, state.shared.formed + 1};
  if (!members.empty()) form(state, id, std::move(members), moment, out);
}

// Each investor's group enters at a deadline of its own. A window of zero ends after all of those, so they share one batch.
bool forms_at_once(const State& state) {
  const auto is_staged = [&](const Member& member) {
    return member.report_end && (member.wish.open != Quantity{} || !state.base_currency.empty());
  };
  return state.netting_window_ms == 0 && std::ranges::none_of(state.shared.waiting, is_staged);
}

// The deadline ends the wait. The time bounds it in case an operator has quarantined the input that would have set that deadline.
bool awaits_signals(const State& state, Time now) { return state.signals_until >= now + -ns_per_s; }

void open_window(const State& state, const Moment& moment, Output& out) {
  const Time end = moment.now + state.netting_window_ms * ns_per_ms;
  out(DeadlineSet{{NettingBook::kind, moment.self}, window_deadline(state.windows + 1), end});
}

// ---- cancelling ----

void answer(const State& state, const BatchId& batch, const IntentId& intent, Quantity left, std::string reason, Output& out) {
  Returns(state, out)(batch, cancelled_rule(), std::move(reason), {{intent, left}});
}

bool cancel_waiting(const State& state, BatchKind kind, const IntentCancelRequested& request, const Moment& moment, Output& out) {
  for (const Member& member : lane_of(state, kind).waiting) {
    if (member.wish.intent != request.intent) continue;
    if (const Quantity cancelled = request.with_close ? member.wanted() : member.wish.open; cancelled != Quantity{})
      answer(state, no_batch(moment, kind), request.intent, cancelled, "cancelled before an order was placed", out);
    return true;
  }
  return false;
}

// What was judged is executed as it was judged: without this wish the net order could be larger than risk has seen.
void cancel_in_batch(const State& state, const Batch& batch, std::size_t place, Output& out) {
  if (batch.phase != BatchPhase::ordered || unfilled(batch, place) != Quantity{}) return;
  answer(state, batch.id, batch.members[place].wish.intent, {}, "already filled completely", out);
}

// Tells those whom a stop names and whose intents work or wait.
void stop_signals(const State& state, const TradingScope& scope, const Moment& moment, Returns& back) {
  std::vector<ReturnedRow> stopped;
  const auto tell = [&](const std::vector<Member>& members) {
    for (const Member& member : members)
      if (in_scope(member, scope)) stopped.push_back({member.wish.intent, {}});
  };
  tell(state.shared.waiting);
  for (const Batch& batch : state.open) tell(batch.members);
  std::ranges::sort(stopped, {}, &ReturnedRow::intent);
  back(no_batch(moment, BatchKind::shared), given_back::signals_stopped, "entry orders were halted", std::move(stopped));
}

// An exit is reduced by a guess at the owners of the lost trades. Its subscription must know that when they are assigned.
void announce_exits_in_restore(const State& state, const Batch& batch, const Moment& moment, Returns& back) {
  if (state.lost == LostTrades{}) return;
  std::vector<ReturnedRow> exits;
  for (const Member& member : batch.members)
    if (member.wish.close != Quantity{}) exits.push_back({member.wish.intent, {}});
  back(no_batch(moment, BatchKind::shared), Code::RESTORE_INCOMPLETE,
       "the exit precedes the assignment of trades that the restored backup lacks", std::move(exits));
}

// A fill is not allocated if a departed subscription shares it, or if its shares were converted since. The rest of its order is
// cancelled, and the batch ends. Returns whether the fill became drift.
bool leave_as_drift(const State& state, const Batch& batch, const OrderFilled& fill, const FillSplit& split, const Moment& moment,
                    Output& out) {
  const auto departed = first_departed(state, split.rows);
  if (!departed && !predates_conversion(state, batch, fill)) return false;
  FillCorrected drift = unallocated(state, fill, state.correction_count + 1, moment);
  drift.reason = "the fill cannot be allocated because " +
                 (departed ? std::string(departed->text()) + " has moved to another contract"
                           : std::string("it was reported after the product was converted or settled"));
  out(std::move(drift));
  if (batch.phase == BatchPhase::ended) return true;
  if (!batch.cancel_requested && fill.leaves_quantity != Quantity{}) out(CancelRequested{batch.id});
  if (departed)
    finish_short(state, batch.id, rule::contract_left, "a subscription in the order has moved to another contract", out);
  else finish_short(state, batch.id, rule::product_converted, "the order was filled before the product was converted", out);
  return true;
}

void allocate_stop_fill(const State& state, const OrderFilled& fill, const Moment& moment, Output& out) {
  const StopOrder* order = state.protection ? find_stop_order(*state.protection, fill.batch) : nullptr;
  if (!order || !fits(order->batch, fill)) {
    out(unallocated(state, fill, state.correction_count + 1, moment));
  } else if (FillSplit split = with_currencies(state, split_fill(order->batch, fill));
             !leave_as_drift(state, order->batch, fill, split, moment, out)) {
    Returns back(state, out);
    announce_exits_in_restore(state, order->batch, moment, back);
    out(std::move(split));
  }
  if (order) trigger_by_fill(state, *order, fill, moment, out);
}

// The venue's bust is a fact, so it cannot be denied. The mismatch starts a reconciliation, which finds the position as drift.
void decline_bust(const CorrectFill& command, const RuleId& why, std::string reason, const Moment& moment, Output& out) {
  if (command.by != venue_as_operator) return deny(command.key, why.text(), std::move(reason), out);
  out(ReportMismatched{command.order, command.execution, Code::CONTRADICTS_ORDER,
                       why == rule::contract_left ? "the broker busted a fill after a roll"
                                                  : "the broker busted a fill after a conversion or settlement",
                       command.fill.batch.product});
  out(AlertTriggered{why, Severity::critical, std::string(command.execution.text()),
                     "The broker busted this fill. " + reason, moment.now});
}

}  // namespace

const Batch* open_batch(const State& state, const BatchId& id) {
  for (const Batch& batch : state.open)
    if (batch.id == id) return &batch;
  return nullptr;
}

const Batch* shared_batch(const State& state) {
  for (const Batch& batch : state.open)
    if (batch.id.kind == BatchKind::shared) return &batch;
  return nullptr;
}

std::string window_deadline(std::uint64_t number) { return "window:" + std::to_string(number); }
std::string signals_deadline(Time until) { return "signals:" + std::to_string(until.ns); }
std::string mid_deadline(std::uint64_t next_batch) { return "mid:" + std::to_string(next_batch); }
std::string patience_deadline(const BatchId& batch) { return "patience:" + text_of(batch); }

const RuleId& cancelled_rule() {
  static const RuleId cancelled(Code::CANCELLED);
  return cancelled;
}

const RuleId& order_rejected_rule() {
  static const RuleId rejected(Code::ORDER_REJECTED);
  return rejected;
}

const RuleId& order_denied_rule() {
  static const RuleId denied(Code::ORDER_DENIED);
  return denied;
}

// Even a deadline of this instant follows those of the investors' groups and of the pending entries.
void NettingBook::decide(const State&, const SignalsAwaited& awaited, const Moment& moment, Out<Events>& out) {
  if (awaited.until) out(DeadlineSet{{kind, moment.self}, signals_deadline(*awaited.until), *awaited.until});
}

void NettingBook::decide(const State& state, const RiskApproved& approved, const Moment& moment, Out<Events>& out) {
  const Batch* batch = open_batch(state, approved.batch);
  if (!batch || batch->phase != BatchPhase::judging) return;  // a retry
  const SideLots sides = lots_by_side(*batch);
  TALLY_ASSERT(quantity_of(sides.buy, batch->lot) <= approved.buy && quantity_of(sides.sell, batch->lot) <= approved.sell);
  Returns back(state, out);
  const auto opens = [](const Member& member) { return member.wish.open != Quantity{}; };
  if (holds_stopped_opening(*batch)) return give_back_stopped(*batch, back);
  if (batch->voided) return give_back_voided(*batch, back);
  if (state.product_ended && std::ranges::any_of(batch->members, opens))
    return give_back(*batch, rule::product_ended, "the product has expired or was delisted", opens, back);
  if (judged_late(*batch, moment) && std::ranges::any_of(batch->members, opens))
    return give_back(*batch, given_back::stale, "the intent was delayed by a stopped entity", opens, back);
  if (sides.two_sided() && !mid_usable(state, moment.now)) return give_back_stopped(*batch, back);  // the approval is late
  announce_exits_in_restore(state, *batch, moment, back);
  cross_and_order(state, *batch, moment, back, out);
}

// Orders are conclude's to cancel.
void NettingBook::decide(const State& state, const OpeningsCancelRequested& stop, const Moment& moment, Out<Events>& out) {
  Returns back(state, out);
  stop_signals(state, stop.scope, moment, back);
  back(no_batch(moment, BatchKind::shared), given_back::openings_stopped, "entry orders were halted",
       waiting_openings(state.shared, [](const Member& member) { return member.stopped; }));
}

void NettingBook::decide(const State& state, const SubscriptionUpdated& moved, Row row, const Moment& moment, Out<Events>& out) {
  if (row.index == row_of_left_contract) decide(state, entries_left_behind(moved), moment, out);
}

// An earlier release may have left a batch that waits for a mid. Its intents are repeated.
void NettingBook::decide(const State& state, const DeadlineReached&, const Moment&, Out<Events>& out) {
  const Batch* batch = shared_batch(state);
  if (!batch || batch->phase != BatchPhase::waiting_for_mid) return;
  Returns back(state, out);
  give_back_stopped(*batch, back);
}

void NettingBook::decide(const State& state, const OrderFilled& fill, const Moment& moment, Out<Events>& out) {
  if (fill.batch.kind == BatchKind::stop) return allocate_stop_fill(state, fill, moment, out);
  if (const Batch* batch = open_batch(state, fill.batch); batch && fits(*batch, fill)) {
    FillSplit split = with_currencies(state, split_fill(*batch, fill));
    if (leave_as_drift(state, *batch, fill, split, moment, out)) return;
    const bool whole = fill.last_quantity == quantity_of(batch->leaves(), batch->lot);
    const bool over = fill.last_quantity == quantity_of(batch->ordered - batch->filled, batch->lot);
    const bool kept = fill.kept != Quantity{} || !batch->kept.empty();
    std::vector<ReturnedRow> left;
    if (over && (kept || !whole)) left = rows_after(*batch, split.rows);
    out(std::move(split));
    Returns back(state, out);
    if (whole && kept)
      back(batch->id, given_back::kept_as_fee, "the broker deducted this quantity as its fee", std::move(left));
    else if (whole) finish_whole(*batch, back);
    else if (over)
      back(batch->id, why_held_back(state).first, why_held_back(state).second, std::move(left));
    return;
  }
  const auto is_late = [&](const Batch& batch) { return batch.id == fill.batch && fits(batch, fill); };
  const auto late = std::find_if(state.ended.begin(), state.ended.end(), is_late);
  if (late == state.ended.end()) return out(unallocated(state, fill, state.correction_count + 1, moment));
  FillSplit split = with_currencies(state, split_fill(*late, fill));
  if (leave_as_drift(state, *late, fill, split, moment, out)) return;
  std::vector<ReturnedRow> got;
  for (const SplitRow& row : split.rows) got.push_back({row.intent, {}});
  out(std::move(split));
  Returns(state, out)(late->id, rule::late_fill, "filled after the order was closed", std::move(got));
}

void NettingBook::decide(const State& state, const OrderRejected& rejected, const Moment& moment, Out<Events>& out) {
  if (rejected.batch.kind == BatchKind::stop) return retry_stop(state, rejected, moment, out);
  const std::string reason = std::string(rejected.rule.text()) + (rejected.reason.empty() ? "" : ": " + rejected.reason);
  const Batch* batch = open_batch(state, rejected.batch);
  if (rejected.cause == OrderCause::order_too_large && state.order_cap != Quantity{} && batch && !holds_stopped_opening(*batch))
    return finish_short(state, rejected.batch, given_back::ask_again, reason, out);
  const bool denied = rejected.rule != rule::venue_rejected;
  finish_short(state, rejected.batch, denied ? order_denied_rule() : order_rejected_rule(), reason, rejected.cause, out);
}

void NettingBook::decide(const State& state, const OrderCanceled& canceled, const Moment& moment, Out<Events>& out) {
  if (canceled.unfilled == Quantity{}) return;  // it was executed whole, and ended with its last fill
  if (canceled.batch.kind == BatchKind::stop) return renew_stop(state, canceled, moment, out);
  const Batch* batch = open_batch(state, canceled.batch);
  if (batch && holds_stopped_opening(*batch)) {
    Returns back(state, out);
    return give_back_stopped(*batch, back);
  }
  if (batch && batch->voided) {
    Returns back(state, out);
    return give_back_voided(*batch, back);
  }
  const bool may_resend = batch && batch->cancel_requested && canceled.reason.find(resolved_order_prefix) == std::string::npos &&
                          !has_expired_in_doubt(*batch, moment.now);
  if (may_resend && batch->patient && !batch->patient->gives_up && is_cash_bound(*batch) && !all_want_it_cancelled(*batch))
    return finish_short(state, canceled.batch, given_back::ask_again, "the entry becomes a market order at a new quote",
                        OrderCause::patience_over, out);
  if (const auto why = batch ? given_up(*batch) : std::nullopt)
    return finish_short(state, canceled.batch, why->rule, why->reason, out);
  if (batch && has_expired_in_doubt(*batch, moment.now))
    return finish_short(state, canceled.batch, rule::entry_expired, "the entry expired while its order was in doubt", out);
  if (may_resend && is_being_replaced(*batch))
    return finish_short(state, canceled.batch, given_back::ask_again, "the order had stalled, and is sent again", out);
  const OrderCause cause = batch && contains_held_exit(state, *batch, moment.now) ? OrderCause::unassigned_trade : canceled.cause;
  finish_short(state, canceled.batch, canceled.expired ? rule::order_expired : rule::order_canceled, canceled.reason, cause, out);
}

void NettingBook::decide(const State& state, const IntentCancelRequested& asked, const Moment& moment, Out<Events>& out) {
  for (const BatchKind kind : {BatchKind::shared, BatchKind::withdrawal})
    if (cancel_waiting(state, kind, asked, moment, out)) return;
  for (const Batch& batch : state.open)
    if (const std::size_t place = place_of(batch, asked.intent); place < batch.members.size())
      return cancel_in_batch(state, batch, place, out);
  // It was over before the wish to cancel came.
  answer(state, no_batch(moment, BatchKind::shared), asked.intent, {}, "the intent has no open quantity", out);
}

void NettingBook::decide(const State& state, const CorrectFill& command, const Moment& moment, Out<Events>& out) {
  const auto place = state.corrections.find({command.order, command.execution});
  const auto said = place == state.corrections.end() ? std::vector<Correction>() : place->second;
  const auto before = std::ranges::find(said, command.key, &Correction::key);
  if (before != said.end() && before->price == command.price) return;  // a retry changes nothing, however late it comes
  if (before != said.end())
    return deny(command.key, Code::KEY_REUSED,
                "This idempotency key was already used for a different correction of this fill.", out);
  if (command.by.empty()) return deny(command.key, Code::OPERATOR_MISSING, "The command names no operator.", out);
  if (command.reason.empty()) return deny(command.key, Code::REASON_MISSING, "Specify a reason for correcting the fill.", out);
  if (command.price && *command.price == Price{})
    return deny(command.key, Code::PRICE_MISSING, "The corrected price cannot be 0. To bust the fill, omit the price.", out);
  const bool left_as_drift = state.busts_as_drift.contains({command.order, command.execution});
  if (left_as_drift && command.by == venue_as_operator) return;  // brokers repeat their revisions
  if (left_as_drift || (!said.empty() && !said.back().price))
    return deny(command.key, Code::FILL_BUSTED, "This fill is busted already.", out);
  const Price was = said.empty() ? command.fill.price : *said.back().price;
  if (command.price == was) return deny(command.key, Code::PRICE_UNCHANGED, "This fill is booked at that price.", out);
  if (const auto departed = first_departed(state, command.fill.rows); departed && !command.price)
    return decline_bust(command, rule::contract_left, bust_after_departure_reason(*departed, command.fill, was), moment, out);
  if (!command.price && (state.product_ended || command.fill.at < state.converted_at))
    return decline_bust(command, rule::product_converted,
                        "The product was converted or settled after this fill, so its quantity cannot be taken back. Run "
                        "`tally reconcile` and assign the drift to the subscriptions of this fill.",
                        moment, out);

  FillCorrected corrected = correct_fill(command, was, state.correction_count + 1, moment.now, state.multiplier.fraction);
  corrected.rules = newest_rules;
  corrected.filled_at = command.fill.at;
  out(with_currencies(state, std::move(corrected)));
}

namespace {

// `gate` is null in a product without protective stops.
void advance_batches(const State& state, StopGate* gate, const Moment& moment, Returns& back, Output& out) {
  for (const Batch& ordered : state.open) {
    if (ordered.phase != BatchPhase::ordered || ordered.cancel_requested) continue;
    if (ordered.voided || all_want_it_cancelled(ordered) || opens_for_stopped(ordered) ||
        has_expired_in_doubt(ordered, moment.now) || contains_held_exit(state, ordered, moment.now) ||
        must_replace_stalled(state, ordered, moment.now))
      out(CancelRequested{ordered.id});
    else if (patience_ends(state, ordered)) end_patience(ordered, out);
  }
  const Batch* batch = shared_batch(state);
  end_what_was_set_aside(state, moment, back, out);
  const std::uint64_t unshared = form_withdrawals(state, gate, moment, back, out);
  watch_stalled_orders(state, moment, out);
  if (state.shared.waiting.empty()) return;
  if (waited(moment) || (batch && unjudged(*batch, moment))) give_back_stale(state, moment, back);
  else give_back_expired(state, moment, back);
  const bool free = !batch && !std::ranges::all_of(state.shared.waiting, [&](const Member& member) { return opposes_bypass(state, member); });
  if (!free) await_expiry(state, moment, out);
  const bool gathered = waited(moment) || forms_at_once(state) || (state.window && state.window->over);
  if (!gathered && !state.window) open_window(state, moment, out);
  if (gathered && free && !awaits_signals(state, moment.now)) form_shared(state, gate, moment, back, out);
  if (gathered && exits_may_bypass(state, moment.now)) form_bypass(state, gate, unshared + 1, moment, back, out);
}

void advance_book(const State& state, const Moment& moment, Output& out) {
  Returns back(state, out);
  if (!state.protection) return advance_batches(state, nullptr, moment, back, out);
  StopGate gate(state, moment, back, out);
  cancel_unsafe_stops(state, gate);
  advance_batches(state, &gate, moment, back, out);
  maintain_stops(state, back.any(), gate, moment, out);
}

}  // namespace

void NettingBook::conclude(const State& state, const Moment& moment, Out<Events>& out) {
  if (has_unassigned_trades(state))
    if (const std::optional<State> rest = hold_back_exits(state, moment, out)) return advance_book(*rest, moment, out);
  advance_book(state, moment, out);
}

}  // namespace tally

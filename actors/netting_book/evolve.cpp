// What the netting book records of its inputs and its own events. Nothing is judged here.
#include <algorithm>

#include "actors/rules/given_back.hpp"
#include "actors/netting_book/commission.hpp"
#include "actors/netting_book/departure.hpp"
#include "actors/netting_book/distant_stops.hpp"
#include "actors/netting_book/entry.hpp"
#include "actors/netting_book/held_exits.hpp"
#include "actors/netting_book/stalled_orders.hpp"
#include "actors/netting_book/stop_folds.hpp"
#include "actors/netting_book/stop_orders.hpp"
#include "actors/netting_book/venue_bounds.hpp"
#include "actors/rules/old_journals.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/fixed_divisor.hpp"

namespace tally {
namespace {

using State = NettingBook::State;
using Lane = NettingBook::Lane;

// An entry that is created at its expiry still gets the batch that forms right after its netting window.
constexpr std::int64_t batch_forming_ns_max = 5 * ns_per_s;

Lane& lane_of(State& state, BatchKind kind) { return kind == BatchKind::shared ? state.shared : state.withdrawals; }

Batch* find_open(State& state, const BatchId& id) {
  return id.kind == BatchKind::stop ? netting::stop_batch(state, id) : const_cast<Batch*>(open_batch(state, id));
}

Batch* find_ended(State& state, const BatchId& id) {
  const auto it = std::find_if(state.ended.begin(), state.ended.end(), [&](const Batch& batch) { return batch.id == id; });
  return it == state.ended.end() ? nullptr : &*it;
}

void drop_open(State& state, const BatchId& id) {
  std::erase_if(state.open, [&](const Batch& batch) { return batch.id == id; });
}

// The order was cancelled or has expired: no longer open, but a late fill can still be divided.
void end(State& state, Batch& batch) {
  batch.phase = BatchPhase::ended;
  const BatchId id = batch.id;
  state.ended.push_back(std::move(batch));
  // A halt that arrives together with the end may be folded before or after it. It means nothing for an ended batch.
  state.ended.back().some_stopped = false;
  for (Member& ended : state.ended.back().members) ended.stopped = false;
  drop_open(state, id);
  const auto of_kind = [&](const Batch& other) { return other.id.kind == id.kind; };
  if (static_cast<std::size_t>(std::count_if(state.ended.begin(), state.ended.end(), of_kind)) > NettingBook::ended_max)
    state.ended.erase(std::find_if(state.ended.begin(), state.ended.end(), of_kind));
}

// The opening part is gone: denied or given back.
void drop_opening(Member& member, Quantity lot) {
  member.wish.open = {};
  member.lots = whole_lots(member.wish.close, lot);
}

// Members that have nothing left to wish for leave, and a batch without members is over.
void drop_finished(State& state, Batch& batch) {
  std::erase_if(batch.members, [](const Member& member) { return member.answered || member.wanted() == Quantity{}; });
  if (batch.members.empty()) drop_open(state, BatchId(batch.id));
}

// The row of an intent, or the end.
template <class Row>
auto row_of(const std::vector<Row>& rows, const IntentId& intent) {
  const auto before = [](const Row& row, const IntentId& wanted) { return row.intent < wanted; };
  const auto it = std::lower_bound(rows.begin(), rows.end(), intent, before);
  return it != rows.end() && it->intent == intent ? it : rows.end();
}

// Moves the intents that a batch lists out of the waiting ones. A shared batch takes them all.
std::vector<Member> taken_by(const NettingBatchFormed& formed, std::vector<Member>& waiting) {
  if (formed.rows.size() == waiting.size()) return std::exchange(waiting, {});
  const auto listed = [&](const Member& member) { return row_of(formed.rows, member.wish.intent) != formed.rows.end(); };
  std::vector<Member> taken;
  std::copy_if(waiting.begin(), waiting.end(), std::back_inserter(taken), listed);
  std::erase_if(waiting, listed);
  return taken;
}

void take_back_waiting(State& state, Lane& lane, const IntentsReturned& returned) {
  const bool held = returned.cause == OrderCause::unassigned_trade;
  std::erase_if(lane.waiting, [&](Member& member) {
    const auto row = row_of(returned.rows, member.wish.intent);
    if (row == returned.rows.end()) return false;
    if (held) netting::record_returned_exit(state, member, row->unfilled, std::nullopt);
    if (row->unfilled == member.wanted()) return true;
    if (held || returned.rule == netting::stop_cancel_pending) {
      member.wish.close = member.wanted() - row->unfilled;
      member.report_end = true;  // so that the held part is retried
    }
    member.wish.open = {};
    return false;
  });
}

void record_returned_exits(State& state, const Batch& batch, const IntentsReturned& returned) {
  if (batch.voided || given_back::is_dust(returned.rule)) return;
  for (const ReturnedRow& row : returned.rows)
    if (const std::size_t place = place_of(batch, row.intent); place < batch.members.size())
      netting::record_returned_exit(state, batch.members[place], row.unfilled, batch.formed_at);
}

void take_back_before_execution(State& state, Batch& batch, const IntentsReturned& returned) {
  for (const ReturnedRow& row : returned.rows) {
    const std::size_t place = place_of(batch, row.intent);
    if (place == batch.members.size()) continue;
    Member& member = batch.members[place];
    if (row.unfilled == member.wanted()) member.answered = true;
    else drop_opening(member, batch.lot);
  }
  drop_finished(state, batch);
}

// Of a fill of which the venue kept a part the rows do not say how many lots they were: they are allotted once more.
void record_kept(Batch& batch, const FillSplit& split, std::int64_t lots) {
  std::vector<std::int64_t> allotted(batch.shares.size());
  batch.kept.resize(batch.members.size());
  allot(batch.shares, batch.weight, batch.given() + lots, allotted);
  for (std::size_t i = 0; i < allotted.size(); ++i) {
    const Quantity traded = quantity_of(allotted[i] - batch.shares[i].allotted, batch.lot);
    batch.shares[i].allotted = allotted[i];
    const auto row = row_of(split.rows, batch.members[i].wish.intent);
    if (row != split.rows.end()) batch.kept[i] += (batch.side == Side::buy ? traded : -traded) - row->quantity;
  }
}

void record_rows(Batch& batch, const std::vector<SplitRow>& rows) {
  const ExactDivisor lot(static_cast<ExactDivisor::Wide>(batch.lot.units()));
  std::size_t place = 0;
  for (const SplitRow& row : rows) {  // both ascend by intent
    while (batch.members.at(place).wish.intent != row.intent) ++place;
    if (!on_side(batch.members[place], batch.side)) continue;
    const Quantity size = abs(row.quantity);
    std::uint64_t lots = 0;
    const bool whole = lot.of(static_cast<ExactDivisor::Wide>(size.units()), lots);
    batch.shares[place].allotted += whole ? static_cast<std::int64_t>(lots) : whole_lots(size, batch.lot);
  }
}

// What the venue kept of it, too.
Quantity decided(State& state, const ClientOrderId& order, const ExecutionId& execution) {
  const auto same = [&](const OrderFilled& fill) { return fill.order == order && fill.execution == execution; };
  const auto fill = std::find_if(state.undivided.begin(), state.undivided.end(), same);
  if (fill == state.undivided.end()) return {};
  const Quantity kept = fill->kept;
  state.undivided.erase(fill);
  return kept;
}

// The list begins anew where nobody needs it any more.
std::uint32_t place_of_entry(State& state, const EntryTerms& entry) {
  if (state.open.empty() && state.shared.waiting.empty() && state.withdrawals.waiting.empty()) state.entries.clear();
  const auto known = std::ranges::find(state.entries, entry);
  const auto place = known - state.entries.begin();
  if (known == state.entries.end()) state.entries.push_back(entry);
  return static_cast<std::uint32_t>(place + 1);
}

// Whether a withdrawal may cancel the order, so that its exits and the other members are sent again. That must cost the others
// nothing, so a limit order keeps its place in the queue. The entry is one that could be pending, or that waits for the open.
bool may_replace_order(const State& state, const Batch& batch, const Member& withdrawn, Time now) {
  return !batch.patient && (withdrawn.expires_at != Time{} || is_closed(state.closure, now));
}

// Earlier releases ordered one side of a batch that had no mid. The other side waits for the next batch.
void put_other_side_back(State& state, Batch& batch, Side side) {
  const Side other = side == Side::buy ? Side::sell : Side::buy;
  const auto stands_there = [&](const Member& member) { return on_side(member, other); };
  std::copy_if(batch.members.begin(), batch.members.end(), std::back_inserter(state.shared.waiting), stands_there);
  std::erase_if(batch.members, stands_there);
}

}  // namespace

// ---- inputs ----
void NettingBook::evolve(State& state, const ProductDefined& product) {
  state.lot = product.lot;
  state.tick = product.tick;
  state.multiplier = multiplier_of(product);
  state.currency = product.currency;
  state.base_currency = product.base_currency;
  state.negative_prices = product.negative_prices;
  state.minimum_unit = product.minimum_unit;
  state.netting_window_ms = product.netting_window_ms;
  state.mid_wait_ms = product.mid_wait_ms;
  state.mid_age_ms_max = product.mid_age_ms_max;
}

void NettingBook::evolve(State& state, const MarkCaptured& captured) {
  if (state.protection) netting::end_deferrals(state, captured.price);
  state.mark = captured.price;
  state.mark_at = captured.at;
  if (state.protection) netting::record_stop_crossings(state);
}

void NettingBook::evolve(State& state, const MidPriceCaptured& captured) { state.mid = captured; }

void NettingBook::evolve(State& state, const SignalsAwaited& awaited) {
  state.signals_until = awaited.until.value_or(Time{INT64_MAX});
  state.priced_after = awaited.priced_after;
}

void NettingBook::evolve(State& state, const IntentCreated& created) {
  Lane& lane = created.reason == IntentReason::withdrawal ? state.withdrawals : state.shared;
  const std::uint32_t entry = created.entry ? place_of_entry(state, *created.entry) : 0;
  Member& member = lane.waiting.emplace_back();
  member.wish = {created.intent, created.investor, created.source, created.close, created.open};
  member.entry = entry;
  member.report_end = created.report_end;
  member.cash_bound = created.cash_bound;
  const Batch* ahead = shared_batch(state);
  member.outdated = (ahead && ahead->stalled) || netting::opposes_bypass(state, member);
  netting::record_exit_age(state, member);
  if (created.expires_at != Time{})
    member.expires_at = created.expires_at + (state.netting_window_ms * ns_per_ms + batch_forming_ns_max);
}

void NettingBook::evolve(State& state, const IntentCancelRequested& asked) {
  for (Lane* lane : {&state.shared, &state.withdrawals})
    for (Member& member : lane->waiting)
      if (member.wish.intent == asked.intent) member.cancel_asked = true;
  for (Batch& batch : state.open) {
    const std::size_t place = place_of(batch, asked.intent);
    if (place == batch.members.size()) continue;
    Member& member = batch.members[place];
    member.cancel_asked = true;
    member.cancels_close = asked.with_close;
    if (asked.withdrawal_at && may_replace_order(state, batch, member, *asked.withdrawal_at))
      batch.some_stopped = member.stopped = true;
  }
}

void NettingBook::evolve(State& state, const DeadlineReached& reached) {
  if (state.protection) netting::record_stop_check(state, reached);
  // A deadline comes early if the clock was set back, and must then be set again.
  if (reached.name == netting::stall_deadline) state.stall_check_at = std::min(state.stall_check_at, reached.at);
  if (reached.name == entry_expiry_deadline &&
      std::ranges::any_of(state.open, [](const Batch& open) { return survives_clock_setback(open.rules); }))
    state.expiry_check_at = std::min(state.expiry_check_at, reached.at);
  if (state.signals_until && reached.name == signals_deadline(*state.signals_until)) state.signals_until.reset();
  if (state.mid_wait.check_at && reached.name == mid_deadline(state.shared.formed + 1)) state.mid_wait = {state.mid_wait.checks + 1};
  if (state.window && reached.name == window_deadline(state.window->number)) state.window->over = true;
  for (Batch& batch : state.open)
    if (batch.patient && reached.name == patience_deadline(batch.id)) batch.patience_over = true;
}

void NettingBook::evolve(State& state, const RiskApproved& approved) {
  state.rules = approved.rules;
  Batch* batch = find_open(state, approved.batch);
  if (!batch || batch->phase != BatchPhase::judging) return;
  batch->judged = true;
  batch->rules = approved.rules;
  if (approved.scope != ApprovalScope::closing) return;
  for (Member& member : batch->members) drop_opening(member, batch->lot);
  drop_finished(state, *batch);
}

// The subscriptions hear the denial themselves.
void NettingBook::evolve(State& state, const RiskRejected& rejected) {
  Batch* batch = find_open(state, rejected.batch);
  if (!batch || batch->phase != BatchPhase::judging) return;
  for (const IntentId& intent : rejected.intents)
    if (const std::size_t place = place_of(*batch, intent); place < batch->members.size())
      drop_opening(batch->members[place], batch->lot);
  drop_finished(state, *batch);
}

void NettingBook::evolve(State& state, const OrderFilled& fill) {
  state.undivided.push_back(fill);
  if (fill.batch.kind == BatchKind::stop && fill.leaves_quantity == Quantity{}) netting::end_stop_order(state, fill.batch);
}

void NettingBook::evolve(State& state, const OrderRejected& rejected) {
  if (rejected.batch.kind == BatchKind::stop) return netting::end_stop_order(state, rejected.batch, rejected.cause);
  Batch* batch = find_open(state, rejected.batch);
  if (!batch) return;
  batch->over = true;
  if (state.protection) netting::record_refused_exit(state, *batch, rejected.cause);
  if (rejected.cause == OrderCause::order_too_large) netting::halve_order_cap(state, *batch);
  if (rejected.cause != OrderCause::other || batch->id.kind == BatchKind::shared) return;
  for (Batch& other : state.open)
    if (other.stalled && other.side != batch->side) other.blocked_exit = true;
}

void NettingBook::evolve(State& state, const OrderStalled& stalled) {
  Batch* batch = find_open(state, stalled.batch);
  if (!batch) return;
  batch->stalled = true;
  if (batch->id.kind != BatchKind::withdrawal)
    for (Member& member : state.shared.waiting) member.outdated = true;
  batch->in_doubt = stalled.in_doubt;
}

void NettingBook::evolve(State& state, const OrderCanceled& canceled) {
  if (canceled.batch.kind == BatchKind::stop) return netting::end_stop_order(state, canceled.batch);
  if (Batch* batch = find_open(state, canceled.batch); batch && canceled.unfilled != Quantity{}) batch->over = true;
}

void NettingBook::evolve(State& state, const DriftDetected& drift) {
  if (drift.kind != DriftKind::position) return;
  state.drift = drift.difference;
  state.drift_number = drift.drift;
  state.drift_cash = drift.origin ? drift.origin->cash : std::nullopt;
}

void NettingBook::evolve(State& state, const OpeningsCancelRequested& stop) {
  const auto mark = [&](std::vector<Member>& members) {
    bool any = false;
    for (Member& member : members)
      if (in_scope(member, stop.scope)) any = member.stopped = true;
    return any;
  };
  mark(state.shared.waiting);
  for (Batch& batch : state.open)
    if (mark(batch.members)) batch.some_stopped = true;
}

void NettingBook::evolve(State& state, const DriftResolved& resolved) {
  if (resolved.kind != DriftKind::position) return;
  state.drift = {};
  if (resolved.resolution == DriftResolution::assigned) state.position += resolved.quantity;
  if (state.protection && resolved.resolution == DriftResolution::assigned && resolved.subscription) {
    netting::move_holder(state, *resolved.subscription, resolved.quantity);
    if (resolved.is_lost_trade() && resolved.reverses == 0) netting::forget_ended_level(state, *resolved.subscription);
    netting::refresh_stops(state);
  }
  if (resolved.resolution == DriftResolution::superseded) return;
  if (resolved.subscription) state.returned_exits.erase(*resolved.subscription);
  for (auto& [subscription, exit] : state.returned_exits) exit.held = false;
}

void NettingBook::evolve(State& state, const InstrumentReported& bounds) {
  state.bounds = bounds;
  if (state.protection) state.protection->unsupported = false;
}

// It reaches the books of both contracts, and the row tells them apart.
void NettingBook::evolve(State& state, const SubscriptionUpdated& moved, Row row) {
  if (row.index != row_of_left_contract) return void(state.departed.erase(moved.subscription));
  state.departed.insert(moved.subscription);
  evolve(state, netting::entries_left_behind(moved));
}

// An order that stays as it was is given up instead.
void NettingBook::evolve(State& state, const OrderChanged& answer) {
  Batch* batch = find_open(state, answer.batch);
  if (!batch || answer.changed) return;
  batch->patient = EntryTerms{};
  batch->patient->gives_up = batch->patience_over = true;
}

// ---- own events ----
void NettingBook::evolve(State& state, const NettingBatchFormed& formed) {
  Lane& lane = lane_of(state, formed.batch.kind);
  lane.formed = formed.batch.number;
  if (formed.batch.kind == BatchKind::shared) state.mid_wait = {};
  if (state.protection && formed.batch.kind == BatchKind::shared) state.protection->quote = {};
  if (state.may_be_halted && (state.ended.empty() || formed.formed_at - state.ended.back().formed_at > ns_per_day))
    state.may_be_halted = false;
  Batch& batch = state.open.emplace_back();
  batch.id = formed.batch;
  batch.lot = state.lot;
  batch.multiplier = multiplier_of(formed);
  batch.minimum_unit = state.minimum_unit;
  batch.cash_rounding = state.cash_rounding;
  batch.formed_at = formed.formed_at;
  for (const BatchRow& row : formed.rows) batch.sources.insert(row.source);
  const auto is_first_row = [&](const Member& member) { return member.wish.intent == formed.rows.front().intent; };
  batch.bypasses = formed.batch.kind == BatchKind::withdrawal && std::ranges::none_of(lane.waiting, is_first_row);
  batch.members = taken_by(formed, batch.bypasses ? state.shared.waiting : lane.waiting);
  sort_by_intent(batch.members);
  batch.some_stopped = std::ranges::any_of(batch.members, &Member::stopped);
  for (Member& member : batch.members) {
    member.lots = whole_lots(member.wanted(), batch.lot);
    member.source = static_cast<std::uint32_t>(batch.sources.index_of(batch.sources.find(member.wish.source)));
  }
  if (formed.batch.kind == BatchKind::shared || (batch.bypasses && state.shared.waiting.empty())) state.window.reset();
}

void NettingBook::evolve(State& state, const InternalNettingSettled& settled) {
  if (settled.batch.kind == BatchKind::move) {
    if (state.protection && settled.base_currency.empty()) netting::record_stop_rows(state, settled.batch, settled.rows);
    return;
  }
  Batch& batch = *find_open(state, settled.batch);
  begin_execution(batch, lots_by_side(batch).heavier());
  batch.crossed = whole_lots(settled.crossed, batch.lot);
  record_rows(batch, settled.rows);
  if (batch.leaves() == 0) drop_open(state, settled.batch);
  if (state.protection) netting::record_stop_rows(state, settled.batch, settled.rows);
}

void NettingBook::evolve(State& state, const NetOrderRequested& requested) {
  Batch& batch = *find_open(state, requested.batch);
  batch.ordered = whole_lots(requested.quantity, batch.lot);
  if (requested.batch.kind == BatchKind::stop) return;
  if (requested.type != OrderType::market)
    for (const Member& member : batch.members)  // who trades wishes the same as the others
      if (on_side(member, requested.side)) batch.patient = netting::entry_at(state, member.entry);
  if (!batch.shares.empty()) return;  // crossed first
  put_other_side_back(state, batch, requested.side);
  begin_execution(batch, requested.side);
}

void NettingBook::evolve(State& state, const CancelRequested& requested) {
  Batch& batch = *find_open(state, requested.batch);
  if (batch.id.kind != BatchKind::stop || batch.phase != BatchPhase::ended) batch.cancel_requested = true;
}

void NettingBook::evolve(State& state, const OrderChangeRequested& requested) { find_open(state, requested.batch)->patient.reset(); }

void NettingBook::evolve(State& state, const ReportMismatched& bust) {
  state.busts_as_drift.insert({bust.order, bust.execution});
}

void NettingBook::evolve(State& state, const FillSplit& split) {
  const Quantity kept = decided(state, split.order, split.execution);
  Batch* open = find_open(state, split.batch);
  Batch& batch = open ? *open : *find_ended(state, split.batch);
  const std::int64_t lots = whole_lots(abs(split.quantity + kept), batch.lot);
  if (kept == Quantity{}) record_rows(batch, split.rows);
  else record_kept(batch, split, lots);
  batch.filled += lots;
  state.may_be_halted = false;
  state.position += split.quantity;
  if (state.protection) netting::record_stop_rows(state, split.batch, split.rows);
  if (batch.leaves() > 0) return netting::record_costs(batch, split);
  if (open) drop_open(state, split.batch);
  else std::erase_if(state.ended, [&](const Batch& other) { return other.id == split.batch; });
}

void NettingBook::evolve(State& state, const FillCorrected& corrected) {
  state.correction_count = corrected.number;
  if (corrected.rows.empty()) return void(decided(state, corrected.order, corrected.execution));  // it was never divided
  state.position += corrected.change_of(corrected.quantity);
  state.corrections[{corrected.order, corrected.execution}].push_back({corrected.key, corrected.price});
  if (!state.protection) return;
  for (const CorrectedRow& row : corrected.rows)
    netting::move_holder(state, row.intent.subscription, corrected.change_of(row.quantity));
  netting::refresh_stops(state);
}

void NettingBook::evolve(State& state, const IntentsReturned& returned) {
  Lane& lane = lane_of(state, returned.batch.kind);
  lane.returns = returned.number;
  if (returned.rule == given_back::signals_stopped || returned.rule == Code::RESTORE_INCOMPLETE) return;
  if (state.protection) netting::record_stop_returns(state, returned);
  if (returned.batch.number == 0) {
    take_back_waiting(state, lane, returned);
    if (returned.batch.kind != BatchKind::shared || !lane.waiting.empty()) return;
    state.window.reset();
    state.mid_wait = {};
    return;
  }
  Batch* batch = find_open(state, returned.batch);
  if (!batch) return;  // executed whole, and gone with its last fill
  record_returned_exits(state, *batch, returned);
  if (batch->phase != BatchPhase::ordered) return take_back_before_execution(state, *batch, returned);
  if (returned.rule == order_rejected_rule() || returned.rule == order_denied_rule()) return drop_open(state, returned.batch);
  if (returned.rule == given_back::ask_again && batch->filled < batch->ordered && netting::is_being_replaced(*batch))
    state.may_be_halted = true;
  if (returned.rule != cancelled_rule()) return end(state, *batch);
  for (const ReturnedRow& row : returned.rows) batch->members[place_of(*batch, row.intent)].answered = true;
}

void NettingBook::evolve(State& state, const AlertTriggered& alert) {
  if (alert.rule == netting::exit_held) state.alerted_drift = state.drift_number;
  if (alert.rule != netting::stop_refused) return;
  for (SourceStop& stop : state.protection->stops)
    if (alert.subject == netting::stop_subject(*state.protection, stop.source)) stop.refused = true;
}

void NettingBook::evolve(State& state, const DeadlineSet& set) {
  if (state.protection) netting::record_stop_deadline(state, set);
  netting::record_hold_time(state, set);
  if (set.name == netting::stall_deadline) state.stall_check_at = set.at;
  if (set.name == entry_expiry_deadline) state.expiry_check_at = set.at;
  if (set.name == mid_deadline(state.shared.formed + 1)) state.mid_wait.check_at = set.at;
  if (set.name == window_deadline(state.windows + 1)) {
    state.window = Window{++state.windows, false};
    return;
  }
  for (Batch& batch : state.open) {
    if (batch.phase != BatchPhase::judging && batch.phase != BatchPhase::waiting_for_mid) continue;
    if (set.name != "mid:" + text_of(batch.id)) continue;  // as earlier releases set it
    // The first question is asked at once, so its moment is when the wait began.
    if (batch.phase == BatchPhase::judging) batch.mid_wait_ends = set.at + state.mid_wait_ms * ns_per_ms;
    batch.phase = BatchPhase::waiting_for_mid;
  }
}

}  // namespace tally

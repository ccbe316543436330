#include "actors/reconciliation/restore.hpp"

#include <algorithm>

#include "actors/reconciliation/requests.hpp"
#include "messages/codes.hpp"
#include "messages/stop_order_id.hpp"

namespace tally {
namespace reconciling {
namespace {

constexpr std::uint64_t lost_fill_numbers_step = 1'000'000;

const LostFill* find_lost_fill(const ReconciliationState& state, const auto& matches) {
  if (!state.restore) return nullptr;
  const auto found = std::ranges::find_if(state.restore->fills, matches);
  return found == state.restore->fills.end() ? nullptr : &*found;
}

void list_lost_fill(ReconciliationState& state, LostFill fill) {
  if (!state.is_restoring() || fill.product.empty() || fill.quantity == Quantity{}) return;
  std::vector<LostFill>& fills = state.restore->fills;
  if (fills.size() == lost_fills_max || !trade_fact(state, fill.product, fill.quantity, fill.price, fill.at).cash) return;
  fill.number = (2 * state.restore->known_drifts / lost_fill_numbers_step + 1) * lost_fill_numbers_step + fills.size() + 1;
  fills.insert(std::ranges::upper_bound(fills, fill.at, {}, &LostFill::at), fill);
}

// A pending transfer is no difference, and neither is a surplus or a cost that was already unassigned in the backup.
bool agrees_with_broker(const ReconciliationState& state, const ReconciliationCompleted& completed) {
  const auto is_new_break = [&](const auto& drift) {
    return drift.second.kind != DriftKind::target_residual && drift.first > state.restore->known_drifts;
  };
  const auto& range = completed.range;
  const bool may_hide_payment = completed.cash && range && !range->pending.empty() && range->match == BalanceMatch::none;
  // Lost purchases may have spent a deposit, but that counts only once the deposit is known to have arrived.
  const bool may_have_spent_deposit = range && range->match == BalanceMatch::several && !state.restore->fills.empty() &&
                                      std::ranges::count(range->pending, PendingKind::deposit, &PendingTransfer::kind) > 0;
  // Without a balance, only the operator knows whether the payments behind the lost fills are recorded.
  const bool awaits_operator = !state.balance && !state.restore->fills.empty() && state.request->cause != "operator";
  if (state.restore->has_second_copy) return false;
  return state.restore->unfunded.empty() && !awaits_operator && completed.clean && !may_hide_payment && !may_have_spent_deposit &&
         !oldest_open_fill(state) && state.restore->orders.empty() && std::ranges::none_of(state.drifts, is_new_break);
}

// A backup that was made during the hold keeps its list.
void begin_hold(ReconciliationState& state) {
  if (state.is_restoring()) return;
  state.restore = RestoreState{RestorePhase::due, state.folded_to, state.drift_count, state.restore ? state.restore->events : 0};
}

std::map<ProductId, LostTrades> lost_trades_of(const RestoreState& restore) {
  std::map<ProductId, LostTrades> totals;
  for (const auto& [product, earlier] : restore.counted) totals[product] = {};
  for (const auto* list : {&restore.fills, &restore.orders})
    for (const LostFill& lost : *list)
      if (lost.open) (lost.quantity > Quantity{} ? totals[lost.product].bought : totals[lost.product].sold) += abs(lost.quantity);
  return totals;
}

}  // namespace

const LostFill* lost_fill(const ReconciliationState& state, std::uint64_t number) {
  return find_lost_fill(state, [&](const LostFill& fill) { return fill.number == number; });
}

const LostFill* oldest_open_fill(const ReconciliationState& state, ProductId product) {
  return find_lost_fill(state, [&](const LostFill& fill) { return fill.open && (product.empty() || fill.product == product); });
}

const LostFill* fill_assigned_as(const ReconciliationState& state, std::uint64_t drift) {
  return find_lost_fill(state, [&](const LostFill& fill) { return fill.drift == drift; });
}

// For the drifts, an assignment is the report of the opposite trade. `state` is a copy, which catches up with the assignment.
void move_lost_fill(ReconciliationState state, const LostFill& fill, FillMove move, std::uint64_t new_drifts, Time now,
                    Output& out) {
  const Quantity quantity = move == FillMove::to_drifts ? fill.quantity : -fill.quantity;
  const Money amount = move == FillMove::to_drifts ? -fill.fee : fill.fee;
  state.drift_count += new_drifts;
  state.positions.at(fill.product).ours -= quantity;
  const DriftFact trade = trade_fact(state, fill.product, quantity, fill.price, fill.at);
  const std::string currency = currency_of(state, fill.product);
  take_report(state, {fill.product, quantity, trade, amount, currency, {fill.at}, "fills that the backup lacks"}, now, out);
}

void note_in_restore(ReconciliationState& state, const ShardStarted& started) {
  if (started.generation == 0 || std::exchange(state.generation, started.generation) == started.generation) return;
  if (started.from_copy) begin_hold(state);
}

void note_in_restore(ReconciliationState& state, const ReportMismatched& report) {
  if (report.rule == Code::UNKNOWN_ORDER)
    list_lost_fill(state, {0, report.order, report.product, report.quantity, report.price, report.fee, report.at});
}

void note_in_restore(ReconciliationState& state, const VenueFactReported& fact) {
  const bool is_fee = (fact.currency == state.currency ? "" : fact.currency) == currency_of(state, fact.product);
  list_lost_fill(state, {0, {}, fact.product, fact.quantity, fact.price, is_fee ? -fact.amount : Money{}, fact.at});
}

// An operator may also assign a product's drift as a whole. Its cash drift has the fees, and the P&L of fills that cancel out.
void note_in_restore(ReconciliationState& state, const DriftResolved& resolved) {
  if (!state.is_restoring() || resolved.key.empty() || resolved.kind == DriftKind::target_residual) return;
  const bool is_cash = resolved.kind == DriftKind::cash;
  if (fill_assigned_as(state, resolved.drift) || (is_cash && resolved.currency != currency_of(state, resolved.product))) return;
  for (LostFill& fill : state.restore->fills) {
    if (!fill.open || fill.product != resolved.product) continue;
    if (is_cash && drift_of(state, DriftKind::position, resolved.product)) {
      fill.fee = {};
    } else {
      fill.open = fill.alone = false;
      fill.drift = resolved.drift;
    }
  }
}

void note_in_restore(ReconciliationState& state, const ReconciliationCompleted& completed) {
  if (!state.is_restoring()) return;
  if (!agrees_with_broker(state, completed))
    state.restore->phase = RestorePhase::differs;
  else if (!completed.cash_skipped)
    state.restore->phase = RestorePhase::agrees;
}

}  // namespace reconciling

void Reconciliation::follow_up(const State& state, const Moment&, Out<Events>& out) {
  if (!state.is_restoring()) return;
  const RestoreState& restore = *state.restore;
  std::uint64_t number = restore.events;
  if (restore.phase == RestorePhase::due) out(RestoreBegan{++number, restore.since});
  for (const auto& [product, trades] : reconciling::lost_trades_of(restore))
    if (const auto earlier = restore.counted.find(product); earlier == restore.counted.end() || earlier->second != trades)
      out(LostTradesCounted{++number, product, trades});
  if (restore.phase == RestorePhase::agrees) out(RestoreEnded{++number});
}

// The lost node may have left an order, such as one that is queued for the open. The broker session handles its stops.
void Reconciliation::evolve(State& state, const VenueStateReported& report) {
  if (!state.is_restoring() || !report.complete) return;
  state.restore->orders.clear();
  for (const ExecutionReported& open : report.open_orders) {
    const std::string_view id = open.order.text();
    const bool is_of_a_node = (id.size() == order_id_length && id.starts_with('T')) || is_leg_id(id);
    if (is_of_a_node && !is_stop_id(id) && !open.product.empty() && !state.orders.contains(open.order))
      state.restore->orders.push_back(
          {0, open.order, open.product, open.side == Side::buy ? open.leaves_quantity : -open.leaves_quantity});
  }
}

void Reconciliation::evolve(State& state, const BookingReversed& reversed) {
  if (!reversed.drift || !reconciling::fill_assigned_as(state, reversed.booking.number)) return;
  for (LostFill& fill : state.restore->fills) fill.open = fill.open || fill.drift == reversed.booking.number;
  if (!state.is_restoring()) state.restore->phase = RestorePhase::due;
}

void Reconciliation::evolve(State& state, const LostEntriesChecked& checked) { state.restore->unfunded = checked.unfunded; }

// The hold cannot wait for follow_up(), because a comparison may be in the same entry.
void Reconciliation::decide(const State& state, const SecondCopyFound&, const Moment& moment, Out<Events>& out) {
  if (state.restore->phase == RestorePhase::due) out(RestoreBegan{state.restore->events + 1, state.restore->since});
  reconciling::ask_at_once(state, "second copy", moment, out);
}

void Reconciliation::decide(const State& state, const SecondCopyStopped&, const Moment& moment, Out<Events>& out) {
  reconciling::ask(state, "second copy stopped", moment, out);
}

void Reconciliation::evolve(State& state, const SecondCopyFound&) {
  reconciling::begin_hold(state);
  state.restore->has_second_copy = true;
}

void Reconciliation::evolve(State& state, const SecondCopyStopped&) {
  if (state.restore) state.restore->has_second_copy = false;
}

void Reconciliation::evolve(State& state, const RestoreBegan& began) {
  state.restore->events = began.number;
  state.restore->phase = RestorePhase::begun;
}

void Reconciliation::evolve(State& state, const RestoreEnded& ended) {
  state.restore->events = ended.number;
  state.restore->phase = RestorePhase::ended;
}

void Reconciliation::evolve(State& state, const LostTradesCounted& counted) {
  state.restore->events = counted.number;
  state.restore->counted[counted.product] = counted.trades;
}

void Reconciliation::evolve(State& state, const LostFillAssigned& assigned) {
  LostFill& fill = *std::ranges::find(state.restore->fills, assigned.fill, &LostFill::number);
  fill.open = false;
  fill.alone = true;
  fill.drift = assigned.drift;
}

}  // namespace tally

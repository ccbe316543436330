// A subscription as the giver or the receiver of moved lots (messages/lot_moves.hpp).
//
// The lots keep their dates and costs, but are paid for at the mark. The difference is booked as income, which is opposite on the
// two sides. Each subscription's P&L therefore follows the mark, and the investor realizes nothing.
#include "actors/rules/keys/plan_keys.hpp"
#include "actors/rules/stop_level.hpp"
#include "actors/subscription/resize.hpp"
#include "market/lots/conversion.hpp"

namespace tally {
namespace wishes {
namespace {

bool can_take_part(const State& state, const LotMove& move) {
  return state.investor == move.investor && state.product == move.product && !is_busy(state) && !state.loss_exit &&
         !state.ended && !state.currency_differs && state.stage == Subscription::Stage::none;
}

bool can_give(const State& state, const LotMove& move) {
  if (sign(held(state)) != sign(move.quantity) || abs(state.position) < abs(move.quantity)) return false;
  if (move.retires || !state.loss_limit) return true;
  Stake stake = state;
  see_rate(stake, move.rate);  // its own exchange rate may be old
  return equity(stake, move.mark) - move.capital > state.loss_limit->level;
}

// A subscription receives lots only if a purchase could have opened the same position.
bool can_receive(const State& state, const LotMove& move) {
  if (!state.terms.active || unwanted(state) || sign(state.position) == -sign(move.quantity)) return false;
  if (held(state) != Quantity{}) return true;
  if (abs(state.position + move.quantity) < move.signal->lot) return false;  // it would stay flat, and the signal would buy
  return !move.stopped && !is_flat_by_choice(state) && (!state.terms.stop_required || move.signal->stop_loss_ratio);
}

// The foreign cash or debt follows in proportion, so that neither side has to convert.
void describe_offer(const State& state, LotMove& move) {
  Lots rest = state.lots;
  for (const Lot& lot : remove_lots(rest, move.quantity, state.multiplier))
    move.lots.push_back({lot.quantity, cost_basis(lot, state.multiplier), lot.execution, lot.opened_at});
  if (!state.foreign || !state.pair || move.rate == Price{}) return;
  const Money cash = prorated(state.foreign->cash - state.foreign->payable, move.quantity, state.position);
  move.pair = state.pair->product;
  move.currency = conversion_quantity(state, notional(move.mark, move.quantity, state.multiplier) + cash, Rounding::down);
}

// Returns the change of the cost basis.
Money give_lots(State& state, const LotMove& move) {
  const int side = sign(held(state));
  const Lots given = remove_lots(state.lots, move.quantity, state.multiplier);
  state.position -= move.quantity;
  note_position(state, side, std::nullopt);
  return -cost_basis(given, state.multiplier);
}

// An open position keeps its stop ratio and its stop. A new one gets those of a late entry.
Money accept_lots(State& state, const LotMove& move) {
  const int side = sign(held(state));
  state.restore_exit_at.reset();  // the lots may be older than that exit
  if (side == 0 || !state.heard) {
    if (move.stop) (state.stop ? *state.stop : state.stop.emplace()).offered = move.stop;
    Subscription::evolve(state, *move.signal);
  }
  const Lots lots = lots_of(move.lots, state.multiplier);
  merge_lots(state.lots, lots);
  state.position += move.quantity;
  state.pays_in_kind = state.pays_in_kind || in_whole_lots(state, move.quantity) != move.quantity;
  note_position(state, side, move.signal->stop_loss_ratio);
  return cost_basis(lots, state.multiplier);
}

}  // namespace
}  // namespace wishes

void Subscription::evolve(State& state, const LotMoveProposed& proposed, Row row) {
  if (row.index == row_of_receiver && proposed.move->rejoins && proposed.move->investor == state.investor)
    wishes::allow_rejoining(state);
}

void Subscription::decide(const State& state, const LotMoveProposed& proposed, const Moment& moment, Out<Events>& out) {
  using namespace wishes;
  LotMove move = *proposed.move;
  if (proposed.subscription.symbol() != moment.self || moment.since < moment.now || !can_take_part(state, move)) return;
  if (move.signal ? !can_receive(state, move) : !can_give(state, move)) return;
  if (!move.signal) describe_offer(state, move);
  out(LotMoveAccepted{proposed.subscription, proposed.number, std::move(move)});
}

void Subscription::evolve(State& state, const LotsMoved& moved, Row row) {
  const LotMove& move = *moved.move;
  const bool receives = row.index == row_of_receiver;
  const Money basis = receives ? wishes::accept_lots(state, move) : wishes::give_lots(state, move);
  (state.foreign ? state.foreign_income : state.income) +=
      basis - notional(move.mark, receives ? move.quantity : -move.quantity, state.multiplier);
  state.pending.reset();  // the rebalance now decides the size
  state.missed.reset();
  state.entry_size = state.size_before_exit = {};
  state.price = move.mark;
  see_rate(state, move.rate);
}

void Subscription::decide(const State& state, const LotsMoved& moved, Row row, const Moment& moment, Out<Events>& out) {
  if (row.index == row_of_receiver) return;  // follow_up reports its stop and its slot
  const Money amount = whole_units(std::min(moved.move->capital, free_cash(state)), moved.move->minimum_unit).whole;
  if (amount > Money{})
    out(CapitalReleased{plan_step_key(moved.number), state.investor, moved.subscription, amount, true, moment.now});
}

}  // namespace tally

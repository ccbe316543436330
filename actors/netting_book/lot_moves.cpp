// The settlement of moved lots (messages/lot_moves.hpp), as a cross of two subscriptions at the mark.
#include <algorithm>

#include "actors/netting_book/netting_book.hpp"
#include "actors/netting_book/protection.hpp"

namespace tally {
namespace {

// Its rows have no intent, so their intent numbers are 0.
InternalNettingSettled cross_of_move(const LotMove& move, const BatchId& batch, Quantity quantity, Price price,
                                     Multiplier multiplier, Money unit, Time now) {
  InternalNettingSettled cross;
  cross.batch = batch;
  cross.execution = ExecutionId("move:" + std::to_string(batch.number));
  cross.mid = price;
  cross.mid_source = "rebalance";
  cross.mid_at = now;
  cross.crossed = abs(quantity);
  set_multiplier(cross, multiplier);
  for (const auto& [subscription, change] : {std::pair(move.from, -quantity), {move.to, quantity}}) {
    const WholeUnits cash = whole_units(-notional(price, change, multiplier), unit);
    cross.rows.push_back({{subscription, 0}, move.investor, change, cash.whole, {}, cash.residual});
  }
  if (move.from_source != move.to_source) cross.sources = {{move.from_source, -quantity}, {move.to_source, quantity}};
  std::ranges::sort(cross.rows, {}, &SplitRow::intent);
  std::ranges::sort(cross.sources, {}, &SourceQuantity::source);
  return cross;
}

// The broker may have filled the giver's stop already. Lots that the receiver's stop would sell at once stay where they are.
bool is_stop_reached(const NettingBook::State& state, const LotMove& move) {
  const Direction direction = move.signal->direction;
  if (!state.protection) return false;
  return std::ranges::any_of(std::array{move.from_source, move.to_source}, [&](SignalSourceId source) {
    const SourceStop* stop = netting::find_stop(*state.protection, source, direction);
    return stop && (stop->triggered || stop->crossed_at);
  });
}

}  // namespace

void NettingBook::decide(const State& state, const LotMoveAccepted& accepted, const Moment& moment, Out<Events>& out) {
  const LotMove& move = *accepted.move;
  if (moment.since < moment.now || state.drift != Quantity{} || is_stop_reached(state, move)) return;
  out(LotsMoved{move.from, move.number, move});
  // Several books may settle in the same currency pair, so the batch's number is derived from the move instead of counted.
  const std::uint64_t number = tie_of(move.from.text(), std::to_string(move.number)) % 1'000'000'000'000'000 + 1;
  InternalNettingSettled lots = cross_of_move(move, {move.product, BatchKind::move, number}, move.quantity, move.mark,
                                              state.multiplier, state.minimum_unit, moment.now);
  lots.currency = state.currency;
  out(std::move(lots));
  if (move.currency == Quantity{}) return;
  InternalNettingSettled cash =
      cross_of_move(move, {move.pair, BatchKind::move, number}, move.currency, move.rate, 1, move.minimum_unit, moment.now);
  cash.base_currency = state.currency;
  out(std::move(cash));
}

// The receiver's stop begins with the cross, before the receiver can report its level.
void NettingBook::evolve(State& state, const LotsMoved& moved) {
  if (state.protection && moved.move->stop) state.protection->offered[moved.move->to_source] = *moved.move->stop;
}

}  // namespace tally

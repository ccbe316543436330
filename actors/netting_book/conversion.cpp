// The netting book's handling of a stock split, a delivery or a settlement. Open batches of intents (requested trades) no longer
// match the positions, so they are voided and returned to their subscriptions.
#include "actors/netting_book/conversion.hpp"

#include <algorithm>

#include "actors/rules/epoch.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/netting_book/stop_folds.hpp"

namespace tally {
namespace netting {
namespace {

constexpr const char* voided_reason = "a split, a delivery or a settlement changed the positions in the product";

// Whether the event invalidates open intents. A fee paid in this product, for example, is small and leaves them valid.
bool voids_intents(const PositionsConverted& converted, Row row) {
  return row.index != NettingBook::row_of_delivery && converted.kind != FactKind::broker_fee &&
         converted.kind != FactKind::opening_balance && converted.kind != FactKind::cash_in_lieu;
}

void void_batches(NettingBook::State& state) {
  for (Batch& batch : state.open) batch.voided = true;
  for (Batch& batch : state.ended) batch.voided = true;
  state.returned_exits.clear();
  state.order_cap = {};
  if (!state.protection) return;
  for (auto* orders : {&state.protection->orders, &state.protection->ended})
    for (StopOrder& order : *orders) order.batch.voided = true;
}

// Returns queued intents to their subscriptions. A batch in the risk check is returned when
// its approval arrives, and a batch with an order is returned when the order ends.
void give_back_unordered(const NettingBook::State& state, const Moment& moment, Output& out) {
  Returns return_intents(state, out);
  for (const auto& [kind, lane] : {std::pair{BatchKind::shared, &state.shared}, {BatchKind::withdrawal, &state.withdrawals}}) {
    std::vector<ReturnedRow> rows;
    for (const Member& member : lane->waiting) rows.push_back({member.wish.intent, member.wanted()});
    std::ranges::sort(rows, {}, &ReturnedRow::intent);
    return_intents({ProductId(moment.self), kind, 0}, given_back::ask_again, voided_reason, std::move(rows));
  }
}

void convert_prices(NettingBook::State& state, const PositionsConverted& split) {
  const auto convert = [&](Price& price) { price = price_after_split(price, split.new_shares, split.old_shares); };
  if (state.mark_at <= split.effective_at) convert(state.mark);
  if (!state.mid || state.mid->at > split.effective_at) return;
  for (Price* price : {&state.mid->bid, &state.mid->ask, &state.mid->mid}) convert(*price);
}

}  // namespace

void give_back_voided(const Batch& batch, Returns& return_intents) {
  return_intents(batch.id, given_back::ask_again, voided_reason, rows_at_end(batch, false));
}

bool predates_conversion(const NettingBook::State& state, const Batch& batch, const OrderFilled& fill) {
  return batch.voided && (state.product_ended || fill.at < state.converted_at);
}

}  // namespace netting

void NettingBook::decide(const State& state, const PositionsConverted& converted, Row row, const Moment& moment,
                         Out<Events>& out) {
  if (netting::voids_intents(converted, row)) netting::give_back_unordered(state, moment, out);
}

void NettingBook::decide(const State& state, const PositionsSettled&, const Moment& moment, Out<Events>& out) {
  netting::give_back_unordered(state, moment, out);
}

void NettingBook::evolve(State& state, const PositionsConverted& converted, Row row) {
  const bool delivers = row.index == row_of_delivery;
  for (const ConvertedRow& holder : converted.rows) {
    const Quantity change = delivers ? holder.delivered : holder.after - holder.before;
    state.position += change;
    if (state.protection) netting::move_holder(state, delivers ? holder.receiver : holder.subscription, change);
  }
  if (state.protection) netting::refresh_stops(state);
  if (!netting::voids_intents(converted, row)) return;
  netting::void_batches(state);
  state.product_ended = (state.product_ended && !converted.reversal) || converted.ended;
  if (converted.kind != FactKind::assignment) state.converted_at = newest_of(state.converted_at, converted.effective_at);
  if (converted.kind == FactKind::split) netting::convert_prices(state, converted);
  if (!state.protection) return;
  netting::convert_stops(state, converted);
  netting::record_stop_crossings(state);
}

void NettingBook::evolve(State& state, const PositionsSettled& settled) {
  for (const SettledRow& holder : settled.rows) state.position += holder.quantity;
  netting::void_batches(state);
  state.product_ended = true;
  state.converted_at = newest_of(state.converted_at, settled.effective_at);
  if (!state.protection) return;
  for (const SettledRow& holder : settled.rows) netting::move_holder(state, holder.subscription, holder.quantity);
  netting::refresh_stops(state);
}

}  // namespace tally

// Fits an order to the venue's trading status and size limits. After a rejection as too large, later orders are capped at half
// its size.
#include "actors/netting_book/venue_bounds.hpp"

#include <algorithm>

#include "actors/rules/given_back.hpp"
#include "actors/netting_book/stalled_orders.hpp"
#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally::netting {
namespace {

const RuleId not_trading{Code::NOT_TRADING};
const RuleId lot_not_of_venue{Code::LOT_NOT_OF_VENUE};

constexpr std::int64_t order_cap_ns = 3'600 * ns_per_s;
constexpr std::int64_t halved_parts_max = 16;  // the most orders into which halving may divide an entry

// Whether to apply the size cap learned from a rejection. One stray rejection of a small order must not cut a large order into
// thousands. So an order that would need many parts is tried whole, unless an order of similar size was rejected or capped.
// Probing intermediate sizes would trip the rejection rate limit.
bool order_cap_applies(const NettingBook::State& state, const Batch& batch, std::int64_t lots) {
  if (state.order_cap == Quantity{}) return false;
  const Time learned_at = state.order_cap_until + -order_cap_ns;
  if (batch.formed_at < learned_at || batch.formed_at >= state.order_cap_until) return false;
  const std::int64_t cap = whole_lots(state.order_cap, batch.lot);
  const auto is_precedent = [&](const Batch& ended) {
    return ended.weight - ended.crossed >= lots / 2 && (ended.formed_at == learned_at || ended.ordered <= cap);
  };
  return (lots - 1) / halved_parts_max < cap || std::ranges::any_of(state.ended, is_precedent);
}

// The venue values an order at its own price, so 10 % of the maximum notional is reserved for a price move since the mark.
std::int64_t lots_per_order_max(const NettingBook::State& state, const Batch& batch, std::int64_t lots) {
  Int128 order_lots_max = lots;
  if (order_cap_applies(state, batch, lots))
    order_lots_max = std::min<Int128>(order_lots_max, whole_lots(state.order_cap, batch.lot));
  if (state.bounds && state.bounds->notional_max > Money{})
    if (const Money per_lot = abs(notional(state.mark, batch.lot, batch.multiplier)); per_lot != Money{})
      order_lots_max = std::min(order_lots_max, state.bounds->notional_max.units() / 10 * 9 / per_lot.units());
  return std::max<std::int64_t>(static_cast<std::int64_t>(order_lots_max), 1);
}

Orderable within_bounds(const NettingBook::State& state, const Batch& batch, std::int64_t lots) {
  if (!state.bounds || lots == 0) return {lots};
  const InstrumentReported& venue = *state.bounds;
  if (!venue.trades) return {0, not_trading, worded("the venue is not accepting orders: {}", venue.status)};
  if (venue.lot > Quantity{} && batch.lot.units() % venue.lot.units() != 0)
    return {0, lot_not_of_venue,
            worded("the profile's lot size of {} is not a multiple of the venue's lot size of {}", batch.lot, venue.lot)};
  const Quantity wanted = quantity_of(lots, batch.lot);
  if (wanted < venue.quantity_min)
    return {0, given_back::quantity_below_minimum, worded("the quantity is below the venue's minimum of {}", venue.quantity_min)};
  const Money order_notional = abs(notional(state.mark, wanted, batch.multiplier));
  if (order_notional != Money{} && order_notional < venue.notional_min)
    return {0, given_back::notional_below_minimum,
            worded("the order's notional of {} is below the venue's minimum of {}", order_notional, venue.notional_min)};
  if (venue.quantity_max > Quantity{} && wanted > venue.quantity_max)
    return {whole_lots(venue.quantity_max, batch.lot), given_back::ask_again,
            worded("the quantity exceeds the venue's maximum of {} per order", venue.quantity_max)};
  return {lots};
}

}  // namespace

Orderable orderable(const NettingBook::State& state, const Batch& batch, std::int64_t lots) {
  Orderable allowed = within_bounds(state, batch, lots);
  const std::int64_t order_lots_max = lots_per_order_max(state, batch, allowed.lots);
  if (state.may_be_halted && is_cash_bound(batch) && lots_by_side(batch).heavier() == Side::buy) {
    std::int64_t entry_lots = lots;
    for (const Member& member : batch.members) entry_lots -= std::max<std::int64_t>(whole_lots(member.wish.close, batch.lot), 0);
    const std::int64_t first = lots - entry_lots / 2;
    if (entry_lots > 1 && first <= order_lots_max && within_bounds(state, batch, entry_lots / 2).lots > 0)
      return {first, given_back::ask_again, "half of the entry waits until the product trades again"};
  }
  if (allowed.lots <= order_lots_max) return allowed;
  const std::int64_t orders = (lots - 1) / order_lots_max + 1;  // equal parts, so that the last order is not below the minimum
  return {(lots - 1) / orders + 1, given_back::ask_again, "the order exceeds the venue's maximum value"};
}

void halve_order_cap(NettingBook::State& state, const Batch& rejected) {
  const std::int64_t half = rejected.ordered - rejected.ordered / 2;
  const bool exits = std::ranges::any_of(rejected.members, [](const Member& member) { return member.wish.close != Quantity{}; });
  const bool helps = half < rejected.ordered && (exits || half >= rejected.leaves() / halved_parts_max) &&
                     within_bounds(state, rejected, rejected.ordered / 2).lots > 0;
  state.order_cap = helps ? quantity_of(half, rejected.lot) : Quantity{};
  state.order_cap_until = rejected.formed_at + order_cap_ns;
}

}  // namespace tally::netting

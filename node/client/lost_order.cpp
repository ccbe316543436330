#include "node/client/lost_order.hpp"

#include <algorithm>
#include <numeric>

#include "actors/netting_book/split.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/paid_orders.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally::restoring {
namespace {

constexpr std::int64_t same_decision_ns = 300 * ns_per_s;  // the orders of one decision fill within this time

// The lost node sized its orders with the minimum commission that its earlier fees had shown.
void record_lost_fee(TreasuryState& books, const LostFill& fill) {
  const auto market = books.markets.find(fill.product);
  if (market == books.markets.end() || fill.fee == Money{}) return;  // a fee that was assigned separately is no longer listed
  const Money value = abs(notional(fill.price, fill.quantity, market->second.multiplier));
  record_paid_order(books.costs, PaidOrder{fill.order, fill.product, abs(fill.quantity), value, fill.fee});
}

}  // namespace

std::int64_t sum_of_lots(const LotCounts& lots) { return std::accumulate(lots.begin(), lots.end(), std::int64_t{0}); }

LotCounts lots_in_proportion(const LotCounts& weights, std::int64_t total) {
  std::vector<Share> rows;
  for (const std::int64_t weight : weights) rows.push_back({weight, 0, rows.size()});
  LotCounts lots(weights.size());
  allot(rows, sum_of_lots(weights), total, lots);
  return lots;
}

// Divides `lots` like seats in a parliament: finds the price of a lot at which the holders' targets add or give up that many.
LotCounts level_lots(const std::vector<PlannedHolder>& holders, Int128 lots, bool adds) {
  const auto traded_at = [&](const PlannedHolder& holder, Int128 price) {
    const Int128 missing = holder.target.units() / price - holder.lots;
    return std::clamp<Int128>(adds ? missing : -missing, 0, lots);
  };
  Int128 low = 1, high = std::ranges::max(holders, {}, &PlannedHolder::target).target.units() + 2;
  while (high - low > 1) {
    const Int128 price = low + (high - low) / 2;
    Int128 total = 0;
    for (const PlannedHolder& holder : holders) total += traded_at(holder, price);
    ((total >= lots) == adds ? low : high) = price;
  }
  LotCounts traded(holders.size());
  Int128 left = lots;
  for (const Int128 price : {adds ? high : low, adds ? low : high})  // the second one breaks the ties
    for (std::size_t i = 0; i < holders.size(); ++i) {
      const Int128 more = std::min(traded_at(holders[i], price) - traded[i], left);
      traded[i] += static_cast<std::int64_t>(more);
      left -= more;
    }
  return left == 0 ? traded : LotCounts();
}

LostOrder::LostOrder(const LostFill& one_fill, AdmissionContext& admission)
    : fill(one_fill),
      context(admission),
      fills(context.reading().state<Reconciliation>(context.account).restore->fills),
      at(std::ranges::find_if(fills, [&](const LostFill& other) { return is_own(other); })->at),
      past(past_investors(at, context)),
      lot(past.books.markets.at(fill.product).terms.lot) {
  for (const LostFill& other : fills)
    if (other.at <= at && !is_own(other) && !is_nearby(other)) record_lost_fee(past.books, other);
  lot_terms = current_lot_terms(past.books, fill.product);
  Quantity quantity;
  for (const LostFill& other : fills) {
    if (!is_own(other)) continue;
    quantity += other.quantity;
    if (const Booking* booking = assignment_of(other); booking && other.at <= at) past.take_out(*booking);
  }
  size = lots_in(quantity);
}

bool LostOrder::is_own(const LostFill& other) const {
  return other.number == fill.number || (!other.order.empty() && other.order == fill.order);
}

bool LostOrder::is_nearby(const LostFill& other) const {
  return std::abs(other.at - at) <= same_decision_ns && sign(other.quantity) == sign(fill.quantity);
}

bool LostOrder::is_sibling(const LostFill& other) const {
  return other.product == fill.product && is_nearby(other) && !is_own(other);
}

const Booking* LostOrder::assignment_of(const LostFill& other) const {
  return other.open || !other.alone ? nullptr : find_booking(past.books.bookings, {BookingKind::drift, other.drift});
}

std::vector<const Booking*> LostOrder::lost_payments() const {
  std::vector<const Booking*> payments;
  for (const auto& [serial, booking] : past.books.bookings.kept)
    if (serial > past.books.restore.bookings_before && is_flow(booking.id.kind) && !booking.reversed_by &&
        booking.value_at.value_or(booking.at) <= at)
      payments.push_back(&booking);
  return payments;
}

std::int64_t LostOrder::lots_of_decision() const {
  std::int64_t lots = size;
  for (const LostFill& other : fills)
    if (is_sibling(other) && other.open) lots += lots_in(other.quantity);
  return lots;
}

std::vector<DriftShare> LostOrder::shares_of_fill(const std::vector<PlannedHolder>& owners, LotCounts left) const {
  for (const LostFill& other : fills)
    if (const Booking* booking = is_own(other) ? assignment_of(other) : nullptr)
      for (std::size_t i = 0; i < left.size(); ++i)
        if (const auto row = booking->rows.find({owners[i].investor, owners[i].subscription}); row != booking->rows.end())
          left[i] -= std::min(lots_in(row->second.quantity), left[i]);
  if (sum_of_lots(left) == 0) return {};
  const LotCounts lots = lots_in_proportion(left, std::max<std::int64_t>(lots_in(fill.quantity), 1));
  std::vector<DriftShare> shares;
  Quantity rest = fill.quantity;
  for (std::size_t i = 0; i < lots.size(); ++i) {
    if (lots[i] == 0) continue;
    shares.push_back({owners[i].subscription, quantity_of(lots[i] * sign(fill.quantity)), {}});
    rest -= *shares.back().quantity;
  }
  *shares.front().quantity += rest;
  return shares;
}

}  // namespace tally::restoring

#include "node/client/lost_order.hpp"

#include <algorithm>
#include <ranges>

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

std::int64_t sum_of_lots(const LotCounts& lots) {
  return std::ranges::fold_left(lots | std::views::values, std::int64_t{0}, std::plus{});
}

// Divides `lots` like seats in a parliament: finds the price of a lot at which the claims' targets add or give up that many.
LotCounts level_lots(const std::vector<Claim>& claims, std::int64_t lots, bool adds) {
  constexpr Int128 resolution = Int128{1} << 32;  // so that a target can be a count of lots
  const auto traded_at = [&](const Claim& claim, Int128 price) {
    const Int128 missing = claim.target * resolution / price - claim.held;
    return static_cast<std::int64_t>(std::clamp<Int128>(adds ? missing : -missing, 0, std::min(claim.most, lots)));
  };
  Int128 low = 1, high = 2;
  for (const Claim& claim : claims) high = std::max(high, claim.target * resolution + 2);
  while (high - low > 1) {
    const Int128 price = low + (high - low) / 2;
    Int128 total = 0;
    for (const Claim& claim : claims) total += traded_at(claim, price);
    ((total >= lots) == adds ? low : high) = price;
  }
  LotCounts traded;
  std::int64_t left = lots;
  for (const Int128 price : {adds ? high : low, adds ? low : high})  // the second one breaks the ties
    for (const Claim& claim : claims) {
      const std::int64_t more = std::min(traded_at(claim, price) - traded[claim.subscription], left);
      traded[claim.subscription] += more;
      left -= more;
    }
  std::erase_if(traded, [](const auto& row) { return row.second == 0; });
  return traded;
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
  size = std::max<std::int64_t>(lots_in(quantity), 1);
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

bool LostOrder::has_opposite_trade() const {
  return std::ranges::any_of(fills, [&](const LostFill& other) {
    return other.product != fill.product && std::abs(other.at - at) <= same_decision_ns &&
           sign(other.quantity) != sign(fill.quantity);
  });
}

const Booking* LostOrder::assignment_of(const LostFill& other) const {
  return other.open || !other.alone ? nullptr : find_booking(past.books.bookings, {BookingKind::drift, other.drift});
}

std::int64_t LostOrder::lots_worth(Money value) const {
  return lot_terms.value > Money{} && value > Money{} ? static_cast<std::int64_t>(value.units() / lot_terms.value.units()) : 0;
}

std::vector<const Booking*> LostOrder::lost_payments() const {
  std::vector<const Booking*> payments;
  for (const auto& [serial, booking] : past.books.bookings.kept)
    if (is_flow(booking.id.kind) && !booking.reversed_by &&
        (serial > past.books.restore.bookings_before ||
         std::ranges::contains(past.books.plans.waiting, booking.key, &WaitingInvestment::key)))
      payments.push_back(&booking);
  return payments;
}

std::int64_t LostOrder::lots_of_decision() const {
  std::int64_t lots = size;
  for (const LostFill& other : fills)
    if (is_sibling(other) && other.open) lots += lots_in(other.quantity);
  return lots;
}

std::vector<DriftShare> LostOrder::shares_of_fill(LotCounts left) const {
  for (const LostFill& other : fills)
    if (const Booking* booking = is_own(other) ? assignment_of(other) : nullptr)
      for (const auto& [owner, row] : booking->rows) left[owner.second] -= std::min(lots_in(row.quantity), left[owner.second]);
  const std::int64_t wanted = std::max<std::int64_t>(lots_in(fill.quantity), 1), total = sum_of_lots(left);
  if (total < wanted) return {};
  std::vector<Share> rows;
  for (const auto& [name, weight] : left) rows.push_back({weight, 0, rows.size()});
  std::vector<std::int64_t> lots(rows.size());
  allot(rows, total, wanted, lots);
  std::vector<DriftShare> shares;
  Quantity rest = fill.quantity;
  for (const auto& [name, count] : std::views::zip(left | std::views::keys, lots)) {
    if (count == 0) continue;
    shares.push_back({name, quantity_of(count * sign(fill.quantity)), {}});
    rest -= *shares.back().quantity;
  }
  *shares.front().quantity += rest;
  return shares;
}

}  // namespace tally::restoring

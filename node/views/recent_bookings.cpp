// Lists the recent bookings that the treasury retains for `tally undo`, newest first. An empty filter matches everything.
#include "node/views/recent_bookings.hpp"

#include <algorithm>
#include <ranges>

#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/bookings/reversal.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

Money booked_amount(const Booking& booking) {
  if (is_flow(booking.id.kind)) return booking.rows.begin()->second.amount;
  Money amount;
  if (booking.id.kind == BookingKind::fee)
    for (const auto& [scope, fee] : booking.fees) amount -= fee.charged;
  else
    for (const auto& [owner, row] : booking.rows) amount += row.amount;
  return amount;
}

}  // namespace

std::vector<RecentBooking> recent_bookings(const TreasuryState& treasury, std::string_view kind, std::string_view investor) {
  std::vector<RecentBooking> rows;
  const auto is_named = [&](InvestorId one) { return one.text() == investor; };
  for (const auto& [serial, booking] : std::views::reverse(treasury.bookings.kept)) {
    if (!kind.empty() && kind != shape::enumerator_name(booking.id.kind)) continue;
    if (!investor.empty() && std::ranges::none_of(investors_in(booking), is_named)) continue;
    rows.push_back({booking.id.kind, booking.id.number, booking.at, booking_title(treasury, booking.id), booking.key,
                    booking.reversed_by.has_value()});
    if (is_flow(booking.id.kind)) rows.back().investor = booking.rows.begin()->second.investor;
    rows.back().amount = booked_amount(booking);
    rows.back().currency = booking.currency.empty() || is_flow(booking.id.kind) ? treasury.currency : booking.currency;
    rows.back().transfer = booking.transfer;
  }
  return rows;
}

}  // namespace tally

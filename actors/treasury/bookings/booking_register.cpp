// Adds, evicts and finds entries in the treasury's bounded register of recent, reversible bookings. A "fact" is a corporate
// action or a payment that is not a trade. A "drift" is a reconciliation break.
#include <algorithm>

#include "actors/treasury/bookings/booking_edits.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"
#include "actors/treasury/valuation.hpp"
#include "messages/shape.hpp"

namespace tally {
namespace {

void drop_booking(BookingRegister& bookings, std::uint64_t serial) {
  const Booking& booking = bookings.kept.at(serial);
  bookings.rows -= booking.rows.size() + booking.fees.size();
  bookings.serials.erase(booking.id);
  bookings.kept.erase(serial);
}

// A bar-driven clock reads zero until the first bar. Bookings made before then count as being as old as the first dated booking.
bool booking_register_is_over_limit(const BookingRegister& bookings, Time now) {
  if (bookings.kept.size() >= bookings_kept_max || bookings.rows > booking_rows_max) return true;
  if (now.ns < ns_per_day) return false;
  const auto dated = std::ranges::find_if(bookings.kept, [](const auto& kept) { return kept.second.at.ns >= ns_per_day; });
  return dated != bookings.kept.end() && now - dated->second.at > booking_age_max_ns;
}

}  // namespace

Booking* booking_with_serial(BookingRegister& bookings, std::uint64_t serial) {
  const auto found = bookings.kept.find(serial);
  return found == bookings.kept.end() ? nullptr : &found->second;
}

Booking* find_mutable_booking(BookingRegister& bookings, BookingId id) {
  const Booking* found = find_booking(bookings, id);
  return found ? &bookings.kept.at(bookings.serials.at(found->id)) : nullptr;
}

Booking& add_booking(BookingRegister& bookings, BookingId id, IdempotencyKey key, Time at) {
  while (booking_register_is_over_limit(bookings, at)) drop_booking(bookings, bookings.kept.begin()->first);
  std::uint64_t& newest = bookings.newest[id.kind];
  if (id.number == 0) id.number = newest + 1;
  newest = std::max(newest, id.number);
  if (const auto existing = bookings.serials.find(id); existing != bookings.serials.end())
    drop_booking(bookings, existing->second);
  bookings.serials[id] = ++bookings.count;
  return bookings.kept[bookings.count] = Booking{id, key, at};
}

BookedRow& booked_row(BookingRegister& bookings, Booking& booking, const CashOwnerKey& place) {
  const auto [row, is_new] = booking.rows.try_emplace(place, BookedRow{place.first});
  if (is_new) ++bookings.rows;
  return row->second;
}

BookedFee& booked_fee(BookingRegister& bookings, Booking& booking, const FeeBalance& balance) {
  const auto [fee, is_new] = booking.fees.try_emplace({balance.investor, balance.kind, balance.source},
                                                      BookedFee{balance.recipient, balance.rate, {}, balance.hurdle_rate()});
  if (is_new) ++bookings.rows;
  return fee->second;
}

const Booking* find_booking(const BookingRegister& bookings, BookingId id) {
  if (const auto serial = bookings.serials.find(id); serial != bookings.serials.end()) return &bookings.kept.at(serial->second);
  if (id.kind != BookingKind::drift) return nullptr;
  for (const auto& [serial, booking] : bookings.kept)
    if (booking.drift && id.number >= booking.drift->first_share &&
        id.number - booking.drift->first_share < booking.drift->shares.size())
      return &booking;
  return nullptr;
}

// The booking's contribution to each investor's equity, at the latest prices.
std::map<InvestorId, Money> equity_effect_of(const TreasuryState& state, const Booking& booking) {
  std::map<InvestorId, Money> equities;
  const auto fact =
      booking.id.kind == BookingKind::fact ? state.facts.records.find(booking.id.number) : state.facts.records.end();
  const bool is_split = fact != state.facts.records.end() && fact->second.fact.kind == FactKind::split;
  for (const auto& [place, row] : booking.rows) {
    Money value = row.amount;
    if (!row.product.empty()) {
      const HeldMarket& market = state.markets.at(row.product);
      const auto mark = booking.marks.find(row.product);
      // If the booking set the current price, the position without the booking is valued at the previous price.
      const bool set_price = mark != booking.marks.end() && mark->second.price && market.priced_at == mark->second.priced_after;
      if (set_price && is_split && mark->second.price != market.price) continue;
      value +=
          market_value(market, row.position_after) - notional(set_price ? *mark->second.price : market.price.value_or(Price{}),
                                                              row.position_after - row.quantity, market.multiplier);
    }
    equities[row.investor] += booking.currency.empty() ? value : in_account_currency(value, rate_of(state, booking.currency));
  }
  return equities;
}

std::string booking_name(BookingId id) { return std::string(shape::enumerator_name(id.kind)) + ' ' + std::to_string(id.number); }

std::uint32_t reversal_digest(BookingId id) { return static_cast<std::uint32_t>(fingerprint_of(booking_name(id))); }

// Excludes the timestamps, because each retry of an undated charge gets new ones.
std::uint32_t charge_digest(AccountFact charge) {
  charge.effective_at = {};
  charge.period_from.reset();
  return static_cast<std::uint32_t>(digest_of(charge));
}

}  // namespace tally

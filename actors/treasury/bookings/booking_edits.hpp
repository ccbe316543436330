// Mutators of the booking register, for use by event handlers. They maintain its index, row count and size limits.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// Both return null if the booking is not in the register.
Booking* booking_with_serial(BookingRegister& bookings, std::uint64_t serial);
Booking* find_mutable_booking(BookingRegister& bookings, BookingId id);

// If `id.number` is zero, the booking gets the next number of its kind.
Booking& add_booking(BookingRegister& bookings, BookingId id, IdempotencyKey key, Time at);

BookedRow& booked_row(BookingRegister& bookings, Booking& booking, const CashOwnerKey& place);
BookedFee& booked_fee(BookingRegister& bookings, Booking& booking, const FeeBalance& balance);

// booking_fees.cpp
void note_interest_day(TreasuryState& state, Time day_end);
void note_fee_payments(TreasuryState& state, const CashAttributed& cash);

}  // namespace tally

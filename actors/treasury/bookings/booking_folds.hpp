// Event handlers that maintain the booking register (booking_register.hpp), and queries on the register.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// The treasury calls these before it applies the event to its books.
void update_booking_register(TreasuryState& state, const InvestorLedgerUpdated& moved);
void update_booking_register(TreasuryState& state, const DriftDetected& found);
void update_booking_register(TreasuryState& state, const DriftResolved& resolved);
void update_booking_register(TreasuryState& state, const FactRecorded& recorded);
void update_booking_register(TreasuryState& state, const CashAttributed& cash);
void update_booking_register(TreasuryState& state, const PositionsConverted& event);
void update_booking_register(TreasuryState& state, const PositionsSettled& event);
void update_booking_register(TreasuryState& state, const FeesAssessed& assessed);
void update_booking_register(TreasuryState& state, const InvestorOpened& opened);

// The treasury calls these after it has applied the event.
void record_prices_after_booking(TreasuryState& state, std::uint64_t fact);
void restore_market(TreasuryState& state, const PositionsConverted& reversal);
void restore_holder(TreasuryState& state, const DriftResolved& reversal);

// Returns null if the booking is not in the register. For a drift, the number of any one share finds the whole assignment.
const Booking* find_booking(const BookingRegister& bookings, BookingId id);

// The investor's latest opening balance. Null if it was reversed or is no longer in the register.
const Booking* current_opening_balance(const BookingRegister& bookings, InvestorId investor);

// The booking's contribution to each investor's equity, at the latest prices.
std::map<InvestorId, Money> equity_effect_of(const TreasuryState& state, const Booking& booking);

// Whether the booking is an external cash flow. The first row of such a booking is the amount that entered or left the account.
constexpr bool is_flow(BookingKind kind) {
  return kind == BookingKind::opening || kind == BookingKind::deposit || kind == BookingKind::withdrawal;
}

// Whether the booking gives one listed fill of a restore to its owners.
inline bool assigns_lost_fill(const Booking& booking) { return booking.drift && booking.drift->cause.starts_with("lost fill "); }

// A display name, such as "deposit 3".
std::string booking_name(BookingId id);

// The content digest that is stored with the idempotency key of a reversal, or of a charge that awaits approval.
std::uint32_t reversal_digest(BookingId id);
std::uint32_t charge_digest(AccountFact charge);

}  // namespace tally

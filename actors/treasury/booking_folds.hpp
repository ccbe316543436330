// The upkeep of the booking register, and queries on it.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// The treasury calls these before it folds the event into its books.
void note_booking(TreasuryState& state, const InvestorLedgerUpdated& moved);
void note_booking(TreasuryState& state, const DriftDetected& found);
void note_booking(TreasuryState& state, const DriftResolved& resolved);
void note_booking(TreasuryState& state, const FactRecorded& recorded);
void note_booking(TreasuryState& state, const CashAttributed& cash);
void note_booking(TreasuryState& state, const PositionsConverted& event);
void note_booking(TreasuryState& state, const PositionsSettled& event);
void note_booking(TreasuryState& state, const FeesAssessed& assessed);
void note_booking(TreasuryState& state, const InvestorOpened& opened);

// And these afterwards.
void note_marks_after(TreasuryState& state, std::uint64_t fact);
void restore_market(TreasuryState& state, const PositionsConverted& reversal);
void restore_holder(TreasuryState& state, const DriftResolved& reversal);

// Null if it is not kept. The number of a drift's share finds the whole assignment.
const Booking* find_booking(const BookingRegister& bookings, BookingId id);

// The investor's newest opening balance. Null if it was reversed, or is not kept.
const Booking* standing_opening(const BookingRegister& bookings, InvestorId investor);

// The booking's part of each investor's equity, at the newest prices.
std::map<InvestorId, Money> equity_from(const TreasuryState& state, const Booking& booking);

// Its first row is the amount that entered or left the account.
constexpr bool is_flow(BookingKind kind) {
  return kind == BookingKind::opening || kind == BookingKind::deposit || kind == BookingKind::withdrawal;
}

// "deposit 3"
std::string booking_name(BookingId id);

// The content that is stored with the key of a reversal, or of a charge that waits for approval.
std::uint32_t reversal_digest(BookingId id);
std::uint32_t charge_digest(AccountFact charge);

}  // namespace tally

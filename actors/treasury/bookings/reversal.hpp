// The treasury's decisions on reversals, and on bookings that wait for a second operator's approval.
//
// A reversal is all-or-nothing. It undoes the booking's changes, and the fees and interest that have accrued on them since.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

std::set<InvestorId> investors_in(const Booking& booking);

// A short description, such as "90,000.00 by ann" or "split of SPY".
std::string booking_title(const TreasuryState& state, BookingId id);

std::string value_date_text(const TreasuryState& state, std::optional<Time> value_at);  // ", value date 2026-03-01", or empty

BookingReversed reversal_of(const TreasuryState& state, const ReverseBooking& command, const Booking& booking, Time now);

// Returns why the booking cannot be reversed now, if it cannot (reversal_checks.cpp). A withdrawal that was sent can be reversed
// only if it is rebooked to an investor.
std::optional<FactRefusal> check_booking_reversal(const TreasuryState& state, BookingId id, InvestorId rebooked_to = {});

// The part of that check which concerns a fact's record alone.
std::optional<FactRefusal> check_fact_record(const TreasuryState& state, std::uint64_t number);
bool has_moved_positions(const FactRecord& record);

// opening_reversal.cpp
std::optional<FactRefusal> check_opening_reversal(const TreasuryState& state, const Booking& opening);
void emit_opening_reversal(const TreasuryState& state, const Booking& opening, TreasuryDraft& draft);

// The interest accrued in the account's currency since the broker's last posting.
Money accrued_interest(const TreasuryState& state, InvestorId investor);

// Corrects facts, fees and interest once the investor or the reconciliation has booked a reversal.
void correct_after_reversal(const InvestorLedgerUpdated& reversal, TreasuryDraft& draft);
void correct_after_reversal(const DriftResolved& reversal, TreasuryDraft& draft);

// Returns true if the command has been handled here, because the charge needs a second operator's approval (held_bookings.cpp).
bool hold_large_charge(const TreasuryState& state, const BookFact& command, TreasuryDraft& draft);
void hold_booking(const TreasuryState& state, BookingHeld held, TreasuryDraft& draft);

// Validates the reversal, and emits all its events or none.
std::optional<FactRefusal> reverse_booking(const ReverseBooking& command, TreasuryDraft& draft);

}  // namespace tally

// Reversal of the position changes made by a fact (a corporate action).
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

// Refuses if a position that the booking changed was traded or changed again since.
std::optional<FactRefusal> check_positions_unchanged(const TreasuryState& state, const Booking& booking);

// The same check for a booked fact, which must also still be in the booking register.
std::optional<FactRefusal> check_position_reversal(const TreasuryState& state, std::uint64_t number);

// Emits one PositionsConverted for each product. It does not change the fact's record.
void emit_position_reversal(const TreasuryState& state, std::uint64_t number, TreasuryDraft& draft);

// A refusal that names the booking that must be reversed first. `why` follows the booking's name in the message.
FactRefusal reverse_first(BookingId later, const std::string& why);

}  // namespace tally

// The bookings that the treasury still keeps for a reversal, as `tally undo` and the API list them.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

struct RecentBooking {
  BookingKind kind = BookingKind::deposit;
  std::uint64_t number = 0;
  Time at{};
  std::string title{};
  IdempotencyKey key{};
  bool reversed = false;
  InvestorId investor{};  // set for a deposit, a withdrawal or an opening balance
  Money amount{};         // a withdrawal or a cost is negative
  std::string currency{};
  std::uint64_t transfer = 0;  // the same payment in the list of transfers
};
BOOST_DESCRIBE_STRUCT(RecentBooking, (), (kind, number, at, title, key, reversed, investor, amount, currency, transfer))

// Newest first. An empty filter matches everything.
std::vector<RecentBooking> recent_bookings(const TreasuryState& treasury, std::string_view kind, std::string_view investor);

}  // namespace tally

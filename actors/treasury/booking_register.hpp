// The treasury's recent bookings, each with everything that its reversal must take back.
#pragma once

#include <map>

#include "actors/treasury/fee_register.hpp"
#include "messages/reversals.hpp"

namespace tally {

inline constexpr std::size_t bookings_kept_max = 1'000;  // of each kind
inline constexpr std::size_t booking_rows_max = 20'000;  // in those of one kind, apart from the newest
inline constexpr std::size_t bookings_held_max = 32;

// The sum of a booking's rows for one subscription, or for an investor's unallotted cash.
struct BookedRow {
  InvestorId investor{};
  ProductId product{};
  Money amount{};  // cash and receivables less payables, after `fee`
  Money fee{};
  Quantity quantity{};
  // The holder's state, which shows a later trade.
  Quantity position_after{};
  Time traded_before{};
  Time traded_after{};
};
BOOST_DESCRIBE_STRUCT(BookedRow, (), (investor, product, amount, fee, quantity, position_after, traded_before, traded_after))

// A product's price before a booking, with the fields of HeldMarket.
struct BookedMark {
  std::optional<Price> price{};
  Time priced_at{};
  Time marked_at{};
  std::optional<Price> price_after{};  // while this and the next still hold, no newer price has arrived
  Time priced_after{};
  std::optional<Time> jumped_at{};  // of a price jump that the booking explained
  Price jumped_from{};
  Price jumped_to{};
};
BOOST_DESCRIBE_STRUCT(BookedMark, (), (price, priced_at, marked_at, price_after, priced_after, jumped_at, jumped_from, jumped_to))

// The change of one fee balance that a booking has caused.
struct BookedFee {
  InvestorId recipient{};
  Ratio rate{};
  Money high_water_mark{};  // apart from the amount of a deposit or a withdrawal
  Money charged{};
  Money accrued{};  // the management fee on the equity that the booking added, for the days since
};
BOOST_DESCRIBE_STRUCT(BookedFee, (), (recipient, rate, high_water_mark, charged, accrued))

struct Booking {
  std::uint64_t order = 0;  // among the bookings of all kinds
  IdempotencyKey key{};
  Time at{};
  std::string currency{};  // of the rows; empty: the account's
  std::map<std::pair<InvestorId, SubscriptionId>, BookedRow> rows{};
  std::map<ProductId, BookedMark> marks{};
  std::map<FeeScope, BookedFee> fees{};
  std::map<std::pair<InvestorId, SubscriptionId>, Money> fees_paid{};  // by the place that paid them
  std::map<InvestorId, Money> interest{};                              // accrued on the booking's cash since the last posting
  Boxed<DriftAssignment> drift{};
  std::uint64_t transfer = 0;
  bool sent = false;  // a withdrawal has left the broker
  bool reversed = false;
};
BOOST_DESCRIBE_STRUCT(Booking, (),
                      (order, key, at, currency, rows, marks, fees, fees_paid, interest, drift, transfer, sent, reversed))

struct BookingRegister {
  std::uint64_t count = 0;
  std::map<BookingKind, std::map<std::uint64_t, Booking>> kept{};
  std::map<BookingKind, std::uint64_t> rows{};  // at least as many as `kept` has
  std::optional<BookingId> assessing{};         // the booking that the next fee rows belong to
  std::map<std::uint64_t, DriftAssignment> open_drifts{};
  std::vector<BookingHeld> held{};
  std::optional<Money> approval_above{};  // none: second approval is off
  KeyFingerprints keys{};                 // of reversals, each with its booking
};
BOOST_DESCRIBE_STRUCT(BookingRegister, (), (count, kept, rows, assessing, open_drifts, held, approval_above, keys))

}  // namespace tally

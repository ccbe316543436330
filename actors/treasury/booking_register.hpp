// The treasury's recent bookings, each with everything that its reversal must take back.
#pragma once

#include <map>

#include "actors/treasury/fee_register.hpp"
#include "messages/reversals.hpp"

namespace tally {

// The oldest bookings are dropped first, so every booking that follows a kept one is kept too.
inline constexpr std::size_t bookings_kept_max = 4'000;
inline constexpr std::size_t booking_rows_max = 100'000;
inline constexpr std::int64_t booking_age_max_ns = 400 * ns_per_day;
inline constexpr std::size_t bookings_held_max = 32;

// The sum of a booking's rows for one subscription, or for an investor's unallotted cash.
struct BookedRow {
  InvestorId investor{};
  ProductId product{};
  Money amount{};  // cash and receivables less payables, after `fee`
  Money fee{};
  Money converted{};  // of an opening balance: the change of its cash in the account's currency, for its foreign cash
  Quantity quantity{};
  // The holder's state, which shows a later trade.
  Quantity position_after{};
  Time traded_before{};
  Time traded_after{};
};
BOOST_DESCRIBE_STRUCT(BookedRow, (),
                      (investor, product, amount, fee, converted, quantity, position_after, traded_before, traded_after))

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

// One fee that a booking has charged.
struct BookedFee {
  InvestorId recipient{};
  Ratio rate{};
  Money charged{};
  Ratio hurdle_rate{};
};
BOOST_DESCRIBE_STRUCT(BookedFee, (), (recipient, rate, charged, hurdle_rate))

using CashPlace = std::pair<InvestorId, SubscriptionId>;

struct ImportedLot {
  ExecutionId name{};
  SubscriptionId subscription{};
  ProductId product{};
  OpeningLot lot{};
};
BOOST_DESCRIBE_STRUCT(ImportedLot, (), (name, subscription, product, lot))

struct Booking {
  BookingId id{};
  IdempotencyKey key{};
  Time at{};
  std::string currency{};  // of the rows; empty: the account's
  std::map<CashPlace, BookedRow> rows{};
  std::map<ProductId, BookedMark> marks{};  // of the products in which a fact changed positions
  std::map<FeeScope, BookedFee> fees{};
  std::map<CashPlace, Money> fees_paid{};
  Money interest{};  // accrued on a deposit or a withdrawal since, on days that AccrualLedger does not have
  Boxed<DriftAssignment> drift{};
  std::uint64_t transfer = 0;
  bool sent = false;  // an operator has ordered the withdrawal at the broker
  std::optional<IdempotencyKey> reversed_by{};
  std::uint64_t assessment = 0;    // that charged `fees`
  std::optional<Time> value_at{};  // of a deposit or a withdrawal, if it is not `at`
  Money high_water_mark{};         // this and the next, of an opening balance
  std::vector<ImportedLot> lots{};
  bool pending = false;  // its transfer is open
  Money overdraft{};     // of the free cash before a deposit
};
BOOST_DESCRIBE_STRUCT(Booking, (),
                      (id, key, at, currency, rows, marks, fees, fees_paid, interest, drift, transfer, sent, reversed_by,
                       assessment, value_at, high_water_mark, lots, pending, overdraft))

// A serial number orders the bookings of all kinds.
struct BookingRegister {
  std::uint64_t count = 0;
  std::map<std::uint64_t, Booking> kept{};  // by serial number
  std::map<BookingId, std::uint64_t> serials{};
  std::map<BookingKind, std::uint64_t> newest{};     // the highest number of each kind
  std::uint64_t rows = 0;                            // rows and fees in `kept`
  std::uint64_t compared = 0;                        // `count` when the broker last reported its balance
  std::uint64_t assessing = 0;                       // the booking that the next fee payments belong to
  std::map<InvestorId, std::uint64_t> unassessed{};  // withdrawals whose fee assessment follows
  std::map<std::uint64_t, DriftAssignment> open_drifts{};
  std::vector<BookingHeld> held{};
  std::optional<Money> approval_above{};  // none: second approval is off
  KeyFingerprints keys{};                 // of reversals and held charges, each with its content
};
BOOST_DESCRIBE_STRUCT(BookingRegister, (),
                      (count, kept, serials, newest, rows, compared, assessing, unassessed, open_drifts, held, approval_above,
                       keys))

}  // namespace tally

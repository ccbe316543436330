// The register of the treasury's recent bookings, with the data needed to reverse each of them.
#pragma once

#include <map>

#include "actors/treasury/fees/fee_register.hpp"
#include "messages/reversals.hpp"

namespace tally {

// The oldest bookings are dropped first, so the register has no gaps.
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
  Money converted{};  // opening balance only: the change in account-currency cash from converting to its foreign cash
  Quantity quantity{};
  // The holder's position and last trade times, used to detect a trade after the booking.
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
  std::optional<Price> price_after{};  // if the market still has `price_after` and `priced_after`, no newer price has arrived
  Time priced_after{};
  std::optional<Time> jumped_at{};  // time of a price jump that the booking explained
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

using CashOwnerKey = std::pair<InvestorId, SubscriptionId>;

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
  std::string currency{};  // currency of the rows; empty for the account's currency
  std::map<CashOwnerKey, BookedRow> rows{};
  std::map<ProductId, BookedMark> marks{};  // for each product whose positions a corporate action changed
  std::map<FeeScope, BookedFee> fees{};
  std::map<CashOwnerKey, Money> fees_paid{};
  Money interest{};  // interest accrued on this deposit or withdrawal, on days that AccrualLedger does not cover
  Boxed<DriftAssignment> drift{};
  std::uint64_t transfer = 0;
  bool sent = false;  // an operator has ordered the withdrawal at the broker
  std::optional<IdempotencyKey> reversed_by{};
  std::uint64_t assessment = 0;    // number of the assessment that charged `fees`
  std::optional<Time> value_at{};  // value date of a deposit or withdrawal, if it differs from `at`
  Money high_water_mark{};         // opening balance only, like `lots`
  std::vector<ImportedLot> lots{};
  bool pending = false;  // its transfer is open
  Money overdraft{};     // deposit only: how far the free cash was overdrawn before it, plus the overdue fees paid since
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
  std::optional<Money> approval_above{};  // empty if second approval is off
  KeyFingerprints keys{};                 // idempotency keys of reversals and held charges, with content digests
};
BOOST_DESCRIBE_STRUCT(BookingRegister, (),
                      (count, kept, serials, newest, rows, compared, assessing, unassessed, open_drifts, held, approval_above,
                       keys))

}  // namespace tally

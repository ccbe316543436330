// Messages that reverse or amend a booking. Nothing is edited in place: ordinary ledger events with the opposite amounts follow.
// The treasury, which accepts these commands, is the entity that oversees the account's cash.
#pragma once

#include "messages/accounting.hpp"
#include "messages/fees.hpp"
#include "messages/instructions.hpp"
#include "messages/lifecycle.hpp"
#include "messages/orders.hpp"
#include "messages/payments.hpp"
#include "messages/plans.hpp"

namespace tally {

enum class BookingKind : std::uint8_t { deposit, withdrawal, fact, drift, fee, opening };
BOOST_DESCRIBE_ENUM(BookingKind, deposit, withdrawal, fact, drift, fee, opening)

// A fact (corporate action or non-trade payment) and a drift (reconciliation break) keep their own numbers. Other bookings are
// numbered per kind within the account.
struct BookingId {
  BookingKind kind = BookingKind::deposit;
  std::uint64_t number = 0;
  auto operator<=>(const BookingId&) const = default;
};
BOOST_DESCRIBE_STRUCT(BookingId, (), (kind, number))

// ---- commands ----
struct ReverseBooking {
  static constexpr About about{440, 1, Layer::command, "pnl.ledger", "key", all_fields, Speaker::person, 7};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  BookingKind kind = BookingKind::deposit;
  std::uint64_t number = 0;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(ReverseBooking, (), (key, by, kind, number, reason))

// A booking with a value date, or the correction of one. Interest and fees are computed again, and past trades stay as they are.
//
//   deposit, withdrawal   books `amount`, which reached or left the broker on `date`
//   with a `number`       moves that deposit or withdrawal to `investor`, and to `date` if it is given
//   fee                   applies `terms` from `date` on
//   opening               corrects the imported `high_water_mark` of `investor`, or the `cost` of a lot of `product`
struct AmendBooks {
  static constexpr About about{545, 1, Layer::command, "pnl.ledger", "key", 3, Speaker::person, 8};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  BookingKind kind = BookingKind::deposit;
  InvestorId investor{};
  Money amount{};
  std::string date{};  // such as 2026-03-01, in the account's time zone
  std::uint64_t number = 0;
  std::string reason{};  // required for a correction
  std::vector<FeeTerms> terms{};
  Boxed<Money> high_water_mark{};
  ProductId product{};
  std::optional<Price> cost{};  // per unit, as in the imported table
  std::uint32_t lot = 0;        // the n-th imported lot of the product; 0: the only one
  Boxed<CostPeriod> period{};   // written by the command queue for fee terms: the ledger since the day before `date`
};
BOOST_DESCRIBE_STRUCT(AmendBooks, (),
                      (key, by, kind, investor, amount, date, number, reason, terms, high_water_mark, product, cost, lot, period))

// ---- events ----
// The treasury has accepted an amendment. This event moves no money. The investor books a deposit or a withdrawal.
struct BooksAmended {
  static constexpr About about{546, 1, Layer::system, "pnl.ledger", "key", all_fields, Speaker::shard, 8};
  IdempotencyKey key;
  OperatorId by;
  BookingKind kind = BookingKind::deposit;
  InvestorId investor{};
  std::string title{};
  std::string reason{};
  std::uint64_t digest = 0;  // hash of the command, to recognize a retry
  Time at{};
  Money amount{};                  // the change of the investor's cash
  std::optional<Time> value_at{};  // none: now
  bool rebooked = false;
  std::optional<Money> high_water_mark{};  // the corrected value for the opening balance, if any
};
BOOST_DESCRIBE_STRUCT(BooksAmended, (),
                      (key, by, kind, investor, title, reason, digest, at, amount, value_at, rebooked, high_water_mark))

struct AssignedShare {
  InvestorId investor;
  SubscriptionId subscription;  // empty: the investor's unallotted cash
  Quantity quantity;
  Money amount;  // share of a cash drift, in DriftAssignment::cash_currency
};
BOOST_DESCRIBE_STRUCT(AssignedShare, (), (investor, subscription, quantity, amount))

// A drift and its assignment. The fields are those of DriftDetected and DriftResolved.
struct DriftAssignment {
  DriftKind kind = DriftKind::position;
  ProductId product{};
  Money amount{};
  std::string currency{};
  std::string cause{};
  DriftOrigin origin{};
  Price price{};
  std::string cash_currency{};
  std::uint64_t first_share = 0;  // the shares were assigned as consecutive drifts, from this number on
  std::vector<AssignedShare> shares{};
};
BOOST_DESCRIBE_STRUCT(DriftAssignment, (),
                      (kind, product, amount, currency, cause, origin, price, cash_currency, first_share, shares))

// The treasury has accepted a reversal. This event moves no money. The entity that made the booking emits its opposite.
struct BookingReversed {
  static constexpr About about{441, 2, Layer::system, "pnl.ledger", "key", 11, Speaker::shard, 8, {{{7, 11}}}};
  IdempotencyKey key;
  OperatorId by;
  BookingId booking;
  std::string title;
  std::string reason;
  Time booked_at;
  Time at;
  InvestorId investor{};       // set for a deposit or a withdrawal
  Money amount{};              // the change of that investor's cash
  std::uint64_t transfer = 0;  // number of the related transfer, or 0
  Boxed<DriftAssignment> drift{};
  std::optional<Time> value_at{};  // value date of the original booking
  InvestorId rebooked_to{};        // gets the deposit or the withdrawal instead
};
BOOST_DESCRIBE_STRUCT(BookingReversed, (),
                      (key, by, booking, title, reason, booked_at, at, investor, amount, transfer, drift, value_at, rebooked_to))

// A command that the treasury keeps until a second operator has approved it.
struct BookingHeld {
  static constexpr About about{
      442, 4, Layer::system, "pnl.transfer", "key at", 12, Speaker::shard, 10, {{{7, 12}, {8, 15}, {9, 17}}}};
  IdempotencyKey key;
  OperatorId by;
  std::string title;
  Money amount;  // for a charge, its amount in the account currency
  Time at;
  std::optional<BookingId> reverses{};
  std::string reason{};
  Boxed<AccountFact> charge{};
  std::optional<std::vector<FactHolder>> holders{};  // holders, period and undated are as in BookFact
  Boxed<CostPeriod> period{};
  bool undated = false;
  Boxed<ImportBalances> opening{};        // stored without a schema version
  Boxed<SetInstructions> instructions{};  // stored without a schema version
  Boxed<AmendBooks> amendment{};
  Boxed<WriteOffShortfall> write_off{};
  Boxed<SetPlan> plan{};
  Boxed<FollowPlan> following{};
  std::vector<Payment> deposits{};
};
BOOST_DESCRIBE_STRUCT(BookingHeld, (),
                      (key, by, title, amount, at, reverses, reason, charge, holders, period, undated, opening, instructions,
                       amendment, write_off, plan, following, deposits))

// The treasury no longer keeps a held booking: it was executed, denied, cancelled or has expired.
struct BookingReleased {
  static constexpr About about{443, 1, Layer::system, "pnl.transfer", "transfer", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  std::uint64_t transfer = 0;
  std::string denial;  // why it was no longer valid when it was approved; otherwise empty
};
BOOST_DESCRIBE_STRUCT(BookingReleased, (), (key, transfer, denial))

}  // namespace tally

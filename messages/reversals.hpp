// The reversal of a booking. Nothing is edited in place: ordinary ledger events with the opposite amounts follow.
#pragma once

#include "messages/accounting.hpp"
#include "messages/lifecycle.hpp"
#include "messages/orders.hpp"

namespace tally {

enum class BookingKind : std::uint8_t { deposit, withdrawal, fact, drift, fee, opening };
BOOST_DESCRIBE_ENUM(BookingKind, deposit, withdrawal, fact, drift, fee, opening)

// A fact and a drift have their own number. Any other booking is the n-th of its kind in the account.
struct BookingId {
  BookingKind kind = BookingKind::deposit;
  std::uint64_t number = 0;
  auto operator<=>(const BookingId&) const = default;
};
BOOST_DESCRIBE_STRUCT(BookingId, (), (kind, number))

// ---- commands ----
struct ReverseBooking {
  static constexpr About about{440, 1, Layer::command, "pnl.ledger", "key", all_fields, Speaker::person, 7};
  IdempotencyKey key;
  OperatorId by;
  BookingKind kind = BookingKind::deposit;
  std::uint64_t number = 0;
  std::string reason;
};
BOOST_DESCRIBE_STRUCT(ReverseBooking, (), (key, by, kind, number, reason))

// ---- events ----
struct AssignedShare {
  InvestorId investor;
  SubscriptionId subscription;  // empty: the investor's unallotted cash
  Quantity quantity;
  Money amount;  // of a cash drift, in DriftAssignment::cash_currency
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
  static constexpr About about{441, 1, Layer::system, "pnl.ledger", "key", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  OperatorId by;
  BookingId booking;
  std::string title;
  std::string reason;
  Time booked_at;
  Time at;
  InvestorId investor{};       // of a deposit or a withdrawal
  Money amount{};              // the change of that investor's cash
  std::uint64_t transfer = 0;  // that tracked it; 0: none
  Boxed<DriftAssignment> drift{};
};
BOOST_DESCRIBE_STRUCT(BookingReversed, (), (key, by, booking, title, reason, booked_at, at, investor, amount, transfer, drift))

// A reversal, a charge or an import that the treasury keeps until a second operator has approved it.
struct BookingHeld {
  static constexpr About about{442, 1, Layer::system, "pnl.transfer", "key at", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  OperatorId by;
  std::string title;
  Money amount;  // of a charge, in the account's currency
  Time at;
  std::optional<BookingId> reverses{};
  std::string reason{};
  Boxed<AccountFact> charge{};
  std::optional<std::vector<FactHolder>> holders{};  // these three as in BookFact
  Boxed<CostPeriod> period{};
  bool undated = false;
  Boxed<ImportBalances> opening{};  // stored without its version
};
BOOST_DESCRIBE_STRUCT(BookingHeld, (), (key, by, title, amount, at, reverses, reason, charge, holders, period, undated, opening))

// The treasury no longer keeps a held booking: it was executed, denied, cancelled or has expired.
struct BookingReleased {
  static constexpr About about{443, 1, Layer::system, "pnl.transfer", "transfer", all_fields, Speaker::shard, 7};
  IdempotencyKey key;
  std::uint64_t transfer = 0;
  std::string denial;  // why it was no longer valid when it was approved; otherwise empty
};
BOOST_DESCRIBE_STRUCT(BookingReleased, (), (key, transfer, denial))

}  // namespace tally

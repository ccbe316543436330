// Messages that keep one investor from spending, losing or withdrawing another investor's money: ceilings, the clearance of
// payouts, shortfalls, loss limits, and the venue's restrictions on shorts and credit. The treasury is the entity that oversees
// the account's cash.
#pragma once

#include "messages/plan_terms.hpp"

namespace tally {

// ---- commands ----
// An operator sets the highest leverage and risk fraction that an investor may choose. Subscriptions above it are lowered.
struct SetInvestorCeiling {
  static constexpr About about{170, 1, Layer::command, "system.subscription", "investor key", 3, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  std::optional<Ratio> leverage_max{};  // none: unchanged
  std::optional<Ratio> risk_fraction{};
};
BOOST_DESCRIBE_STRUCT(SetInvestorCeiling, (), (key, by, investor, leverage_max, risk_fraction))

// Ends a withdrawal that is waiting for its payout. Cash that was already raised stays in the investor's free cash.
struct CancelWithdrawal {
  static constexpr About about{171, 1, Layer::command, "pnl.ledger", "investor key", all_fields, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  InvestorId investor;
};
BOOST_DESCRIBE_STRUCT(CancelWithdrawal, (), (key, investor))

// An operator states that a jump in a product's price was a market move and not a stock split.
struct ConfirmPrice {
  static constexpr About about{172, 1, Layer::command, "system.reconciliation", "key", all_fields, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  ProductId product;
};
BOOST_DESCRIBE_STRUCT(ConfirmPrice, (), (key, by, product))

// Charges an investor's negative equity to the guarantor, and the rest to the other investors. BookingHeld stores this command
// without its version.
struct WriteOffShortfall {
  static constexpr About about{540, 1, Layer::command, "pnl.shortfall", "key", 4, Speaker::person, 8};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  std::string reason;
  bool undo = false;  // reverses the investor's last write-off instead
};
BOOST_DESCRIBE_STRUCT(WriteOffShortfall, (), (key, by, investor, reason, undo))

// An operator states that the broker will post no more borrow fees or interest for the investor's past days.
struct ReleaseReserve {
  static constexpr About about{541, 1, Layer::command, "pnl.payout", "key", all_fields, Speaker::person, 8};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
};
BOOST_DESCRIBE_STRUCT(ReleaseReserve, (), (key, by, investor))

// Whether the account can be short or borrow cash at its venue. A venue that never reports this allows both.
struct VenuePermissionsReported {
  static constexpr About about{173, 1, Layer::command, "system.venue", "account", 1, Speaker::venue, 6};
  AccountId account;
  bool allows_short = true;
  bool allows_credit = true;
};
BOOST_DESCRIBE_STRUCT(VenuePermissionsReported, (), (account, allows_short, allows_credit))

// ---- events ----
struct InvestorCeilingSet {
  static constexpr About about{174, 1, Layer::ledger, "system.subscription", "investor key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  std::optional<Ratio> leverage_max;  // none: unchanged
  std::optional<Ratio> risk_fraction;
  Time at;
};
BOOST_DESCRIBE_STRUCT(InvestorCeilingSet, (), (key, by, investor, leverage_max, risk_fraction, at))

// Followed by the withdrawal's WithdrawalSettled, with nothing paid.
struct WithdrawalCancelled {
  static constexpr About about{175, 2, Layer::ledger, "pnl.ledger", "investor key", 4, Speaker::shard, 9, {{{6, 4}}}};
  IdempotencyKey key;
  InvestorId investor;
  IdempotencyKey withdrawal;
  Time at;
  std::vector<SubscriptionId> subscriptions{};  // those that were still to release cash, ascending
};
BOOST_DESCRIBE_STRUCT(WithdrawalCancelled, (), (key, investor, withdrawal, at, subscriptions))

struct PriceConfirmed {
  static constexpr About about{176, 1, Layer::ledger, "system.reconciliation", "key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  OperatorId by;
  ProductId product;
  Price price;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PriceConfirmed, (), (key, by, product, price, at))

// The permissions of the venue and of the operator. They are passed to every subscription when they change, and to each new one
// while something is forbidden.
struct VenuePermissionsApplied {
  static constexpr About about{177, 2, Layer::ledger, "system.venue", "number", 4, Speaker::shard, 12, {{{6, 4}}}};
  std::uint64_t number = 0;  // sequence number within the account
  bool allows_short = true;
  bool allows_credit = true;
  std::vector<SubscriptionId> subscriptions;  // ascending
  LoanKinds uncovered{};                      // denied until an operator has chosen who covers a shortfall
};
BOOST_DESCRIBE_STRUCT(VenuePermissionsApplied, (), (number, allows_short, allows_credit, subscriptions, uncovered))

// An investor requests the treasury's clearance: before a withdrawal sells anything, and again before it is paid.
struct PayoutRequested {
  static constexpr About about{178, 3, Layer::ledger, "pnl.payout", "investor key", 6, Speaker::shard, 10, {{{6, 6}, {8, 7}}}};
  IdempotencyKey key;  // the withdrawal's key
  InvestorId investor;
  Money amount;
  Money minimum_unit = one_cent;
  bool immediate = false;
  bool deniable = false;  // the withdrawal has had no effect yet, so it can still be denied
  bool raised = false;    // nothing more has to be sold, so only the payment remains
  bool partial = false;   // an immediate withdrawal leaves some equity, so waiting entries stay
};
BOOST_DESCRIBE_STRUCT(PayoutRequested, (), (key, investor, amount, minimum_unit, immediate, deniable, raised, partial))

struct ProductMark {
  ProductId product;
  Price price;
  Price rate{};  // exchange rate of the product's currency, or zero if none
};
BOOST_DESCRIBE_STRUCT(ProductMark, (), (product, price, rate))

// The treasury permits the payout. The clearance is valid only within the chain of events caused by the same input.
struct PayoutCleared {
  static constexpr About about{
      179, 4, Layer::ledger, "pnl.payout", "investor key", 4, Speaker::shard, 11, {{{6, 4}, {8, 5}, {10, 9}}}};
  IdempotencyKey key;
  InvestorId investor;
  Money held_back;                 // the part of the investor's equity that must stay in the account
  std::vector<ProductMark> marks;  // prices of the products that the investor holds
  bool sales_only = false;         // positions may be sold, but the payment must wait for a cash reconciliation
  std::vector<LotTerms> lots{};    // of an immediate withdrawal; ascending by product
  Boxed<InvestmentPlan> plan{};    // this and the next two fields are set only if its investor follows a plan
  std::vector<SourceDirection> sources{};
  Money pending_deposits{};         // free cash that has not reached the broker
  std::vector<FixedCosts> costs{};  // of the products in `lots` that have any
};
BOOST_DESCRIBE_STRUCT(PayoutCleared, (),
                      (key, investor, held_back, marks, sales_only, lots, plan, sources, pending_deposits, costs))

enum class PayoutHoldAction : std::uint8_t { deny, wait, query_broker };
BOOST_DESCRIBE_ENUM(PayoutHoldAction, deny, wait, query_broker)

// A payout cannot be cleared. Unless the withdrawal is denied, it waits, and the treasury clears it when the cause has gone. With
// MARKET_CLOSED, a subscription reports that its sale waits for the open.
struct PayoutHeld {
  static constexpr About about{180, 1, Layer::ledger, "pnl.payout", "investor key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  InvestorId investor;
  RuleId rule;
  std::string reason;
  PayoutHoldAction action = PayoutHoldAction::wait;
};
BOOST_DESCRIBE_STRUCT(PayoutHeld, (), (key, investor, rule, reason, action))

// The markets of these subscriptions are closed at a withdrawal's clearance, so any sale for it waits.
struct ClosedMarketsNoted {
  static constexpr About about{590, 1, Layer::risk, "pnl.payout", "investor key", all_fields, Speaker::shard, 9};
  IdempotencyKey key;  // the withdrawal's key
  InvestorId investor;
  std::vector<SubscriptionId> subscriptions;  // ascending
};
BOOST_DESCRIBE_STRUCT(ClosedMarketsNoted, (), (key, investor, subscriptions))

// An investor's equity has become negative, or is no longer negative.
struct ShortfallUpdated {
  static constexpr About about{181, 1, Layer::ledger, "pnl.shortfall", "investor at amount", all_fields, Speaker::shard, 6};
  InvestorId investor;
  Money amount;                               // the current shortfall, or zero once it is covered
  std::vector<SubscriptionId> subscriptions;  // the investor's subscriptions, which cannot enter until it is covered
  Time at;
};
BOOST_DESCRIBE_STRUCT(ShortfallUpdated, (), (investor, amount, subscriptions, at))

// The CashAttributed that follows moves the money.
struct ShortfallWrittenOff {
  static constexpr About about{542, 1, Layer::system, "pnl.shortfall", "key", all_fields, Speaker::shard, 8};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  Money amount;  // < 0: the last write-off is reversed
  std::string reason;
  Time at;
};
BOOST_DESCRIBE_STRUCT(ShortfallWrittenOff, (), (key, by, investor, amount, reason, at))

struct ReserveReleased {
  static constexpr About about{543, 1, Layer::system, "pnl.payout", "key", all_fields, Speaker::shard, 8};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  Money amount;
  Time at;
};
BOOST_DESCRIBE_STRUCT(ReserveReleased, (), (key, by, investor, amount, at))

// A subscription's equity fell below its loss limit. It is inactive from here on, and closes its position.
struct LossLimitReached {
  static constexpr About about{182, 1, Layer::ledger, "pnl.ledger", "subscription key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;  // key of the resulting withdrawal
  InvestorId investor;
  SubscriptionId subscription;
  Money equity;
  LossLimit limit;
  Time at;
};
BOOST_DESCRIBE_STRUCT(LossLimitReached, (), (key, investor, subscription, equity, limit, at))

// The position is closed and the subscription's cash is released. The investor withdraws that amount.
struct LossLimitClosed {
  static constexpr About about{183, 1, Layer::ledger, "pnl.ledger", "subscription key", all_fields, Speaker::shard, 6};
  IdempotencyKey key;
  InvestorId investor;
  SubscriptionId subscription;
  Money amount;  // >= 0
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(LossLimitClosed, (), (key, investor, subscription, amount, minimum_unit))

}  // namespace tally

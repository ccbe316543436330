// The Ledger layer: who owns what. Every unit lies in exactly one place: an investor's unallotted cash or buffer, or
// a subscription's allotted cash and position.
#pragma once

#include "messages/boxed.hpp"
#include "messages/signals.hpp"

namespace tally {

// ---- commands ----
// Every command that names an amount carries the currency's minimum unit: the inlet writes AccountConfigured's into
// it, whatever the sender said, so that who decides it needs no configuration of its own.
inline constexpr Money one_cent = Money::from_units(10'000'000'000'000'000);

struct DepositFunds {
  static constexpr About about{40, 1, Layer::command, "pnl.ledger", "investor key", 3, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  InvestorId investor;
  Money amount;  // > 0, whole minimum units
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(DepositFunds, (), (key, investor, amount, minimum_unit))

struct WithdrawFunds {
  static constexpr About about{41, 2, Layer::command, "pnl.ledger", "investor key", 3, Speaker::person, 6, {{{1, 5}}}};
  static constexpr CommandNeeds needs{PriceScope::investor, QuoteAge::fresh};
  IdempotencyKey key;
  InvestorId investor;
  Money amount;            // > 0, whole minimum units
  bool immediate = false;  // may reduce this investor's own positions, at their own cost
  Money minimum_unit = one_cent;
  OperatorId by{};         // the requester; needed if a second operator must approve
  std::string payee{};     // empty: the investor's usual bank account
};
BOOST_DESCRIBE_STRUCT(WithdrawFunds, (), (key, investor, amount, immediate, minimum_unit, by, payee))

// How a subscription sizes its positions.
struct SubscriptionTerms {
  static constexpr std::size_t required = 2;  // in JSON; what comes after may be absent
  Ratio risk_fraction;                   // sizes each entry: the risk amount as a share of virtual capital; no loss limit
  Ratio leverage_max;                    // notional / virtual capital
  std::optional<Money> loss_max;         // cap on the risk amount that sizes an entry; no loss limit
  std::optional<Money> notional_max;     // of the position
  bool stop_required = true;             // an opening without stop_loss_ratio is rejected
  bool active = true;                    // false: openings are released, closings honoured
  bool operator==(const SubscriptionTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(SubscriptionTerms, (), (risk_fraction, leverage_max, loss_max, notional_max, stop_required, active))

// A setting of a subscription that can be changed by itself. Those that begin with `entry_` are the fields of EntryTerms.
enum class SubscriptionField : std::uint8_t {
  risk_fraction,
  leverage_max,
  loss_max,
  notional_max,
  stop_required,
  active,
  entry_type,
  entry_ticks,
  entry_limit_ticks,
  entry_patience_ms,
  entry_gives_up,
  entry_time_in_force,
  loss_limit
};
BOOST_DESCRIBE_ENUM(SubscriptionField, risk_fraction, leverage_max, loss_max, notional_max, stop_required, active, entry_type,
                    entry_ticks, entry_limit_ticks, entry_patience_ms, entry_gives_up, entry_time_in_force, loss_limit)

// An investor's standing instruction to close and withdraw a subscription when its equity falls below a level.
struct LossLimit {
  Money level;
  Money minimum_unit = one_cent;  // the cash is released in whole units
  bool operator==(const LossLimit&) const = default;
};
BOOST_DESCRIBE_STRUCT(LossLimit, (), (level, minimum_unit))

struct AddSubscription {
  static constexpr About about{42, 3, Layer::command, "system.subscription", "subscription key", 7, Speaker::person, 6,
                               {{{1, 8}, {4, 9}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  Money capital;           // allotted from the investor's cash; >= 0, whole minimum units
  SubscriptionTerms terms;
  Money minimum_unit = one_cent;
  std::optional<EntryTerms> entry{};       // none: market
  std::optional<Money> loss_limit{};       // LossLimit::level; none: off
  bool by_investor = false;                // written by the API. Ceilings bind an investor, and an operator's terms set them
  bool name_taken = false;                 // written by the command queue: another investor has a subscription of this name
  bool auto_convert = false;               // buys the product's currency before an entry, and sells it after the exit
};
BOOST_DESCRIBE_STRUCT(AddSubscription, (),
                      (key, subscription, investor, source, product, capital, terms, minimum_unit, entry, loss_limit, by_investor,
                       name_taken, auto_convert))

struct ChangeSubscription {
  static constexpr About about{43, 3, Layer::command, "system.subscription", "subscription key", 4, Speaker::person, 6,
                               {{{1, 4}, {4, 6}}}};
  static constexpr CommandNeeds needs{PriceScope::investor, QuoteAge::known};
  IdempotencyKey key;
  SubscriptionId subscription;
  InvestorId investor;
  SubscriptionTerms terms;  // from the next opening trade on
  std::optional<EntryTerms> entry{};       // none: market
  std::optional<ProductId> product{};      // another contract of the same underlying; only while it holds nothing
  std::optional<std::vector<SubscriptionField>> only{};  // the settings to take from this command; none: all terms and the entry
  std::optional<Money> loss_limit{};       // none: unchanged, or switched off if `only` lists it
  bool by_investor = false;                // as in AddSubscription
  Money minimum_unit = one_cent;
  std::optional<bool> auto_convert{};      // none: unchanged
};
BOOST_DESCRIBE_STRUCT(ChangeSubscription, (),
                      (key, subscription, investor, terms, entry, product, only, loss_limit, by_investor, minimum_unit,
                       auto_convert))

// Moves an investor's unallotted cash into a subscription.
struct AllotCapital {
  static constexpr About about{44, 1, Layer::command, "pnl.ledger", "subscription key", 4, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  InvestorId investor;
  SubscriptionId subscription;
  Money amount;  // > 0, whole minimum units
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(AllotCapital, (), (key, investor, subscription, amount, minimum_unit))

// Moves a subscription's free cash back to its investor.
struct ReleaseCapital {
  static constexpr About about{45, 1, Layer::command, "pnl.ledger", "subscription key", 4, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  InvestorId investor;
  SubscriptionId subscription;
  Money amount;  // > 0, whole minimum units
  Money minimum_unit = one_cent;
};
BOOST_DESCRIBE_STRUCT(ReleaseCapital, (), (key, investor, subscription, amount, minimum_unit))

// ---- events ----
struct SubscriptionUpdated {
  static constexpr About about{50, 3, Layer::ledger, "system.subscription", "subscription version", 8, Speaker::shard, 6,
                               {{{1, 8}, {4, 9}}}};
  IdempotencyKey key;
  SubscriptionId subscription;
  std::uint64_t version = 0;  // of its terms; 1 when added
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  SubscriptionTerms terms;
  Time at{};
  std::optional<EntryTerms> entry{};       // none: market
  Boxed<SubscriptionTerms> ceiling{};           // the most that the investor may choose; none: `terms`
  std::optional<LossLimit> loss_limit{};
  std::optional<ProductId> previous_product{};  // set if this update moved it to another contract
  std::uint64_t change_digest = 0;              // of a change, to recognize its retry; 0: the change stated all terms
  bool auto_convert = false;
  std::optional<GroupId> group{};               // the investor's group that supplies its capital
};
BOOST_DESCRIBE_STRUCT(SubscriptionUpdated, (),
                      (key, subscription, version, investor, source, product, terms, at, entry, ceiling, loss_limit,
                       previous_product, change_digest, auto_convert, group))

enum class LedgerReason : std::uint8_t { deposit, withdrawal, fill, cross, drift };
BOOST_DESCRIBE_ENUM(LedgerReason, deposit, withdrawal, fill, cross, drift)

// Cash moved into (+) or out of (-) an investor's hands. Recorded for deposits and withdrawals; for fills and crosses
// it is a row of FillSplit or InternalNettingSettled, expanded on reading.
struct InvestorLedgerUpdated {
  static constexpr About about{51, 3, Layer::ledger, "pnl.ledger", "investor key", 6, Speaker::shard, 8, {{{1, 6}, {7, 7}}}};
  IdempotencyKey key;
  InvestorId investor;
  std::optional<SubscriptionId> subscription;
  LedgerReason reason = LedgerReason::deposit;
  Money amount;
  Time at{};
  std::optional<Time> reverses{};  // `at` of a mistaken deposit or withdrawal. This one has its reason and the opposite amount
  std::optional<Time> value_at{};  // from when it counts for interest and fees, if that is before it was booked
  bool rebooked = false;           // one of the two halves of a move to another investor or date. No money moves at the broker
};
BOOST_DESCRIBE_STRUCT(InvestorLedgerUpdated, (), (key, investor, subscription, reason, amount, at, reverses, value_at, rebooked))

// Expanded on reading: the position row of a fill or cross.
struct PositionUpdated {
  static constexpr About about{52, 1, Layer::ledger, "pnl.position", "subscription execution"};
  SubscriptionId subscription;
  ProductId product;
  ExecutionId execution;
  Quantity quantity;  // signed change
  Price price;
};
BOOST_DESCRIBE_STRUCT(PositionUpdated, (), (subscription, product, execution, quantity, price))

// What a subscription has made so far, and holds at the present mark. Computed on reading, after each fill and each bar.
struct PnlUpdated {
  static constexpr About about{58, 1, Layer::ledger, "pnl.update", "subscription at", all_fields, Speaker::shard, 3};
  SubscriptionId subscription;
  InvestorId investor;
  SignalSourceId source;
  ProductId product;
  Quantity position;
  Price mark;
  Money realized;
  Money unrealized;
  Money fees;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PnlUpdated, (),
                      (subscription, investor, source, product, position, mark, realized, unrealized, fees, at))

// What is below the currency's minimum unit stays in the investor's own buffer. Expanded on reading for fills;
// recorded when whole units leave the buffer with a withdrawal (amount < 0, one row a subscription's share).
struct BufferShare {
  SubscriptionId subscription;
  Money amount;
};
BOOST_DESCRIBE_STRUCT(BufferShare, (), (subscription, amount))

struct BufferAdjusted {
  static constexpr About about{53, 1, Layer::ledger, "pnl.buffer", "investor key"};
  IdempotencyKey key;
  InvestorId investor;
  std::vector<BufferShare> shares;
};
BOOST_DESCRIBE_STRUCT(BufferAdjusted, (), (key, investor, shares))

struct CapitalAllotted {
  static constexpr About about{54, 1, Layer::ledger, "pnl.ledger", "subscription key"};
  IdempotencyKey key;
  InvestorId investor;
  SubscriptionId subscription;
  Money amount;
  Time at{};
};
BOOST_DESCRIBE_STRUCT(CapitalAllotted, (), (key, investor, subscription, amount, at))

struct CapitalReleased {
  static constexpr About about{55, 1, Layer::ledger, "pnl.ledger", "subscription key"};
  IdempotencyKey key;       // of the command or withdrawal that asked
  InvestorId investor;
  SubscriptionId subscription;
  Money amount;
  bool last = true;         // nothing more will come for this key from this subscription
  Time at{};
};
BOOST_DESCRIBE_STRUCT(CapitalReleased, (), (key, investor, subscription, amount, last, at))

// A withdrawal beyond free cash asks the investor's own subscriptions for it.
struct WithdrawalRow {
  SubscriptionId subscription;
  Money amount;  // asked of it
  Price mark;    // of its product; zero where none is known
};
BOOST_DESCRIBE_STRUCT(WithdrawalRow, (), (subscription, amount, mark))

// What it takes to trade a product at its last price. Amounts are for one lot, in the account's currency.
struct LotTerms {
  ProductId product;
  Quantity lot{};
  Money value{};              // zero: the product has no usable price
  Money margin{};             // the broker's; zero: the product is not margined
  std::int64_t lots_min = 1;  // the broker's smallest order
  Ratio cost_rate{};          // the fee and the reserve for slippage, as a share of the value
  Ratio cash_cap_rate{};      // the same as the cash cap counts it for a purchase; zero: there is no cap
};
BOOST_DESCRIBE_STRUCT(LotTerms, (), (product, lot, value, margin, lots_min, cost_rate, cash_cap_rate))

// The trading costs of a product that LotTerms::cost_rate leaves out, in the account's currency.
struct FixedCosts {
  ProductId product{};
  Money per_lot{};         // the commission per unit, the ticks of spread and slippage, and converting the proceeds
  Money per_order{};       // the minimum commission
  Money per_conversion{};  // the same for the pair that converts the product's currency
  Money purchase_min{};    // a smaller purchase waits. It is set only for a deposit or for income

  Money per_trade() const { return per_order + per_conversion; }
};
BOOST_DESCRIBE_STRUCT(FixedCosts, (), (product, per_lot, per_order, per_conversion, purchase_min))

struct WithdrawalRequested {
  static constexpr About about{56, 4, Layer::ledger, "pnl.ledger", "investor key", 6, Speaker::shard, 11,
                               {{{1, 6}, {6, 7}, {10, 8}}}};
  IdempotencyKey key;
  InvestorId investor;
  Money amount;                     // wanted in all
  std::vector<WithdrawalRow> rows;  // ascending by subscription
  Money minimum_unit = one_cent;    // what is released is whole units of it
  Time at{};
  std::vector<Price> rates{};       // exchange rates by row, zero where none applies; empty if none does
  std::vector<LotTerms> lots{};     // by row; empty before format 10
  std::vector<FixedCosts> costs{};  // ascending by product, without those that have none
};
BOOST_DESCRIBE_STRUCT(WithdrawalRequested, (), (key, investor, amount, rows, minimum_unit, at, rates, lots, costs))

// The end of a withdrawal: `paid` left the account; less than asked if the investor's equity fell short, a part of it
// is held back, or the withdrawal was cancelled.
struct WithdrawalSettled {
  static constexpr About about{57, 2, Layer::ledger, "pnl.ledger", "investor key", 6, Speaker::shard, 10, {{{1, 6}}}};
  IdempotencyKey key;
  InvestorId investor;
  Money asked;
  Money paid;
  bool immediate = false;  // as asked
  Time at{};
  bool delayed = false;    // it waited for a trade or a hold, so its command may have returned
};
BOOST_DESCRIBE_STRUCT(WithdrawalSettled, (), (key, investor, asked, paid, immediate, at, delayed))

}  // namespace tally

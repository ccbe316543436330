// Plans: the portfolios that a manager offers. A plan only creates and funds ordinary subscriptions and groups.
//
//   posted deposit, RebalanceInvestors --> treasury --InvestmentDue--> investors --ResizeRequested--> subscriptions
//
// The treasury (the entity that oversees the account's cash) decides when money moves. Each investor entity decides where it
// goes, and each subscription sizes its own trade.
#pragma once

#include "messages/solvency.hpp"

namespace tally {

// ---- commands ----
enum class PlanAction : std::uint8_t { create, change, remove };
BOOST_DESCRIBE_ENUM(PlanAction, create, change, remove)

// Creates, changes or removes a plan. It causes no trades.
struct SetPlan {
  static constexpr About about{610, 1, Layer::command, "system.subscription", "key", 3, Speaker::person, 9};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  InvestmentPlan plan;
  PlanAction action = PlanAction::create;
};
BOOST_DESCRIBE_STRUCT(SetPlan, (), (key, by, plan, action))

// Sets the plan for an investor's new money. With a deposit, it adds a new investor.
struct FollowPlan {
  static constexpr About about{611, 1, Layer::command, "system.investor", "investor key", 3, Speaker::person, 9};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  PlanId plan{};  // empty: the investor leaves their plan, and keeps its subscriptions
  std::optional<Money> deposit{};
  std::string name{};  // the display name; empty: unchanged
};
BOOST_DESCRIBE_STRUCT(FollowPlan, (), (key, by, investor, plan, deposit, name))

// Keeps a deposit as free cash instead of investing it. The command may be sent before the deposit.
struct KeepCash {
  static constexpr About about{612, 1, Layer::command, "system.investor", "investor key", 3, Speaker::person, 9};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  IdempotencyKey deposit{};  // the deposit's idempotency key, or empty for all deposits that are not invested yet
};
BOOST_DESCRIBE_STRUCT(KeepCash, (), (key, by, investor, deposit))

// Rebalances one investor, or all investors of one plan.
struct RebalanceInvestors {
  static constexpr About about{613, 1, Layer::command, "system.investor", "key", 2, Speaker::person, 9};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor{};
  PlanId plan{};
};
BOOST_DESCRIBE_STRUCT(RebalanceInvestors, (), (key, by, investor, plan))

enum class Reinvestment : std::uint8_t {
  once,    // invests the idle income, and leaves the plan's setting as it is
  always,  // invests the idle income, and all that is paid later
  never    // income stays cash
};
BOOST_DESCRIBE_ENUM(Reinvestment, once, always, never)

// Decides about the dividends, coupons and interest of a plan's followers. They are invested like deposits.
struct ReinvestIncome {
  static constexpr About about{680, 1, Layer::command, "system.subscription", "key", 3, Speaker::person, 11};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  PlanId plan;
  Reinvestment when = Reinvestment::once;
};
BOOST_DESCRIBE_STRUCT(ReinvestIncome, (), (key, by, plan, when))

// Pays the fees that are due, and sells as much as their cash lacks. It covers one investor, a plan's followers, or everybody.
struct CollectFees {
  static constexpr About about{681, 1, Layer::command, "system.investor", "key", 2, Speaker::person, 11};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor{};
  PlanId plan{};
};
BOOST_DESCRIBE_STRUCT(CollectFees, (), (key, by, investor, plan))

// ---- the treasury's events ----
struct PlanSet {
  static constexpr About about{614, 1, Layer::system, "system.subscription", "key", all_fields, Speaker::shard, 9};
  IdempotencyKey key;
  OperatorId by;
  InvestmentPlan plan;
  PlanAction action = PlanAction::create;
  std::uint32_t digest = 0;  // hash of the command, to recognize a retry
  Time at;
};
BOOST_DESCRIBE_STRUCT(PlanSet, (), (key, by, plan, action, digest, at))

struct PlanFollowed {
  static constexpr About about{615, 1, Layer::system, "system.investor", "investor key", all_fields, Speaker::shard, 9};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  InvestmentPlan plan;  // its name is empty if the investor has left their plan
  Money deposit;        // booked by the investor entity
  std::uint32_t digest = 0;
  Time at;
};
BOOST_DESCRIBE_STRUCT(PlanFollowed, (), (key, by, investor, plan, deposit, digest, at))

struct CashKept {
  static constexpr About about{616, 1, Layer::system, "system.investor", "investor key", all_fields, Speaker::shard, 9};
  IdempotencyKey key;
  OperatorId by;
  InvestorId investor;
  IdempotencyKey deposit;
  std::uint32_t digest = 0;
  Time at;
};
BOOST_DESCRIBE_STRUCT(CashKept, (), (key, by, investor, deposit, digest, at))

struct ReinvestmentChosen {
  static constexpr About about{682, 1, Layer::system, "system.subscription", "key", all_fields, Speaker::shard, 11};
  IdempotencyKey key;
  OperatorId by;
  PlanId plan;
  Reinvestment when = Reinvestment::once;
  std::uint32_t digest = 0;
  Time at;
};
BOOST_DESCRIBE_STRUCT(ReinvestmentChosen, (), (key, by, plan, when, digest, at))

enum class InvestmentStep : std::uint8_t {
  deposit,   // invests an amount, and sells nothing
  sale,      // the first half of a rebalance
  purchase,  // the second half of a rebalance, which invests the free cash
  recall,    // a deposit was reversed, so idle cash is released to cover the overdraft
  gather,    // before a deposit, the parts release their remainders if those buy a lot together
  restore,   // after a payout, sells what the payout has left above its weight
  refill,    // gives the proceeds of that to the flat parts
  pause,     // before a rebalance moves lots, waits for the open orders of the subscriptions concerned
  move,      // one round of those moves (messages/lot_moves.hpp)
  cancel,    // ends a rebalance before its sales
  enrol,     // in a restored account, creates the plan's subscriptions without capital, so that they can take lost fills
  settle,    // when the restore ends, moves the capital that those fills have spent or freed
  // Since format 11
  income,    // like `gather`, and the parts also release their paid income
  reinvest,  // invests that like a deposit
  fee_sale   // sells for the fees that the investor's cash has not covered
};
BOOST_DESCRIBE_ENUM(InvestmentStep, deposit, sale, purchase, recall, gather, restore, refill, pause, move, cancel, enrol, settle,
                    income, reinvest, fee_sale)

// Whether the treasury waits for the step's requests to end, and then takes a second step.
constexpr bool is_sale_step(InvestmentStep step) {
  return step == InvestmentStep::sale || step == InvestmentStep::restore || step == InvestmentStep::pause ||
         step == InvestmentStep::fee_sale;
}
constexpr bool is_gathering_step(InvestmentStep step) { return step == InvestmentStep::gather || step == InvestmentStep::income; }
constexpr bool is_income_step(InvestmentStep step) { return step == InvestmentStep::income || step == InvestmentStep::reinvest; }

struct InvestmentRow {
  InvestorId investor;
  Money amount{};    // the deposited amount. For `sale` and `fee_sale`, the fees due. For `restore`, the most to sell
  Money reserved{};  // free cash that belongs to other deposits, such as unsettled ones
};
BOOST_DESCRIBE_STRUCT(InvestmentRow, (), (investor, amount, reserved))

struct InvestmentDue {
  static constexpr About about{617, 3, Layer::intent, "strategy.batch", "number", 10, Speaker::shard, 11, {{{9, 10}, {10, 13}}}};
  std::uint64_t number = 0;  // sequence number within the account
  IdempotencyKey key;        // key of the deposit, its reversal, the payout or the rebalance
  OperatorId by;             // set only for a rebalance
  InvestmentStep step = InvestmentStep::deposit;
  InvestmentPlan plan;              // its name is empty if the investor follows no plan
  std::vector<ProductMark> marks;   // ascending by product
  std::vector<InvestmentRow> rows;  // ascending by investor
  Money minimum_unit = one_cent;
  std::uint32_t digest = 0;  // hash of the rebalance command, if any
  Time at;
  std::vector<LotTerms> lots{};            // ascending by product
  std::vector<SourceDirection> sources{};  // ascending by source and product
  bool allows_credit = true;
  std::vector<FixedCosts> costs{};  // ascending by product, without those that have none
};
BOOST_DESCRIBE_STRUCT(InvestmentDue, (),
                      (number, key, by, step, plan, marks, rows, minimum_unit, digest, at, lots, sources, allows_credit, costs))

// ---- resizing a position ----
enum class ResizeKind : std::uint8_t {
  grow,     // increases the position to the size that a new entry would have now. It never reduces it
  rejoin,   // like grow, even if closing the investor or an earlier plan left the subscription flat
  shrink,   // reduces the position to the entry size for ResizeRow::capital, and releases the excess equity
  trim,     // like shrink, but reduces only as far as the leverage limit requires
  release,  // cancels an open purchase, and releases idle cash down to the row's capital
  spare,    // releases the same at once, or nothing if a trade is waiting. It replaces no other request
  pause,    // trades nothing, and ends when the subscription has no open order
  readmit,  // lets a flattened subscription enter with its next purchase. It replaces no other request
  raise     // sells down to the kept position, and converts foreign cash until it has ResizeRow::capital. It releases nothing
};
BOOST_DESCRIBE_ENUM(ResizeKind, grow, rejoin, shrink, trim, release, spare, pause, readmit, raise)

constexpr bool is_purchase(ResizeKind kind) { return kind <= ResizeKind::rejoin; }

struct ResizeRow {
  SubscriptionId subscription;
  ProductId product;
  ResizeKind kind = ResizeKind::grow;
  Money capital{};  // the equity to keep. capital, mark and rate are unused in a purchase
  Price mark{};
  Price rate{};
};
BOOST_DESCRIBE_STRUCT(ResizeRow, (), (subscription, product, kind, capital, mark, rate))

struct KeptPosition {
  SubscriptionId subscription;
  Quantity size;  // unsigned, after the sale
};
BOOST_DESCRIBE_STRUCT(KeptPosition, (), (subscription, size))

// Requests subscriptions to resize their positions, replacing any earlier request to them.
struct ResizeRequested {
  static constexpr About about{
      618, 3, Layer::intent, "strategy.intent", "investor number", 8, Speaker::shard, 11, {{{9, 8}, {10, 11}}}};
  std::uint64_t number = 0;  // number, key, by and step are copied from InvestmentDue
  IdempotencyKey key;
  OperatorId by;
  InvestmentStep step = InvestmentStep::deposit;
  InvestorId investor;
  std::vector<ResizeRow> rows;
  Money minimum_unit = one_cent;
  Time at;
  std::vector<KeptPosition> kept{};  // for the rows whose position does not follow from their capital
  Money settled_distance{};          // a rebalance's distance from the plan once it has traded (actors/investor/allocation.hpp)
  bool keeps_lots = false;           // the rebalance has found no trade that would help
  std::vector<FixedCosts> costs{};   // as in InvestmentDue, for the products of the rows
};
BOOST_DESCRIBE_STRUCT(ResizeRequested, (),
                      (number, key, by, step, investor, rows, minimum_unit, at, kept, settled_distance, keeps_lots, costs))

// A resize is postponed until the product's retry timer fires (messages/pending_entries.hpp).
struct ResizeDeferred {
  static constexpr About about{619, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 9};
  SubscriptionId subscription;
  std::uint64_t number = 0;  // the n-th deferral of the subscription
  ProductId product;
  RuleId obstacle;  // the reason for waiting, or empty if only a current price is missing
  Time retry_at;
  Time at;
};
BOOST_DESCRIBE_STRUCT(ResizeDeferred, (), (subscription, number, product, obstacle, retry_at, at))

// Repeats a source's last signal at the current price, so that its subscriptions can retry their postponed resizes.
struct ResizeDue {
  static constexpr About about{620, 1, Layer::intent, "strategy.batch", "product source number", all_fields, Speaker::shard, 9};
  ProductId product;
  SignalSourceId source;
  std::uint64_t number = 0;  // as in EntriesDue
  bool stopped = false;      // a protective stop has closed the source's position
  Indirect<SignalReceived> signal;
};
BOOST_DESCRIBE_STRUCT(ResizeDue, (), (product, source, number, stopped, signal))

struct ResizeEnded {
  static constexpr About about{621, 1, Layer::intent, "strategy.intent", "subscription number key", all_fields, Speaker::shard,
                               9};
  SubscriptionId subscription;
  std::uint64_t number = 0;  // number and key are copied from ResizeRequested
  IdempotencyKey key;
  ResizeKind kind = ResizeKind::grow;
  RuleId refusal{};  // why the resize was refused, or empty if it completed or had nothing to trade
};
BOOST_DESCRIBE_STRUCT(ResizeEnded, (), (subscription, number, key, kind, refusal))

}  // namespace tally

// What risk said, and the state of the halt.
#pragma once

#include "messages/netting.hpp"

namespace tally {

// Limits that follow the account. A fraction stands in for the amount of the same name in RiskLimits. If both are set, the lower
// one applies.
struct EquityLimits {
  static constexpr std::size_t required = 0;           // in JSON
  std::optional<Ratio> order_notional_fraction_max{};  // of the current equity, like the next
  std::optional<Ratio> gross_notional_fraction_max{};
  std::optional<Ratio> daily_loss_fraction_max{};  // of the equity at the start of the UTC day
  bool daily_loss_halt_ends = false;               // with its day, and entries wait for that
  bool operator==(const EquityLimits&) const = default;
};
BOOST_DESCRIBE_STRUCT(EquityLimits, (),
                      (order_notional_fraction_max, gross_notional_fraction_max, daily_loss_fraction_max, daily_loss_halt_ends))

// ---- commands ----
struct ChangeLimits {
  static constexpr About about{90, 4, Layer::command, "risk.limits", "key", 3, Speaker::person, 8, {{{1, 3}, {2, 4}, {6, 5}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  RiskLimits limits;
  std::optional<PickerKey> picker_key{};   // none: as it is
  std::vector<std::string> only{};         // fields to change, such as "position_max" or "picker_key"; empty: all limits
  EquityLimits equity_limits{};
};
BOOST_DESCRIBE_STRUCT(ChangeLimits, (), (key, by, limits, picker_key, only, equity_limits))

// Whose openings a halt stops: everybody's, or those of one source (a strategy is one), investor or subscription.
enum class ScopeKind : std::uint8_t { account, source, investor, subscription };
BOOST_DESCRIBE_ENUM(ScopeKind, account, source, investor, subscription)

struct TradingScope {
  ScopeKind kind = ScopeKind::account;
  Symbol name{};         // empty for the account
  auto operator<=>(const TradingScope&) const = default;
};
BOOST_DESCRIBE_STRUCT(TradingScope, (), (kind, name))

// Openings stop, and those that work are cancelled.
struct HaltTrading {
  static constexpr About about{91, 2, Layer::command, "risk.halt", "key", 3, Speaker::person, 3, {{{1, 3}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::string reason;
  TradingScope scope{};
};
BOOST_DESCRIBE_STRUCT(HaltTrading, (), (key, by, reason, scope))

// Re-arming takes two steps: a request, then its confirmation with the code that the request answered with.
struct RequestRearm {
  static constexpr About about{92, 3, Layer::command, "risk.halt", "key", 3, Speaker::person, 8, {{{1, 3}, {3, 4}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::string reason;
  TradingScope scope{};
  bool reset_peak = false;  // after a drawdown halt: the equity at the confirmation becomes the peak
};
BOOST_DESCRIBE_STRUCT(RequestRearm, (), (key, by, reason, scope, reset_peak))

struct ConfirmRearm {
  static constexpr About about{93, 1, Layer::command, "risk.halt", "key", all_fields, Speaker::person};
  static constexpr CommandNeeds needs{PriceScope::all, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t request = 0;  // RearmRequested::request
};
BOOST_DESCRIBE_STRUCT(ConfirmRearm, (), (key, by, request))

// Budgets of signal sources. Sources that are not named keep theirs, or with `others_none` have none any more.
struct BudgetChange {
  SignalSourceId source;
  std::optional<Ratio> weight;             // none: it has no budget any more
};
BOOST_DESCRIBE_STRUCT(BudgetChange, (), (source, weight))

struct ChangeBudgets {
  static constexpr About about{94, 1, Layer::command, "risk.limits", "key", 2, Speaker::person, 2};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::optional<bool> on{};                // whether budgets bind; none: as it is
  bool others_none = false;
  std::vector<BudgetChange> budgets{};
};
BOOST_DESCRIBE_STRUCT(ChangeBudgets, (), (key, by, on, others_none, budgets))

// ---- events ----
// All of it, or only the part that closes positions.
enum class ApprovalScope : std::uint8_t { whole, closing };
BOOST_DESCRIBE_ENUM(ApprovalScope, whole, closing)

// What of an approval is for one signal source.
struct SourceApproval {
  SignalSourceId source;
  Quantity buy;             // crosses included
  Quantity sell;            // > 0
  bool opens = false;       // holds openings
};
BOOST_DESCRIBE_STRUCT(SourceApproval, (), (source, buy, sell, opens))

// The batch may be crossed and its net ordered, once.
struct RiskApproved {
  static constexpr About about{95, 3, Layer::risk, "risk.approved", "batch", 6, Speaker::shard, 4, {{{1, 6}, {2, 7}}}};
  BatchId batch;
  ApprovalScope scope = ApprovalScope::whole;
  Quantity buy;             // approved, crosses included
  Quantity sell;            // > 0
  std::uint64_t limits_version = 0;
  Time expires_at;          // before it is submitted; ns 0 where it does not expire
  std::vector<SourceApproval> sources{};   // ascending by source; empty where no rule asks by source
  std::uint16_t rules = 1;                 // by which the batch is executed (messages/formats.hpp), from 4 on
};
BOOST_DESCRIBE_STRUCT(RiskApproved, (), (batch, scope, buy, sell, limits_version, expires_at, sources, rules))

// The openings of these intents are denied. No order exists for them.
struct RiskRejected {
  static constexpr About about{96, 2, Layer::risk, "risk.rejected", "batch rule source", 4, Speaker::shard, 2, {{{1, 4}}}};
  BatchId batch;
  RuleId rule;
  std::string reason;
  std::vector<IntentId> intents;  // ascending; their `open` part
  SignalSourceId source{};        // whose own limit it is; empty: the account's
};
BOOST_DESCRIBE_STRUCT(RiskRejected, (), (batch, rule, reason, intents, source))

struct ReservationReleased {
  static constexpr About about{97, 1, Layer::risk, "risk.reservation", "batch"};
  BatchId batch;
  RuleId rule;              // EXPIRED, DONE
  Quantity quantity;        // that was still reserved
};
BOOST_DESCRIBE_STRUCT(ReservationReleased, (), (batch, rule, quantity))

struct LimitsChanged {
  static constexpr About about{98, 3, Layer::risk, "risk.limits", "version", 4, Speaker::shard, 8, {{{1, 4}, {2, 7}}}};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t version = 0;
  RiskLimits limits;
  PickerKey picker_key = PickerKey::account;
  bool budgets_on = false;
  std::vector<SourceBudget> budgets{};     // ascending by source
  EquityLimits equity_limits{};
};
BOOST_DESCRIBE_STRUCT(LimitsChanged, (), (key, by, version, limits, picker_key, budgets_on, budgets, equity_limits))

// Openings stop; closings go on.
struct TradingHalted {
  static constexpr About about{99, 3, Layer::risk, "risk.halt", "key", 4, Speaker::shard, 8, {{{1, 4}, {3, 5}}}};
  IdempotencyKey key;
  OperatorId by;
  RuleId rule;
  std::string reason;
  TradingScope scope{};
  std::optional<Time> until{};  // it ends then without another event; in the past if the day's last price came late
};
BOOST_DESCRIBE_STRUCT(TradingHalted, (), (key, by, rule, reason, scope, until))

struct RearmRequested {
  static constexpr About about{100, 3, Layer::risk, "risk.halt", "request", 4, Speaker::shard, 8, {{{1, 4}, {3, 5}}}};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t request = 0;
  std::string reason;
  TradingScope scope{};
  bool reset_peak = false;
};
BOOST_DESCRIBE_STRUCT(RearmRequested, (), (key, by, request, reason, scope, reset_peak))

struct TradingRearmed {
  static constexpr About about{101, 3, Layer::risk, "risk.halt", "request", 3, Speaker::shard, 8, {{{1, 3}, {3, 4}}}};
  IdempotencyKey key;
  OperatorId by;
  std::uint64_t request = 0;
  TradingScope scope{};
  std::optional<Money> peak{};  // the new peak equity, if the request reset it
};
BOOST_DESCRIBE_STRUCT(TradingRearmed, (), (key, by, request, scope, peak))

// Nobody in this scope wants what its working intents on a product open: the book takes them back as far as the venue lets it.
struct OpeningsCancelRequested {
  static constexpr About about{102, 1, Layer::risk, "risk.halt", "product key", all_fields, Speaker::shard, 3};
  IdempotencyKey key;    // of the halt
  ProductId product;
  TradingScope scope;
};
BOOST_DESCRIBE_STRUCT(OpeningsCancelRequested, (), (key, product, scope))

// A measure of the account went beyond its limit by itself: nobody had to ask for an opening.
struct LimitViolated {
  static constexpr About about{103, 1, Layer::risk, "risk.violation", "rule at", all_fields, Speaker::shard, 3};
  RuleId rule;
  std::string subject;   // the account, a source, a product
  Money measured;
  Money allowed;
  std::string reason;    // English, for a person
  Time at;
};
BOOST_DESCRIBE_STRUCT(LimitViolated, (), (rule, subject, measured, allowed, reason, at))

// An operator closes what the subscriptions of a scope hold, at once and at the market. The inlet writes who they are.
struct FlattenPositions {
  static constexpr About about{104, 1, Layer::command, "risk.halt", "key", 4, Speaker::person, 3};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  std::string reason;
  TradingScope scope;
  std::vector<SubscriptionId> subscriptions{};  // ascending
};
BOOST_DESCRIBE_STRUCT(FlattenPositions, (), (key, by, reason, scope, subscriptions))

}  // namespace tally

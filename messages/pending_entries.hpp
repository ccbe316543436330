// Pending entries: orders to open a position that met a temporary obstacle and wait for another attempt, or that an operator
// makes late.
//
//   subscription --EntryDeferred--> signal --deadline--> signal --EntriesDue--> subscriptions --IntentCreated--> netting book
//
// The product's signal entity keeps the one timer, so the waiting subscriptions retry in one batch and at one price.
#pragma once

#include "messages/signals.hpp"

namespace tally {

inline constexpr std::int64_t late_entry_wait_ms_default = 3'600'000;
inline constexpr std::int64_t entry_wait_ms_max = 30 * (ns_per_day / ns_per_ms);

// The availability of a broker quote for sizing an entry.
enum class QuoteStatus : std::uint8_t {
  current,
  missing,         // the request has failed or is under way, or the quote precedes the open
  closed,          // the market is closed, and the broker refuses orders
  queueing,        // the market is closed, and the broker holds orders for the open
  none,            // the broker has no quotes
  none_with_gaps,  // the broker has no current quotes, and the price can gap
};
BOOST_DESCRIBE_ENUM(QuoteStatus, current, missing, closed, queueing, none, none_with_gaps)

struct BrokerQuote {
  QuoteStatus status = QuoteStatus::none;
  Price price{};                    // the ask if there is one; zero: unknown
  std::optional<Ratio> fee_rate{};  // for a market order. Empty if the broker does not report it
  Time opens_at{};                  // the next open, if the market is closed
};
BOOST_DESCRIBE_STRUCT(BrokerQuote, (), (status, price, fee_rate, opens_at))

// When trading through a broker, this is recorded with each input that may size an entry. Without it, entries are not capped by
// cash.
struct QuoteCaptured {
  static constexpr About about{510, 1, Layer::market, "md.tick", "product", all_fields, Speaker::shard, 8};
  ProductId product{};
  BrokerQuote quote{};
};
BOOST_DESCRIBE_STRUCT(QuoteCaptured, (), (product, quote))

// A product's commission for a market order. An empty field means that the broker does not report it.
struct Commission {
  ProductId product{};
  std::optional<Ratio> rate{};
  std::optional<Money> minimum{};  // per order, in the product's currency
  Money purchase_min{};            // the smallest purchase that is worth that minimum, or zero
  bool operator==(const Commission&) const = default;
};
BOOST_DESCRIBE_STRUCT(Commission, (), (product, rate, minimum, purchase_min))

// The broker's commissions that differ from the recorded ones.
struct CommissionsReported {
  static constexpr About about{695, 1, Layer::market, "system.product", "at", all_fields, Speaker::shard, 11};
  std::vector<Commission> rows;
  Time at;
};
BOOST_DESCRIBE_STRUCT(CommissionsReported, (), (rows, at))

// Passes the captured quote to the subscriptions affected by the signal or retry that follows.
struct QuoteApplied {
  static constexpr About about{511, 2, Layer::intent, "strategy.intent", "product at", 5, Speaker::shard, 11, {{{8, 5}}}};
  ProductId product;
  BrokerQuote quote;
  Price tick;
  std::vector<SubscriptionId> subscriptions;  // ascending
  Time at;
  Money commission_min{};  // as the broker has reported it
};
BOOST_DESCRIBE_STRUCT(QuoteApplied, (), (product, quote, tick, subscriptions, at, commission_min))

// An entry order is postponed for another attempt. If `signal` is empty, the order is an exit, which uses the same retry timer
// but never expires.
struct EntryDeferred {
  static constexpr About about{360, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 7};
  SubscriptionId subscription;
  std::uint64_t number = 0;  // sequence number within the subscription
  ProductId product;
  IdempotencyKey signal;
  RuleId obstacle;
  Quantity target;  // the position that the failed attempt aimed for, or zero if it failed before sizing
  Time retry_at;    // the retry is earlier if the obstacle goes away
  Time expires_at;
  Time at;
};
BOOST_DESCRIBE_STRUCT(EntryDeferred, (), (subscription, number, product, signal, obstacle, target, retry_at, expires_at, at))

// The cause that blocked the product's pending entries may have ended.
struct EntriesUnblocked {
  static constexpr About about{361, 1, Layer::risk, "strategy.intent", "product number", all_fields, Speaker::shard, 7};
  ProductId product;
  std::uint64_t number = 0;  // sequence number within the account
};
BOOST_DESCRIBE_STRUCT(EntriesUnblocked, (), (product, number))

// The pending entries of a product are tried again, at this price.
struct EntriesDue {
  static constexpr About about{362, 1, Layer::intent, "strategy.intent", "product number", all_fields, Speaker::shard, 7};
  ProductId product;
  std::uint64_t number = 0;  // sequence number within the product
  Price mark;                // zero: none is known
  std::string mark_source;
  Time mark_at;
  std::optional<ExchangeRate> rate;
  Quantity lot;
  std::vector<SubscriptionId> subscriptions;  // ascending
  Time at;
};
BOOST_DESCRIBE_STRUCT(EntriesDue, (), (product, number, mark, mark_source, mark_at, rate, lot, subscriptions, at))

// These subscriptions must no longer enter on any earlier signal.
struct EntriesCancelled {
  static constexpr About about{363, 1, Layer::risk, "risk.halt", "key rule", all_fields, Speaker::shard, 7};
  IdempotencyKey key;  // key of the halt or withdrawal that caused it
  RuleId rule;
  std::vector<SubscriptionId> subscriptions;  // ascending
};
BOOST_DESCRIBE_STRUCT(EntriesCancelled, (), (key, rule, subscriptions))

// A pending entry was cancelled, for example by a halt, a flatten or a withdrawal.
struct PendingEntryCancelled {
  static constexpr About about{390, 1, Layer::intent, "strategy.intent", "subscription signal", all_fields, Speaker::shard, 7};
  SubscriptionId subscription;
  ProductId product;
  IdempotencyKey signal;
  RuleId rule;
};
BOOST_DESCRIBE_STRUCT(PendingEntryCancelled, (), (subscription, product, signal, rule))

struct EntryExpired {
  static constexpr About about{364, 1, Layer::intent, "strategy.intent", "subscription signal", all_fields, Speaker::shard, 7};
  SubscriptionId subscription;
  ProductId product;
  IdempotencyKey signal;
  RuleId obstacle;  // the last obstacle, or empty if the signal arrived too late
};
BOOST_DESCRIBE_STRUCT(EntryExpired, (), (subscription, product, signal, obstacle))

// Makes a subscription enter in its source's current direction, complete a partial entry, or add new capital to its position.
// The entry is sized at the current price and checked as usual.
struct EnterLate {
  static constexpr About about{365, 2,         Layer::command, "system.subscription", "subscription key", 3, Speaker::person,
                               8,   {{{7, 4}}}};
  static constexpr CommandNeeds needs{PriceScope::product, QuoteAge::fresh};
  IdempotencyKey key;
  OperatorId by;
  SubscriptionId subscription;
  std::int64_t wait_ms = late_entry_wait_ms_default;  // how long the entry may be pending
  bool accept = false;                                // accepts the missed or partial entry instead, and trades nothing
};
BOOST_DESCRIBE_STRUCT(EnterLate, (), (key, by, subscription, wait_ms, accept))

// An operator has accepted a missed or partial entry. The subscription does not trade to catch up.
struct MissedEntryAccepted {
  static constexpr About about{512, 1, Layer::intent, "strategy.intent", "subscription key", all_fields, Speaker::shard, 8};
  IdempotencyKey key;
  OperatorId by;
  SubscriptionId subscription;
  Time at;
};
BOOST_DESCRIBE_STRUCT(MissedEntryAccepted, (), (key, by, subscription, at))

// The subscription requests its source's last signal.
struct LateEntryRequested {
  static constexpr About about{366, 2, Layer::intent, "strategy.intent", "subscription key", 6, Speaker::shard, 9, {{{7, 6}}}};
  IdempotencyKey key;
  SubscriptionId subscription;
  SignalSourceId source;
  ProductId product;
  Direction holds;  // the subscription's direction once its open intent is filled
  Time expires_at;
  bool grows = false;  // it may add to its position, so `holds` is zero
};
BOOST_DESCRIBE_STRUCT(LateEntryRequested, (), (key, subscription, source, product, holds, expires_at, grows))

// The source's last signal, repeated for one subscription with the command's key and the current price.
struct LateEntryGranted {
  static constexpr About about{367, 2, Layer::intent, "strategy.intent", "subscription key", 3, Speaker::shard, 9, {{{7, 3}}}};
  IdempotencyKey key;
  SubscriptionId subscription;
  SignalReceived signal;
  bool grows = false;  // copied from LateEntryRequested
};
BOOST_DESCRIBE_STRUCT(LateEntryGranted, (), (key, subscription, signal, grows))

}  // namespace tally

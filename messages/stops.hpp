// Protective stops: from a signal's level to the order that rests at the broker, and to the exit.
//
//   signal entity --StopLevelSet--> subscription --PositionProtected--> netting book --StopOrderPlanned, NetOrderRequested-->
//   a fill of that order, or StopLevelCrossed and StopCrossingConfirmed --> StopTriggered --> subscriptions
#pragma once

#include "messages/netting.hpp"
#include "messages/signals.hpp"

namespace tally {

// The stop of the position that one entry signal opens.
struct StopTerms {
  Direction direction{};
  std::optional<Ratio> ratio{};  // the signal's stop ratio
  Ratio multiple{};
  OperatorId by{};  // the operator who enabled protective stops for the source
  // Unrounded stop price. Empty if the signal has no ratio or price, or the result is not a valid price.
  std::optional<Price> level{};
  Time priced_at{};   // time of the mark from which the level was computed
  Time decided_at{};  // when the signal source decided to enter
  Time opened_at{};   // like decided_at, but unchanged by a contract roll
  Price spun_off{};   // the level's adjustment for the last spin-off, kept in case that is reversed
  bool operator==(const StopTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(StopTerms, (), (direction, ratio, multiple, by, level, priced_at, decided_at, opened_at, spun_off))

// The closing price on which a strategy based the entry signal in the same journal entry. The stop price is computed from this
// close, because the current mark is a later quote if the signal is late. It is not adjusted for corporate actions since `at`.
struct SignalPriced {
  static constexpr About about{556, 1, Layer::intent, "strategy.intent", "source key", all_fields, Speaker::shard, 9};
  IdempotencyKey key{};
  SignalSourceId source{};
  ProductId product{};
  Price price{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(SignalPriced, (), (key, source, product, price, at))

// Sets a source's stop terms. It precedes each entry signal of a source with a stop instruction, and follows each change of the
// instruction.
struct StopLevelSet {
  static constexpr About about{550, 1, Layer::intent, "strategy.intent", "product number", all_fields, Speaker::shard, 8};
  ProductId product{};
  std::uint64_t number = 0;
  SignalSourceId source{};
  std::optional<StopTerms> terms{};  // empty if the source's protective stops were turned off
  bool for_signal = false;           // true: applies to the signal that follows. False: applies to the open positions
  std::vector<SubscriptionId> subscriptions{};
};
BOOST_DESCRIBE_STRUCT(StopLevelSet, (), (product, number, source, terms, for_signal, subscriptions))

// Registers a subscription's stop terms with the netting book, which then tracks the position. If the source already has an open
// position, the existing stop level is kept.
struct PositionProtected {
  static constexpr About about{551, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 8};
  SubscriptionId subscription{};
  std::uint64_t number = 0;
  InvestorId investor{};
  SignalSourceId source{};
  ProductId product{};
  Quantity position{};
  bool is_dust = false;
  std::optional<StopTerms> terms{};  // empty if the source's protective stops were turned off
};
BOOST_DESCRIBE_STRUCT(PositionProtected, (), (subscription, number, investor, source, product, position, is_dust, terms))

// The subscriptions covered by the stop order that is requested in the same journal entry. They have no intent, so the rows'
// intent numbers are 0.
struct StopOrderPlanned {
  static constexpr About about{552, 1, Layer::execution, "strategy.batch", "batch", all_fields, Speaker::shard, 8};
  BatchId batch{};
  SignalSourceId source{};
  Price level{};
  OperatorId by{};
  std::vector<BatchRow> rows{};  // ascending by subscription
  Time at{};
};
BOOST_DESCRIBE_STRUCT(StopOrderPlanned, (), (batch, source, level, by, rows, at))

// The market has reached a stop price, but no order at the broker has closed the position. The risk authority verifies the price.
struct StopLevelCrossed {
  static constexpr About about{553, 1, Layer::execution, "strategy.batch", "product at", all_fields, Speaker::shard, 8};
  ProductId product{};
  Price price{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(StopLevelCrossed, (), (product, price, at))

// Confirms that the price in StopLevelCrossed is plausible. A suspicious, unconfirmed jump gets no response, and the netting book
// retries.
struct StopCrossingConfirmed {
  static constexpr About about{554, 1, Layer::risk, "risk.approved", "product at", all_fields, Speaker::shard, 8};
  ProductId product{};
  Price price{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(StopCrossingConfirmed, (), (product, price, at))

// The source's subscriptions exit any remainder at market, and stay flat until an entry signal that is later than `at`.
struct StopTriggered {
  static constexpr About about{555, 1, Layer::intent, "strategy.flat", "product key", all_fields, Speaker::shard, 8};
  IdempotencyKey key{};  // becomes IntentCreated::signal of the resulting exits
  ProductId product{};
  SignalSourceId source{};
  Direction direction{};  // direction of the stopped position
  Price level{};
  Price price{};
  OperatorId by{};
  std::optional<BatchId> batch{};  // batch of the stop order that filled, or empty if the node itself detected the crossing
  Time at{};                       // time of the fill or the triggering price
  std::vector<SubscriptionId> subscriptions{};
};
BOOST_DESCRIBE_STRUCT(StopTriggered, (), (key, product, source, direction, level, price, by, batch, at, subscriptions))

}  // namespace tally

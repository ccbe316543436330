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
  std::optional<Ratio> ratio{};  // the signal's
  Ratio multiple{};
  OperatorId by{};               // who recorded the instruction
  std::optional<Price> level{};  // not rounded; none: the signal has no ratio or no price, or no price is that far away
  Time priced_at{};              // of the mark that the level follows from
  Time decided_at{};             // when the source decided
  Time opened_at{};              // the same, but a roll keeps it
  Price spun_off{};              // the last spin-off's part of the level, which its reversal restores
  bool operator==(const StopTerms&) const = default;
};
BOOST_DESCRIBE_STRUCT(StopTerms, (), (direction, ratio, multiple, by, level, priced_at, decided_at, opened_at, spun_off))

// The close on which a strategy decided the entry signal in the same journal entry. The stop's level follows from it, and not
// from the mark, which is a later quote if the signal is late. The price is not adjusted for corporate actions since `at`.
struct SignalPriced {
  static constexpr About about{556, 1, Layer::intent, "strategy.intent", "source key", all_fields, Speaker::shard, 9};
  IdempotencyKey key{};
  SignalSourceId source{};
  ProductId product{};
  Price price{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(SignalPriced, (), (key, source, product, price, at))

// It precedes each entry signal of a source that has a stop instruction, and follows each change of the instruction.
struct StopLevelSet {
  static constexpr About about{550, 1, Layer::intent, "strategy.intent", "product number", all_fields, Speaker::shard, 8};
  ProductId product{};
  std::uint64_t number = 0;
  SignalSourceId source{};
  std::optional<StopTerms> terms{};  // none: the instruction has ended
  bool for_signal = false;           // false: it concerns the open positions
  std::vector<SubscriptionId> subscriptions{};
};
BOOST_DESCRIBE_STRUCT(StopLevelSet, (), (product, number, source, terms, for_signal, subscriptions))

// A subscription's terms for the netting book, which tracks the position from then on. If the source's position is open
// already, its level stays.
struct PositionProtected {
  static constexpr About about{551, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 8};
  SubscriptionId subscription{};
  std::uint64_t number = 0;
  InvestorId investor{};
  SignalSourceId source{};
  ProductId product{};
  Quantity position{};
  bool is_dust = false;
  std::optional<StopTerms> terms{};  // none: the instruction has ended
};
BOOST_DESCRIBE_STRUCT(PositionProtected, (), (subscription, number, investor, source, product, position, is_dust, terms))

// The owners of the stop order that is requested in the same entry. They have no intent, so the rows' intent numbers are 0.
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

// A price has reached a level, and no resting order has closed the position. The risk authority checks the price.
struct StopLevelCrossed {
  static constexpr About about{553, 1, Layer::execution, "strategy.batch", "product at", all_fields, Speaker::shard, 8};
  ProductId product{};
  Price price{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(StopLevelCrossed, (), (product, price, at))

// That price is no unconfirmed jump. Otherwise there is no response, and the book asks again.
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
  IdempotencyKey key{};  // the `signal` of those exits' intents
  ProductId product{};
  SignalSourceId source{};
  Direction direction{};  // of the position
  Price level{};
  Price price{};
  OperatorId by{};
  std::optional<BatchId> batch{};  // of the order that filled; none: the node has watched the level
  Time at{};                       // of the fill or the price
  std::vector<SubscriptionId> subscriptions{};
};
BOOST_DESCRIBE_STRUCT(StopTriggered, (), (key, product, source, direction, level, price, by, batch, at, subscriptions))

}  // namespace tally

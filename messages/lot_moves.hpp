// A move of lots between two subscriptions of one investor, with which a rebalance avoids selling and buying back.
//
//   investor --proposed--> giver --accepted--> signal entity --proposed--> receiver --accepted--> netting book --> LotsMoved
//
// All of this happens in one cascade. An entity declines by emitting nothing, and the rebalance then trades instead.
#pragma once

#include "messages/holdings.hpp"
#include "messages/stops.hpp"

namespace tally {

struct LotMove {
  std::uint64_t number = 0;  // number and key are copied from InvestmentDue
  IdempotencyKey key;
  InvestorId investor;
  ProductId product;
  SubscriptionId from;
  SubscriptionId to;
  SignalSourceId from_source;
  SignalSourceId to_source;
  Quantity quantity;  // signed like the position
  Price mark;
  Price rate;     // zero in the account's currency
  Money capital;  // the most that follows the lots
  Money minimum_unit;
  bool retires = false;  // the giver is not part of the plan, and gives all that it has
  bool rejoins = false;  // as in ResizeKind::rejoin

  std::vector<TransferredLot> lots{};  // these three are added by the giver
  ProductId pair{};
  Quantity currency{};  // the foreign cash that follows the lots, as a quantity of the pair

  Boxed<SignalReceived> signal{};  // these three are added by the signal entity, for the receiver's source
  std::optional<StopTerms> stop{};
  bool stopped = false;
};
BOOST_DESCRIBE_STRUCT(LotMove, (),
                      (number, key, investor, product, from, to, from_source, to_source, quantity, mark, rate, capital,
                       minimum_unit, retires, rejoins, lots, pair, currency, signal, stop, stopped))

struct LotMoveProposed {
  static constexpr About about{622, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 10};
  SubscriptionId subscription;  // the giver or the receiver
  std::uint64_t number = 0;
  Indirect<LotMove> move;
};
BOOST_DESCRIBE_STRUCT(LotMoveProposed, (), (subscription, number, move))

struct LotMoveAccepted {
  static constexpr About about{623, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 10};
  SubscriptionId subscription;
  std::uint64_t number = 0;
  Indirect<LotMove> move;
};
BOOST_DESCRIBE_STRUCT(LotMoveAccepted, (), (subscription, number, move))

// The ledger record of the move is the InternalNettingSettled that follows in the same entry, whose batch has the kind `move`.
// A reader must not add the quantity a second time.
struct LotsMoved {
  static constexpr About about{624, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 10};
  SubscriptionId subscription;  // the giver
  std::uint64_t number = 0;
  Indirect<LotMove> move;
};
BOOST_DESCRIBE_STRUCT(LotsMoved, (), (subscription, number, move))

}  // namespace tally

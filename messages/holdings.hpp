// Messages for a subscription's product terms, its foreign cash, and shares delivered to it by a corporate action or an exercise.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

// The signal source of every subscription that was created to receive a delivery.
inline SignalSourceId delivery_source() { return SignalSourceId("delivered"); }

// ---- commands ----
// Exchanges a subscription's cash for its product's currency, or back, with an order in the currency pair.
struct ConvertCash {
  static constexpr About about{260, 1, Layer::command, "pnl.ledger", "subscription key", 3, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::product, QuoteAge::fresh};
  IdempotencyKey key;
  InvestorId investor;
  SubscriptionId subscription;
  std::optional<Money> amount{};       // in the foreign currency: > 0 buys, < 0 sells. If empty, the balance is brought to zero
  std::optional<ExchangeRate> rate{};  // written by the command queue; none: the last rate that the subscription has seen
};
BOOST_DESCRIBE_STRUCT(ConvertCash, (), (key, investor, subscription, amount, rate))

// ---- events ----
struct SubscriptionOwner {
  InvestorId investor;
  SubscriptionId subscription;
};
BOOST_DESCRIBE_STRUCT(SubscriptionOwner, (), (investor, subscription))

// A product's terms, passed to its subscriptions if it is foreign, margined or an option, or if shares of it were delivered.
struct ProductTermsApplied {
  static constexpr About about{261, 1, Layer::ledger, "system.subscription", "product number", all_fields, Speaker::shard, 6};
  ProductId product;
  std::uint64_t number = 0;  // sequence number within the product
  Quantity lot;
  std::int64_t multiplier = 1;
  Ratio contract_size{};
  std::string currency;       // empty: the account's
  ProductId conversion_pair;  // empty: the currency cannot be converted
  Quantity conversion_lot;
  std::optional<MarginTerms> margin;
  std::optional<ContractTerms> contract;
  std::optional<ExchangeRate> rate;
  std::vector<SubscriptionOwner> rows;  // ascending by subscription
};
BOOST_DESCRIBE_STRUCT(ProductTermsApplied, (),
                      (product, number, lot, multiplier, contract_size, currency, conversion_pair, conversion_lot, margin,
                       contract, rate, rows))

struct TransferredLot {
  Quantity quantity;  // signed, in the delivered product
  Money cost;         // signed like the quantity
  ExecutionId execution;
  Time opened_at;
  bool operator==(const TransferredLot&) const = default;
};
BOOST_DESCRIBE_STRUCT(TransferredLot, (), (quantity, cost, execution, opened_at))

// One row of PositionsConverted with its cost basis, which only the delivering subscription knows. Amounts are in the product's
// currency. The row is the ledger record of the position and the cash, so a reader must not add them a second time.
struct LotDelivery {
  std::uint64_t sequence = 0;  // PositionsConverted::sequence
  InvestorId investor;
  SubscriptionId subscription;
  SubscriptionId receiver;
  ProductId into;
  std::vector<TransferredLot> lots;  // oldest first
  Money cash;
  Money residual;
  Money fee;
  Money realized;  // realized P&L on a fractional share that was paid in cash
  std::string currency;
  Price price;  // of one delivered share
  Time at;
};
BOOST_DESCRIBE_STRUCT(LotDelivery, (),
                      (sequence, investor, subscription, receiver, into, lots, cash, residual, fee, realized, currency, price,
                       at))

// The delivering subscription hands the lots to its investor.
struct LotsTransferred {
  static constexpr About about{262, 1, Layer::ledger, "pnl.position", "subscription sequence", all_fields, Speaker::shard, 6};
  SubscriptionId subscription;
  std::uint64_t sequence = 0;
  LotDelivery delivery;
};
BOOST_DESCRIBE_STRUCT(LotsTransferred, (), (subscription, sequence, delivery))

// The investor passes the transferred lots on to the receiving subscription.
struct LotsReceived {
  static constexpr About about{263, 1, Layer::ledger, "pnl.position", "subscription sequence", all_fields, Speaker::shard, 6};
  SubscriptionId subscription;
  std::uint64_t sequence = 0;
  LotDelivery delivery;
};
BOOST_DESCRIBE_STRUCT(LotsReceived, (), (subscription, sequence, delivery))

// The lots that a subscription would hold if each stock split had been booked on time. The node finds them in the journal.
struct LotsReplayed {
  static constexpr About about{730, 1, Layer::ledger, "pnl.position", "subscription", all_fields, Speaker::shard, 12};
  SubscriptionId subscription;
  ProductId product;
  Money replaced_cost;  // of the subscription's own lots. If it has changed since, the message is ignored
  std::vector<TransferredLot> lots;
};
BOOST_DESCRIBE_STRUCT(LotsReplayed, (), (subscription, product, replaced_cost, lots))

// The subscription replaces its lots. Its position, cash and equity stay, so the change of the cost basis is realized P&L.
struct LotsRestated {
  static constexpr About about{731, 1, Layer::ledger, "pnl.position", "subscription", all_fields, Speaker::shard, 12};
  SubscriptionId subscription;
  InvestorId investor;
  ProductId product;
  std::string currency;  // empty: the account's
  std::vector<TransferredLot> lots;
  Time at;
};
BOOST_DESCRIBE_STRUCT(LotsRestated, (), (subscription, investor, product, currency, lots, at))

}  // namespace tally

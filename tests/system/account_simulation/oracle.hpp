// An independent ledger of what each investor owns. It includes no header of the entities and calls none of their functions.
//
// Prices, quantities and fees come from the broker's records, and amounts of transfers from the commands. The journal supplies
// only the choices that the account is free to make, such as who gets an odd lot. The oracle validates each choice before it
// books it.
#pragma once

#include <set>

#include "tests/system/account_simulation/model_broker.hpp"
#include "tests/system/account_simulation/recorded_prices.hpp"

namespace tally::account_simulation {

class Oracle {
 public:
  struct InvestorBook {
    Money cash;  // outside the subscriptions
    Money deposits;
    Money withdrawals;
    Money loss_limit_proceeds;  // released by loss limits, and not paid out yet
  };

  struct SubscriptionBook {
    InvestorId investor;
    SignalSourceId source;
    ProductId product;
    Balances balances;  // the cash includes the subscription's sub-cent rounding remainders
    Money fees;
    Money capital;  // capital allotted, less capital released
    Price last_trade_price{};
  };

  explicit Oracle(const ModelBroker& broker) : broker_(broker) {}

  // Books the next journal event, which may also be an input such as a command.
  void on_event(const Message& event, Time at);

  const std::map<InvestorId, InvestorBook>& investors() const { return investors_; }
  const std::map<SubscriptionId, SubscriptionBook>& subscriptions() const { return subscriptions_; }
  const std::map<std::uint64_t, DriftDetected>& open_drifts() const { return drifts_; }
  Balances books_and_drifts() const;
  const Balances& total() const { return total_; }
  bool owns(InvestorId investor, SubscriptionId subscription) const;
  bool holds(InvestorId investor, ProductId product) const;
  bool has_short_position(ProductId product) const;
  bool has_position_drift(ProductId product) const;

  // Equity at the broker's current prices.
  Money equity(const SubscriptionBook& book) const;
  Money equity(InvestorId investor) const;
  // The whole account's equity at these prices, with the fills that were reported and are not allocated yet.
  Bounds<Money> total_equity(const PriceBounds& prices) const;
  // Each subscription's share of a payment that the broker reported, such as a dividend, by its position at that time. Empty if
  // the shares are ambiguous.
  std::map<SubscriptionId, Money> shares_of(const VenueFactReported& fact) const;

  bool entity_has_stopped() const { return entity_has_stopped_; }  // at any time so far
  bool input_was_quarantined() const { return input_was_quarantined_; }

 private:
  struct Allocation {
    SubscriptionId subscription;
    Quantity quantity;
    Quantity fee_in_kind;
    Money fee;
  };
  struct BookedFill {
    ProductId product;
    Price price;
    std::vector<Allocation> allocations;
  };
  struct OpenIntent {
    ProductId product;
    Quantity unfilled;
  };
  struct PositionChange {
    Time at;
    SubscriptionId subscription;
    ProductId product;
    Quantity quantity;
  };

  void on_command(const Message& command);
  void on_transfer(const InvestorLedgerUpdated& transfer);
  void on_subscription(const SubscriptionUpdated& updated);
  void move_capital(InvestorId investor, SubscriptionId subscription, Money amount);
  void on_fill(const FillSplit& split);
  void on_internal_cross(const InternalNettingSettled& cross, Time at);
  void on_fractions(const PositionsConverted& converted, Time at);
  void on_correction(const FillCorrected& corrected, Time at);
  void on_resolution(const DriftResolved& resolved);
  void check_pro_rata(const DriftDetected& drift, const ResolveDrift& command) const;
  void fill_intent(const SplitRow& row, const BatchId& batch, ProductId product);
  void book(SubscriptionId subscription, ProductId product, Quantity quantity, Price price, Money fee, Time at);

  const ModelBroker& broker_;
  std::map<InvestorId, InvestorBook> investors_;
  std::map<SubscriptionId, SubscriptionBook> subscriptions_;
  Balances total_;
  std::map<std::uint64_t, DriftDetected> drifts_;

  std::multimap<std::pair<InvestorId, IdempotencyKey>, Money> requested_;  // deposits (positive) and withdrawals
  std::set<std::pair<InvestorId, IdempotencyKey>> transferred_;
  std::map<IdempotencyKey, std::optional<Price>> corrections_;
  std::map<IdempotencyKey, ResolveDrift> resolutions_;
  std::optional<ResolveDrift> current_resolution_;  // the command whose shares are being booked
  std::map<IntentId, OpenIntent> intents_;
  std::map<BatchId, std::map<IntentId, OpenIntent>> stop_rows_;  // the owners of each protective stop order
  std::map<ExecutionId, BookedFill> fills_;
  std::set<ExecutionId> unallocated_fills_;
  std::map<ProductId, Price> mids_;
  std::vector<PositionChange> position_history_;
  std::set<ProductId> restated_products_;  // products in which a bust or an assignment has changed a position
  bool entity_has_stopped_ = false;
  bool input_was_quarantined_ = false;
};

}  // namespace tally::account_simulation

// An independent ledger for the accounting histories. It includes no header of the entities and calls none of their functions.
//
// It computes each holder's share of a fact (a corporate action or payment) from the fact's own figures and the positions at its
// effective time. From the journal it takes only the account's choices, such as who gets an odd lot or the last unit of a
// rounding, and it validates each of them.
#pragma once

#include <set>

#include "tests/system/account_simulation/accounting_broker.hpp"
#include "tests/system/account_simulation/hold_bounds.hpp"
#include "tests/system/account_simulation/recorded_prices.hpp"

namespace tally::account_simulation {

// Converts to floating point, for comparisons with a tolerance.
template <class Number>
long double as_long_double(Number value) {
  return static_cast<long double>(value.units()) / static_cast<long double>(Number::whole(1).units());
}

class AccountingOracle {
 public:
  // A subscription, or an investor's money outside the subscriptions. Amounts include receivables and payables.
  struct Holding {
    InvestorId investor;
    ProductId product{};
    SignalSourceId source{};
    Quantity position{};
    Money cash{};
    Money euros{};
    Money receivable{};
    Money receivable_euros{};
  };

  explicit AccountingOracle(const AccountingBroker& broker) : broker_(broker) {}

  // Announces a fact that the account is about to book.
  void expect(const AccountFact& fact) { facts_[{fact.product, fact.effective_at}].fact = fact; }
  void record_price(ProductId product, Price price, Time at) { marks_[product] = {price, at}; }
  // Applies one journal event to the ledger.
  void on_event(const Message& event, Time at);

  // Checks each holder's booked part of a fact. Call it once the fact is fully booked, with the broker's final amounts.
  void check_shares(const AccountFact& fact) const;
  void check_reversed(const AccountFact& fact) const;
  void check_commissions() const;
  std::uint64_t number_of(const AccountFact& fact) const;

  const std::map<SubscriptionId, Holding>& subscriptions() const { return subscriptions_; }
  const std::map<InvestorId, Holding>& investors() const { return investors_; }
  bool has_ended(ProductId product) const { return ended_products_.contains(product); }
  Money in_dollars(Money euros) const;
  Money equity(const Holding& holding) const;
  Money equity(InvestorId investor) const;
  Money receivables(InvestorId investor) const;
  Money total_equity() const;
  Bounds<Money> total_equity(const PriceBounds& prices) const;
  // The most that the investor's short positions and debit balances may be worth at these prices.
  Borrowed borrowed_max(InvestorId investor, PriceBounds prices) const;

 private:
  using FactKey = std::pair<ProductId, Time>;
  using Holder = std::pair<InvestorId, SubscriptionId>;
  struct KnownFact {
    AccountFact fact;
    std::map<Holder, Money> booked;  // the sums of the CashAttributed events
  };
  struct PositionChange {
    Time at;
    SubscriptionId subscription;
    ProductId product;
    Quantity quantity;
  };
  struct OrderShare {
    Money value;
    Money fee;
  };

  Bounds<Money> position_value(const Holding& holding, const PriceBounds& prices) const;
  void on_trade(const SplitRow& row, ProductId product, Price price, Time at);
  void on_fill(const FillSplit& split);
  void on_cash(const CashAttributed& attributed);
  void on_conversion(const PositionsConverted& converted, Time at);
  void on_settlement(const PositionsSettled& settled);
  void check_conversion(const AccountFact& fact, const ConvertedRow& row) const;
  Quantity position_before(SubscriptionId subscription, Time at) const;
  void book_change(SubscriptionId subscription, ProductId product, Quantity quantity, Money cash, Time at);
  void move_capital(InvestorId investor, SubscriptionId subscription, Money amount);
  const AccountFact& fact_of(ProductId product, Time effective_at) const;
  std::map<Holder, long double> expected_amounts_of(const AccountFact& fact) const;

  const AccountingBroker& broker_;
  std::map<SubscriptionId, Holding> subscriptions_;
  std::map<InvestorId, Holding> investors_;
  std::map<ProductId, std::pair<Price, Time>> marks_;
  std::vector<PositionChange> position_history_;
  std::map<FactKey, KnownFact> facts_;
  std::map<std::uint64_t, FactKey> fact_keys_by_number_;
  std::map<ClientOrderId, std::map<SubscriptionId, OrderShare>> orders_;
  std::map<InvestorId, long double>
      uncharged_coin_fees_;  // fees in a third asset that each investor owes and was not charged yet
  std::set<ProductId> ended_products_;
  Price corrected_price_;  // the price in the newest CorrectFill
};

}  // namespace tally::account_simulation

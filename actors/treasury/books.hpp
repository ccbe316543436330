// Mutators of the treasury's cash and position records, for use by its event handlers.
#pragma once

#include "actors/rules/price_jump.hpp"
#include "actors/treasury/state.hpp"

namespace tally {

InvestorIndex open_account(TreasuryState& state, InvestorId investor);
SubscriptionIndex open_subscription(TreasuryState& state, SubscriptionId subscription, InvestorId investor);

// Call this after updating the positions, because it also updates the set of debtors without positions.
void book_cash(TreasuryState& state, InvestorIndex investor, Money amount);

// In a foreign currency the residual stays in the subscription's cash. Otherwise it goes to the buffer.
void book_subscription_cash(TreasuryState& state, SubscriptionIndex subscription, const std::string& currency, Money cash,
                            Money residual);

void book_unpaid(TreasuryState& state, SubscriptionIndex subscription, const std::string& currency, Money receivable,
                 Money payable);

// Records who is entitled to a crypto reward that arrived while nobody held the coin (remainder_booking.cpp).
void record_unheld_reward(TreasuryState& state, const Remainder& remainder);

// Books rows of one product. Rows and holders are both sorted by subscription, so it tries the next holder before searching.
class HolderLedger {
 public:
  // `currency` is the currency of the cash amounts, and must outlive the ledger.
  HolderLedger(TreasuryState& state, ProductId product, Time at, const std::string& currency)
      : state_(state),
        product_(product),
        market_(state.markets[product]),
        effective_at_(at),
        at_(std::max(at, market_.marked_at)),
        currency_(currency) {}

  void book(SubscriptionId subscription, InvestorId investor, Quantity quantity, Money cash, Money residual = {});

 private:
  void move_position(ProductHolder& holder, Quantity quantity);

  TreasuryState& state_;
  ProductId product_;
  HeldMarket& market_;
  Time effective_at_;
  Time at_;
  const std::string& currency_;
  std::size_t next_ = 0;
};

}  // namespace tally

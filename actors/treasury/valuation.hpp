// Equity and positions as the treasury knows them, at its newest prices and exchange rates.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

struct FactRefusal {
  RuleId rule;
  std::string reason;
};

// Zero if no rate is known.
Price rate_of(const TreasuryState& state, const std::string& currency);

// In the product's currency.
Money market_value(const HeldMarket& market, Quantity quantity);

// Includes receivables and payables. In the account's currency.
Money equity_of(const TreasuryState& state, InvestorIndex investor);

// Without the buffer, and less the payables that no subscription carries.
Money unallotted_cash(const TreasuryState& state, const InvestorAccount& account);

// The subscription in the form that actors/capital.hpp values.
Stake stake_of(const TreasuryState& state, const SubscriptionBook& book);
Price mark_of(const TreasuryState& state, const SubscriptionBook& book);

// The subscriptions with a position, ascending by investor and subscription.
std::vector<FactHolder> present_holders(const TreasuryState& state, ProductId product);
void sort_holders(std::vector<FactHolder>& holders);

// The balances that earn or cost interest, as weights: cash less the market value of short positions. A margined position counts
// as at the broker, which takes no notional. In a foreign currency each subscription is a holder, and otherwise each investor.
std::vector<FactHolder> interest_balances(const TreasuryState& state, const std::string& currency);

// A currency that the investor has something in, and whose rate is missing or stale.
std::optional<std::string> stale_currency(const TreasuryState& state, InvestorIndex investor, Time now);

// Whether a held product's price is too old for fees, and no operator has confirmed it since.
bool is_mark_stale(const TreasuryState& state, ProductId product, Time now);

// Why unrealized P&L is not reliable enough to charge a fee: a stale price or rate, a recent price jump that is unconfirmed,
// or an open position drift.
std::optional<FactRefusal> valuation_doubt(const TreasuryState& state, Time now);

// The products whose prices a host records with the treasury's deadlines and commands, ascending.
std::vector<ProductId> products_to_mark(const TreasuryState& state);

}  // namespace tally

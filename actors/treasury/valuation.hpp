// Equity and positions as the treasury knows them, at its newest prices and exchange rates.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// Why the treasury denies a command or a booking.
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

// The earliest investor other than `except` who is not closed, and has at least this equity.
std::optional<InvestorId> first_investor_with(const TreasuryState& state, Money equity_min, InvestorId except = {});

// The cash outside all subscriptions, excluding the rounding buffer and net of the payables that no subscription carries.
Money unallotted_cash(const TreasuryState& state, const InvestorAccount& account);

// The subscription's balances as a Stake, for the valuation functions in actors/rules/capital.hpp.
Stake stake_of(const TreasuryState& state, const SubscriptionBook& book);
Price mark_of(const TreasuryState& state, const SubscriptionBook& book);

// The subscriptions with a position, ascending by investor and subscription.
std::vector<FactHolder> present_holders(const TreasuryState& state, ProductId product);
void sort_holders(std::vector<FactHolder>& holders);

// The balances that earn or cost interest, as weights: cash minus the market value of short positions. The notional of a margined
// position is added back, because the broker does not debit it. There is one holder per subscription for a foreign currency, and
// otherwise one per investor.
std::vector<FactHolder> interest_balances(const TreasuryState& state, const std::string& currency);

// A currency in which the investor has cash or positions, and whose rate is missing or stale.
std::optional<std::string> stale_currency(const TreasuryState& state, InvestorIndex investor, Time now);

// Whether a held product's price is too old for fees, and no operator has confirmed it since.
bool is_mark_stale(const TreasuryState& state, ProductId product, Time now);

// Why the investor's unrealized P&L is not reliable enough to charge a fee: a stale price or rate, a recent price jump that is
// unconfirmed, or an open position drift.
std::optional<FactRefusal> check_valuation(const TreasuryState& state, InvestorIndex investor, Time now);

// The products whose prices a host records with the treasury's deadlines and commands, ascending.
std::vector<ProductId> products_to_mark(const TreasuryState& state);

// Like check_valuation(), but only for a drift or a possible split.
std::optional<FactRefusal> check_positions(const TreasuryState& state, InvestorIndex investor, Time now);

}  // namespace tally

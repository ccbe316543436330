// The cash and positions of one investor, or of the whole account, and their value at given prices.
#pragma once

#include <boost/container/flat_map.hpp>

#include "actors/rules/tables/lot_ledger.hpp"
#include "node/views/statements/valuation_prices.hpp"

namespace tally {

struct CurrencyBalances {
  Money cash;
  Money receivable;
  Money payable;
};
BOOST_DESCRIBE_STRUCT(CurrencyBalances, (), (cash, receivable, payable))

struct PortfolioPosition {
  Quantity quantity;
  Money cost;
  std::string currency;
  Multiplier multiplier;
};
BOOST_DESCRIBE_STRUCT(PortfolioPosition, (), (quantity, cost, currency, multiplier))

// In the account's currency.
struct PortfolioValue {
  CurrencyBalances balances;
  Money positions;
  Money unrealized;

  Money equity() const { return balances.cash + balances.receivable - balances.payable + positions; }
};
BOOST_DESCRIBE_STRUCT(PortfolioValue, (), (balances, positions, unrealized))

struct Portfolio {
  boost::container::flat_map<std::string, CurrencyBalances> balances;  // an empty currency is the account's
  boost::container::flat_map<std::pair<ProductId, SubscriptionId>, PortfolioPosition> positions;

  // Books the change under `subscription`. Returns 1 if it opened a position, -1 if it closed one, and otherwise 0.
  int apply(const LedgerChange& change, SubscriptionId subscription, Multiplier multiplier);
  PortfolioValue value(const ValuationPrices& prices) const;
};
BOOST_DESCRIBE_STRUCT(Portfolio, (), (balances, positions))

}  // namespace tally

// Books ledger changes into a portfolio's cash and positions, and values it. An empty currency means the account's currency.
#include "node/views/statements/portfolio.hpp"

#include "actors/rules/stake_changes.hpp"

namespace tally {

int Portfolio::apply(const LedgerChange& change, SubscriptionId subscription, Multiplier multiplier) {
  CurrencyBalances& balance = balances[std::string(change.currency)];
  balance.cash += change.cash;
  if (change.row) {
    balance.receivable += change.row->receivable;
    balance.payable += change.row->payable;
  }
  if (!change.base_currency.empty()) {
    balances[std::string(change.base_currency)].cash += pair_amount(change.quantity);
    return 0;
  }
  if (change.quantity == Quantity{} && change.basis == Money{}) return 0;
  const auto [found, opened] =
      positions.try_emplace({change.product, subscription}, PortfolioPosition{{}, {}, std::string(change.currency), multiplier});
  PortfolioPosition& position = found->second;
  position.quantity += change.quantity;
  position.cost += change.basis;
  if (position.quantity != Quantity{}) return opened ? 1 : 0;
  positions.erase(found);
  return opened ? 0 : -1;
}

PortfolioValue Portfolio::value(const ValuationPrices& prices) const {
  const auto in_account = [&](Money amount, const std::string& currency) {
    return currency.empty() ? amount : in_account_currency(amount, prices.rate(currency));
  };
  PortfolioValue sum;
  for (const auto& [currency, balance] : balances) {
    sum.balances.cash += in_account(balance.cash, currency);
    sum.balances.receivable += in_account(balance.receivable, currency);
    sum.balances.payable += in_account(balance.payable, currency);
  }
  for (const auto& [key, position] : positions) {
    const Money value = notional(prices.price(key.first).price, position.quantity, position.multiplier);
    sum.positions += in_account(value, position.currency);
    sum.unrealized += in_account(value - position.cost, position.currency);
  }
  return sum;
}

}  // namespace tally

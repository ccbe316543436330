// Updates to a Stake (a subscription's cash and position). A function that returns Money returns the amount that goes to the
// investor's rounding buffer. An empty currency means the account's currency.
#include "actors/rules/stake_changes.hpp"

namespace tally {
namespace {

ForeignCash& foreign_cash_of(Stake& stake) { return stake.foreign ? *stake.foreign : stake.foreign.emplace(); }

}  // namespace

Money add_cash(Stake& stake, const std::string& currency, Money cash, Money residual) {
  if (currency.empty()) {
    stake.cash += cash;
    return residual;
  }
  foreign_cash_of(stake).cash += cash + residual;
  return {};
}

void add_pair_quantity(Stake& stake, Quantity quantity) { foreign_cash_of(stake).cash += pair_amount(quantity); }

Money add_cash_row(Stake& stake, const CashAttributed& event, const CashRow& row) {
  const bool foreign = !event.currency.empty();
  (foreign ? foreign_cash_of(stake).receivable : stake.receivable) += row.receivable;
  (foreign ? foreign_cash_of(stake).payable : stake.payable) += row.payable;
  return add_cash(stake, event.currency, row.cash, row.residual);
}

void see_rate(Stake& stake, Price rate) {
  if (stake.foreign && rate > Price{}) stake.foreign->rate = rate;
}

bool apply_terms(Stake& stake, std::string& currency, const ProductTermsApplied& terms) {
  stake.multiplier = multiplier_of(terms);
  stake.margin = terms.margin;
  stake.contract = terms.contract;
  if (currency.empty()) currency = terms.currency;
  if (currency != terms.currency) return false;
  if (!currency.empty()) foreign_cash_of(stake);
  see_rate(stake, rate_or_zero(terms.rate));
  return true;
}

void forget_terms(Stake& stake) {
  stake.margin.reset();
  stake.contract.reset();
}

Quantity pair_quantity(Money amount) { return Quantity::from_units(amount.units() / Price::whole(1).units()); }

}  // namespace tally

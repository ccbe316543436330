// An investor's equity, the part of it that can be withdrawn, and the prices at which it crosses zero.
#include <algorithm>

#include "actors/rules/payments/currency_debt.hpp"
#include "actors/investor/checks.hpp"

namespace tally {
namespace {

Money foreign_net(const Stake& stake) { return stake.foreign ? stake.foreign->net() : Money{}; }

// Most members of a large group are flat, and need no search for their mark.
Money holding_equity(const Investor::State& state, const Investor::Holding& holding) {
  return equity(holding.stake, holding.stake.position == Quantity{} ? Price{} : mark_of(state, holding.product));
}

}  // namespace

Price mark_of(const Investor::State& state, ProductId product) {
  const auto mark = state.marks.find(product);
  return mark == state.marks.end() ? Price{} : mark->second;
}

Money pooled_cash(const Investor::State& state) {
  Money sum;
  for (const auto& [name, group] : state.groups) sum += group.pool;
  return sum;
}

Money group_equity(const Investor::State& state, GroupId group) {
  Money sum = state.groups.at(group).pool;
  for (const auto& [subscription, holding] : state.holdings)
    if (holding.group == group) sum += holding_equity(state, holding);
  return sum;
}

Money virtual_capital(const Investor::State& state) {
  Money sum = state.unallotted + state.buffer + state.receivable - state.payable;
  for (const auto& [subscription, holding] : state.holdings) sum += holding_equity(state, holding);
  return sum;
}

Money receivables(const Investor::State& state) {
  Money sum = state.receivable;
  for (const auto& [subscription, holding] : state.holdings) sum += receivables(holding.stake);
  return sum;
}

// Foreign cash that was bought on credit is a debt too, in the account's currency. It can be paid out only after it is sold.
Money currency_reserve(const Investor::State& state) {
  Money sum;
  for (const auto& [subscription, holding] : state.holdings) {
    const Stake& stake = holding.stake;
    const Price mark = mark_of(state, holding.product);
    sum += converted(stake, currency_debt(stake, mark) + (stake.cash < Money{} ? convertible_cash(stake, mark) : Money{}));
  }
  return sum;
}

Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital, bool immediate) {
  Money cash = state.unallotted - state.payable - (immediate ? Money{} : pooled_cash(state));
  const Money unfunded = investor_checks::unfunded_deliveries(state);
  cash += whole_units(state.buffer, minimum_unit).whole - unfunded;
  if (state.payable > Money{} || unfunded > Money{}) cash = whole_units(cash, minimum_unit).whole;
  return std::min(cash, whole_units(std::max(virtual_capital - receivables(state), Money{}), minimum_unit).whole);
}

Money withdrawable(const Investor::State& state, Money minimum_unit, Money virtual_capital) {
  return withdrawable(state, minimum_unit, virtual_capital, false);
}

// Reports the bounds on the holdings' market value at which the investor becomes insolvent, or solvent again.
void Investor::watches(const State& state, PriceWatch& out) {
  Money cash = state.unallotted + state.buffer + state.receivable - state.payable;
  bool owes_more_than_cash = false;
  for (const auto& [subscription, holding] : state.holdings) {
    const Stake& stake = holding.stake;
    cash += stake.cash + stake.receivable - stake.payable;
    owes_more_than_cash = owes_more_than_cash || stake.position < Quantity{} || foreign_net(stake) < Money{};
  }
  if (cash >= Money{} && !owes_more_than_cash && !state.insolvent) return;
  for (const auto& [subscription, holding] : state.holdings) {
    const Stake& stake = holding.stake;
    if (stake.position == Quantity{} && foreign_net(stake) == Money{}) continue;
    auto watched = std::ranges::lower_bound(out.held, holding.product, {}, &Watched::product);
    if (watched == out.held.end() || watched->product != holding.product)
      watched = out.held.insert(watched, {holding.product, {}, stake.multiplier, mark_of(state, holding.product)});
    watched->quantity += stake.position;
    watched->foreign_cash += foreign_net(stake);
    if (stake.foreign) watched->rate = stake.foreign->rate;
  }
  if (out.held.empty()) return;
  if (state.insolvent)
    out.worth_most = -cash - Money::from_units(1);
  else
    out.worth_least = -cash;
}

}  // namespace tally

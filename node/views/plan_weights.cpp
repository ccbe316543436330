#include "node/views/plan_weights.hpp"

#include <algorithm>

#include "actors/investor/portfolio.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/views/rounded_money.hpp"
#include "node/views/statement_sums.hpp"

namespace tally {
namespace {

PortfolioWeights follower_values(const Investor::State& state, const InvestorStatement& investor, const InvestmentPlan& plan) {
  std::map<SubscriptionId, const SubscriptionStatement*> unmatched;
  for (const SubscriptionStatement& line : investor.subscriptions) unmatched[line.subscription] = &line;
  PortfolioWeights values{investor.virtual_capital, investor.result};
  values.cash.value = values.equity;
  Money unpaid_income = investor.receivable;
  Ratio cash_weight = Ratio::whole(1);
  for (const PlanPortfolio::Part& part : portfolio_of(state, plan).parts) {
    PartWeight& own = values.parts.emplace_back();
    own.reserved.value = part.pool;
    for (const PlanPortfolio::Member& member : part.members) {
      const auto line = unmatched.extract(member.subscription);
      if (!line) continue;
      own.value += line.mapped()->market_value;
      if (part.planned->is_held()) continue;
      own.reserved.value += line.mapped()->virtual_capital - line.mapped()->market_value;
      unpaid_income -= line.mapped()->receivable;
    }
    values.cash.value -= own.value + own.reserved.value;
    cash_weight -= part.planned->weight;
  }
  for (const auto& [subscription, line] : unmatched) {
    values.outside.value += line->virtual_capital;
    unpaid_income -= line->receivable;
  }
  values.cash.value -= values.outside.value;
  const Money kept =
      scaled(std::max(values.equity - values.outside.value, Money{}), cash_weight, Ratio::whole(1), Rounding::down);
  values.idle_cash = std::max(values.cash.value - unpaid_income - kept, Money{});
  return values;
}

void add_values(PortfolioWeights& sum, const PortfolioWeights& one) {
  sum.equity += one.equity;
  sum.pnl += one.pnl;
  for (std::size_t i = 0; i < sum.parts.size(); ++i) {
    sum.parts[i].value += one.parts[i].value;
    sum.parts[i].reserved.value += one.parts[i].reserved.value;
  }
  sum.outside.value += one.outside.value;
  sum.cash.value += one.cash.value;
  sum.idle_cash += one.idle_cash;
}

// As in a rebalance, the plan's weights leave out the money outside it.
void complete_weights(PortfolioWeights& values, const InvestmentPlan& plan, Money unit) {
  const auto weigh = [&](ActualWeight& actual) {
    actual = {rounded_to_unit(actual.value, unit), money_ratio(actual.value, values.equity)};
  };
  for (std::size_t i = 0; i < values.parts.size(); ++i) {
    PartWeight& part = values.parts[i];
    if (const auto share = money_ratio(part.value + part.reserved.value, values.equity - values.outside.value)) {
      part.drift = *share - plan.parts[i].weight;
      values.drift = std::max(values.drift.value_or(Ratio{}), abs(*part.drift));
    }
    part.with_reserve = money_ratio(part.value + part.reserved.value, values.equity);
    weigh(part);
    weigh(part.reserved);
  }
  weigh(values.outside);
  weigh(values.cash);
  values.idle_cash = rounded_to_unit(values.idle_cash, unit);
}

}  // namespace

PlanWeights plan_weights(ShardReading& reading, const AccountStatement& statement, const InvestmentPlan& plan) {
  const TreasuryState& treasury = reading.state<Treasury>(statement.account.symbol());
  PlanWeights weights;
  weights.total.parts.resize(plan.parts.size());
  for (const InvestorStatement& investor : statement.investors) {
    const InvestmentPlan* followed = plan_of(treasury, investor.investor);
    if (!followed || followed->name != plan.name) continue;
    FollowerWeights follower{follower_values(reading.state<Investor>(investor.investor.symbol()), investor, plan),
                             investor.investor};
    add_values(weights.total, follower);
    complete_weights(follower, plan, statement.minimum_unit);
    weights.followers.push_back(std::move(follower));
  }
  complete_weights(weights.total, plan, statement.minimum_unit);
  return weights;
}

}  // namespace tally

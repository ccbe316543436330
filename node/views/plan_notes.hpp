// User-facing notes about money that an investment plan leaves uninvested. They have no final period, and are empty if there is
// no such money.
#pragma once

#include "actors/investor/portfolio.hpp"
#include "actors/signal/signal.hpp"
#include "node/views/plan_rows.hpp"

namespace tally {

// Cash below 0.1 % is ignored, because it comes from rounding weights that were copied from an investor.
inline std::string plan_cash_note(const InvestmentPlan& plan) {
  Ratio cash = Ratio::whole(1);
  for (const PlanPart& part : plan.parts) cash -= part.weight;
  const std::int64_t per_mille = Ratio::whole(1).units() / 1'000;
  const Ratio percent = Ratio::from_units(cash.units() / per_mille * per_mille * 100);
  return percent > Ratio{} ? "It keeps " + percent.text() + " % as cash" : "";
}

// Whether a rebalance would move this imported or delivered position into the plan.
inline bool can_join_plan(ShardReading& reading, const PlanPortfolio& portfolio, const PlanPortfolio::Member& other) {
  if (!other.is_delivered() || !other.has_position()) return false;
  return std::ranges::any_of(portfolio.parts, [&](const PlanPortfolio::Part& part) {
    if (!part.is_active || std::ranges::count(part.planned->products, other.product) == 0) return false;
    const Signal::State& product = reading.state<Signal>(other.product.symbol());
    const auto holds_it = [&](const PlanPortfolio::Member& member) {
      return member.product == other.product && member.has_position();
    };
    if (abs(other.holding->stake.position) < product.lot && std::ranges::none_of(part.members, holds_it))
      return false;  // a fraction of a lot does not move to a flat part
    const auto signal = last_signal_of(product, part.planned->source);
    return signal && signal->direction.value == sign(other.holding->stake.position);
  });
}

inline std::string outside_plan_note(ShardReading& reading, const InvestmentPlan& plan, const std::set<InvestorId>& investors) {
  std::vector<std::string> names;
  for (const InvestorId investor : investors) {
    const Investor::State& state = reading.state<Investor>(investor.symbol());
    const PlanPortfolio portfolio = portfolio_of(state, plan);
    for (const PlanPortfolio::Member& other : portfolio.others) {
      if (can_join_plan(reading, portfolio, other)) continue;
      const auto& group = other.holding->group;
      if (!other.is_dropped() && (other.equity > Money{} || (group && state.groups.at(*group).pool > Money{})))
        names.emplace_back(other.subscription.text());
    }
  }
  if (names.empty()) return "";
  return "These subscriptions are outside the plan, so its weights leave out their money: " + abridged_names(names) +
         ". To include one, add its source and product with `tally plan change`, or close its position and release its capital";
}

}  // namespace tally

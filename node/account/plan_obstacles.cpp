// Compares an investment plan with the strategies' products, the sources' budgets, and the limits on open positions and drawdown.
#include "node/account/plan_obstacles.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/strategies/bound_products.hpp"

namespace tally {
namespace {

SignalSourceId trading_source_of(const PlanPart& part) { return part.is_held() ? holding_source() : part.source; }

void add_unbound_products(const InvestmentPlan& plan, const BindingsByStrategy& strategies, std::vector<PlanObstacle>& found) {
  for (const auto& [source, bindings] : strategies) {
    std::vector<std::string_view> unbound;
    for (const PlanPart& part : plan.parts)
      for (const ProductId product : part.products)
        if (part.source == source && !is_bound_to(bindings, product)) unbound.push_back(product.text());
    if (!unbound.empty())
      found.push_back({fmt::format("The plan {} can never trade {} with the strategy {}, which is bound to other products",
                                   plan.name.text(), fmt::join(unbound, ", "), source.text()),
                       "Add the product to the strategy, or change the plan"});
  }
}

void add_missing_budgets(const InvestmentPlan& plan, const RiskState& risk, std::vector<PlanObstacle>& found) {
  std::set<SignalSourceId> sources;
  for (const PlanPart& part : plan.parts) sources.insert(trading_source_of(part));
  for (const SignalSourceId source : sources)
    if (const auto budget = risk.budgets.find(source); budget == risk.budgets.end() || budget->second == Ratio{})
      found.push_back(
          {fmt::format("The plan {} can never trade with {}, because that source has no budget", plan.name.text(), source.text()),
           sentence_case(suggest(ActionKind::SET_BUDGET, source)) + ", or change the plan"});
}

// The positions that share one limit.
struct PlannedPositions {
  std::set<ProductId> held{}, single{}, all{};  // each includes the one before it
  std::int64_t slots = 0;

  void add(const PlanPart& part) {
    all.insert(part.products.begin(), part.products.end());
    if (part.slots == 0) single.insert(part.products.begin(), part.products.end());
    if (part.is_held()) held.insert(part.products.begin(), part.products.end());
    slots += std::clamp<std::int64_t>(part.slots, 0, std::ssize(part.products));
  }
  std::int64_t most() const { return std::min<std::int64_t>(std::ssize(single) + slots, std::ssize(all)); }
};

// A held product never frees its place, so those of the other plans that have investors count too.
void add_position_limit(const InvestmentPlan& plan, const PlanRegister& plans, const RiskState& risk,
                        std::vector<PlanObstacle>& found) {
  const auto key_of_part = [&](const PlanPart& part) {
    return risk.picker_key == PickerKey::account ? SignalSourceId{} : trading_source_of(part);
  };
  std::map<SignalSourceId, PlannedPositions> planned;
  for (const PlanPart& part : plan.parts) planned[key_of_part(part)].add(part);
  std::set<PlanId> counted{plan.name};
  for (const auto& [investor, follower] : plans.followers)
    if (counted.insert(follower.plan).second)
      for (const PlanPart& part : plans.offered.at(follower.plan).parts)
        if (part.is_held() && planned.contains(key_of_part(part))) planned[key_of_part(part)].add(part);

  const std::int64_t limit = risk.limits.open_positions_max.value_or(0);
  std::int64_t needed = 0;
  bool is_certain = false;
  for (const auto& [source, positions] : planned) {
    needed = std::max(needed, positions.most());
    is_certain = is_certain || (positions.most() > limit && std::ssize(positions.held) >= limit);
  }
  if (needed > limit)
    found.push_back(
        {fmt::format("With the plan {}, the account needs up to {} open positions, but the limit is {}. Some parts {}",
                     plan.name.text(), needed, limit, is_certain ? "can never trade" : "cannot enter while the others are open"),
         sentence_case(suggest(ActionKind::SET_LIMIT, "maxOpenPositions", needed)) + ", or change the plan", is_certain});
}

// A held part is not sold in a falling market, so the drawdown can reach the plan's whole invested share.
void add_drawdown_limit(const InvestmentPlan& plan, const RiskState& risk, std::vector<PlanObstacle>& found) {
  if (!risk.limits.drawdown_max || !std::ranges::all_of(plan.parts, &PlanPart::is_held)) return;
  Ratio invested;
  for (const PlanPart& part : plan.parts) invested += part.weight;
  if (*risk.limits.drawdown_max >= std::min(invested, Ratio::whole(1))) return;
  found.push_back(
      {fmt::format("The plan {} only holds its products, but the account halts when its drawdown exceeds {} % "
                   "(`drawdownMax={}`), so a falling market would stop the purchases of deposits and rebalances",
                   plan.name.text(), Ratio::from_units(risk.limits.drawdown_max->units() * 100).text(),
                   risk.limits.drawdown_max->text()),
       phrase("To keep investing, {}. That limit applies to the whole account", suggest(ActionKind::SET_LIMIT, "drawdownMax", 1)),
       false});
}

}  // namespace

std::vector<PlanObstacle> plan_obstacles(ShardReading& reading, Symbol account, const InvestmentPlan& plan,
                                         const BindingsByStrategy& strategies) {
  const RiskState& risk = reading.state<RiskAuthority>(account);
  std::vector<PlanObstacle> found;
  add_unbound_products(plan, strategies, found);
  if (risk.budgets_on) add_missing_budgets(plan, risk, found);
  add_position_limit(plan, reading.state<Treasury>(account).plans, risk, found);
  add_drawdown_limit(plan, risk, found);
  return found;
}

}  // namespace tally

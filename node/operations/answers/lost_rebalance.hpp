// The order that a plan's allocation rule would have placed for a rebalance or for deposits, at the time of a lost order.
#pragma once

#include "node/operations/answers/lost_order.hpp"

namespace tally::restoring {

// A plan's followers in the product of the order.
struct PlanHolders {
  const InvestmentPlan& plan;
  std::vector<PlannedHolder> holders{};
  Quantity net{};  // their position
};

PlanHolders holders_of(const LostOrder& order, const InvestmentPlan& plan, const PlanPart& part);

struct RuleOrder {
  LotCounts lots;
  bool is_of_deposits = false;
  bool is_estimate = false;  // as in PastSources
};

// Takes the assumptions under which the rule comes closest to the order.
RuleOrder closest_rule_order(const LostOrder& order, const PlanHolders& planned, bool adds);

}  // namespace tally::restoring

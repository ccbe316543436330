// The order that a plan's allocation rule would have placed at the time of a lost order. The recorded payments and the unpaid
// fees show who had a cause to trade. Without such a cause, the order was a rebalance or reinvested income.
#pragma once

#include "node/client/lost_order.hpp"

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
  LotCounts weights{};       // by which the order is divided. All are zero if nobody had a cause to trade
  bool is_estimate = false;  // no recorded signal has the position's stop ratio
  bool is_rebalance = false;
};

RuleOrder rule_order(const LostOrder& order, const PlanHolders& planned, bool adds);

}  // namespace tally::restoring

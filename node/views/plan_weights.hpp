// How a plan's investors are invested, against its weights. The figures are for display, and no rule reads them.
#pragma once

#include "messages/plan_terms.hpp"
#include "node/views/statement.hpp"

namespace tally {

// Weights are fractions of the equity. They are missing unless that is positive.
struct ActualWeight {
  Money value{};
  std::optional<Ratio> weight{};
};
BOOST_DESCRIBE_STRUCT(ActualWeight, (), (value, weight))

struct PartWeight : ActualWeight {      // the market value of its positions
  ActualWeight reserved{};              // the rest of a source's capital, which waits for its signals
  std::optional<Ratio> with_reserve{};  // the weight of both
  std::optional<Ratio> drift{};         // how far both are above the part's weight, leaving out the money outside the plan
};
BOOST_DESCRIBE_STRUCT(PartWeight, (ActualWeight), (reserved, with_reserve, drift))

// `parts` with their reserves, `outside` and `cash` add up to the equity.
struct PortfolioWeights {
  Money equity{};
  Money pnl{};
  std::vector<PartWeight> parts{};  // in the plan's order
  ActualWeight outside{};           // the equity of subscriptions that the plan does not list
  ActualWeight cash{};              // with unpaid income, and less unpaid fees
  Money idle_cash{};                // the paid cash beyond the plan's cash weight and the unpaid fees
  std::optional<Ratio> drift{};     // the largest of the parts, without its sign
};
BOOST_DESCRIBE_STRUCT(PortfolioWeights, (), (equity, pnl, parts, outside, cash, idle_cash, drift))

struct FollowerWeights : PortfolioWeights {
  InvestorId investor{};
};
BOOST_DESCRIBE_STRUCT(FollowerWeights, (PortfolioWeights), (investor))

struct PlanWeights {
  PortfolioWeights total{};
  std::vector<FollowerWeights> followers{};
};
BOOST_DESCRIBE_STRUCT(PlanWeights, (), (total, followers))

// `statement` is of the same journal entry as `reading`.
PlanWeights plan_weights(ShardReading& reading, const AccountStatement& statement, const InvestmentPlan& plan);

}  // namespace tally

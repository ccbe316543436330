// The account's investment plans (model portfolios), their followers, and the money that is still to be invested.
#pragma once

#include <map>

#include "messages/plans.hpp"

namespace tally {

inline constexpr std::size_t plans_max = 100;
inline constexpr std::size_t plan_parts_max = 200;
inline constexpr std::size_t kept_deposits_max = 32;  // per investor

struct PlanFollower {
  PlanId plan;
  Time since;
  bool differs = false;  // their plan was edited or replaced since their last rebalance
};
BOOST_DESCRIBE_STRUCT(PlanFollower, (), (plan, since, differs))

// An investment that waits until its deposit has reached the broker, and until its investor's payout or rebalance has ended.
struct WaitingInvestment {
  InvestorId investor;
  IdempotencyKey key;
  InvestmentStep step = InvestmentStep::deposit;  // either deposit or recall
  Money amount;
  Time at;
};
BOOST_DESCRIBE_STRUCT(WaitingInvestment, (), (investor, key, step, amount, at))

// A rebalance whose sales have been requested, but whose purchases have not.
struct OpenRebalance {
  IdempotencyKey key;
  OperatorId by;
  InvestmentPlan plan;                // the plan when the rebalance started
  std::vector<InvestorId> investors;  // ascending
  std::uint64_t open_sales = 0;       // number of subscriptions that are still selling
  Time at;
};
BOOST_DESCRIBE_STRUCT(OpenRebalance, (), (key, by, plan, investors, open_sales, at))

// An investor's deposits that an operator has marked to stay in cash.
struct KeptDeposits {
  std::optional<Time> until{};         // covers all deposits up to this time
  std::vector<IdempotencyKey> keys{};  // the newest last
};
BOOST_DESCRIBE_STRUCT(KeptDeposits, (), (until, keys))

struct PlanRegister {
  std::map<PlanId, InvestmentPlan> offered{};
  std::map<InvestorId, PlanFollower> followers{};
  std::vector<WaitingInvestment> waiting{};             // oldest first
  std::map<std::uint64_t, OpenRebalance> rebalances{};  // by the number of the sale step; an investor is in at most one
  std::map<InvestorId, KeptDeposits> kept{};
  // All investors' deposits that the broker does not show yet; tracked only while the account has a plan.
  std::map<std::pair<InvestorId, IdempotencyKey>, Money> unposted{};
  std::uint64_t steps = 0;  // number of the last InvestmentDue event
  bool timer_set = false;   // the deadline for due investments is pending
};
BOOST_DESCRIBE_STRUCT(PlanRegister, (), (offered, followers, waiting, rebalances, kept, unposted, steps, timer_set))

}  // namespace tally

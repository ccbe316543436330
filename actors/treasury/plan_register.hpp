// The account's plans, their investors, and the money that is still to be invested.
#pragma once

#include <map>

#include "messages/plans.hpp"

namespace tally {

inline constexpr std::size_t plans_max = 100;
inline constexpr std::size_t plan_parts_max = 200;
inline constexpr std::size_t kept_deposits_max = 32;  // of one investor

struct PlanFollower {
  PlanId plan;
  Time since;
  bool differs = false;  // their plan was edited or replaced since their last rebalance
};
BOOST_DESCRIBE_STRUCT(PlanFollower, (), (plan, since, differs))

// It waits until its deposit is posted, and its investor's payout or rebalance has ended.
struct WaitingInvestment {
  InvestorId investor;
  IdempotencyKey key;
  InvestmentStep step = InvestmentStep::deposit;  // or a recall
  Money amount;
  Time at;
};
BOOST_DESCRIBE_STRUCT(WaitingInvestment, (), (investor, key, step, amount, at))

// From its sales until its purchases are requested.
struct OpenRebalance {
  IdempotencyKey key;
  OperatorId by;
  InvestmentPlan plan;                // as it was then
  std::vector<InvestorId> investors;  // ascending
  std::uint64_t open_sales = 0;       // subscriptions
  Time at;
};
BOOST_DESCRIBE_STRUCT(OpenRebalance, (), (key, by, plan, investors, open_sales, at))

// An investor's deposits that an operator wants to stay free cash.
struct KeptDeposits {
  std::optional<Time> until{};         // all up to this time
  std::vector<IdempotencyKey> keys{};  // the newest last
};
BOOST_DESCRIBE_STRUCT(KeptDeposits, (), (until, keys))

struct PlanRegister {
  std::map<PlanId, InvestmentPlan> offered{};
  std::map<InvestorId, PlanFollower> followers{};
  std::vector<WaitingInvestment> waiting{};             // oldest first
  std::map<std::uint64_t, OpenRebalance> rebalances{};  // by the number of their sale. An investor is in at most one
  std::map<InvestorId, KeptDeposits> kept{};
  std::map<std::pair<InvestorId, IdempotencyKey>, Money> unposted{};  // everybody's deposits, while the account has a plan
  std::uint64_t steps = 0;
  bool timer_set = false;
};
BOOST_DESCRIBE_STRUCT(PlanRegister, (), (offered, followers, waiting, rebalances, kept, unposted, steps, timer_set))

}  // namespace tally

// The account's investment plans (model portfolios), their followers, and the money that is still to be invested.
#pragma once

#include <map>
#include <set>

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
  InvestmentStep step = InvestmentStep::deposit;  // deposit, reinvest, recall or restore
  Money amount;
  Time at;
  bool gathered = false;  // the step before a deposit is done

  Money deposit() const { return step == InvestmentStep::deposit ? amount : Money{}; }
};
BOOST_DESCRIBE_STRUCT(WaitingInvestment, (), (investor, key, step, amount, at, gathered))

// A rebalance that has begun, but whose purchases have not been requested. The sales after a payout or for fees are one too.
struct OpenRebalance {
  IdempotencyKey key;
  OperatorId by;
  InvestmentPlan plan;                // the plan when the rebalance started
  std::vector<InvestorId> investors;  // ascending
  std::uint64_t open_sales = 0;       // number of subscriptions that are still selling
  Time at;
  InvestmentStep next = InvestmentStep::purchase;
  std::vector<InvestorId> flattened{};  // ascending; their next step is a cancellation
  std::uint32_t fee_sales = 0;          // the rounds of a fee collection so far

  bool restores() const { return next == InvestmentStep::refill; }  // it follows a payout, and buys nothing
  bool collects_fees() const { return next == InvestmentStep::fee_sale; }
};
BOOST_DESCRIBE_STRUCT(OpenRebalance, (), (key, by, plan, investors, open_sales, at, next, flattened, fee_sales))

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
  std::map<std::uint64_t, OpenRebalance> rebalances{};  // by the number of the last step; an investor is in at most one
  std::map<InvestorId, KeptDeposits> kept{};
  // All investors' deposits that the broker does not show yet. Before rules version 10, it needed a plan.
  std::map<std::pair<InvestorId, IdempotencyKey>, Money> unposted{};
  std::uint64_t steps = 0;  // number of the last InvestmentDue event
  bool timer_set = false;   // the deadline for due investments is pending
  std::map<std::pair<SignalSourceId, ProductId>, SourceDirection>
      sources{};  // of every source, because a later plan may follow it
  // The last long and the last short direction that each source has left. A position may outlast them.
  std::map<std::pair<SignalSourceId, ProductId>, SourceDirection> ended_longs{}, ended_shorts{};
  // The declared dates of deposits that FollowPlan may book.
  std::map<std::pair<InvestorId, IdempotencyKey>, std::string> first_deposits{};
  std::map<PlanId, bool> reinvests{};  // a plan without a setting keeps its income as cash
  std::set<PlanId> older{};            // last set before held parts bought their currency (held_currencies.hpp)
};
BOOST_DESCRIBE_STRUCT(PlanRegister, (),
                      (offered, followers, waiting, rebalances, kept, unposted, steps, timer_set, sources, ended_longs,
                       ended_shorts, first_deposits, reinvests, older))

}  // namespace tally

// The commands that recreate an investor's subscriptions and groups in another account, without capital or positions.
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

struct SubscriptionCopies {
  std::vector<AddSubscription> subscriptions{};
  std::vector<AddGroup> groups{};
  std::vector<ChangeSubscription> member_changes{};  // for group members whose terms differ from the first member's

  // Idempotency keys are numbered in sequence, so the same state always gives the same commands.
  void add(InvestorId investor, const Investor::State& state);
};

}  // namespace tally

// The commands that recreate an investor's subscriptions and groups in another account, without capital or positions.
#pragma once

#include "actors/investor/investor.hpp"

namespace tally {

struct SubscriptionCopies {
  std::vector<AddSubscription> subscriptions{};
  std::vector<AddGroup> groups{};
  std::vector<ChangeSubscription> member_changes{};  // of members whose terms differ from those of their group's first one

  // The keys are numbered, so a copy of the same state is the same.
  void add(InvestorId investor, const Investor::State& state);
};

}  // namespace tally

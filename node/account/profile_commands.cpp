#include "node/account/profile_commands.hpp"

#include <algorithm>

#include "node/core/fresh_key.hpp"

namespace tally {

std::vector<Message> accounting_commands(const Profile& profile, const StartingPoint& point) {
  const std::vector<FeeTerms> before = point.fees ? point.fees->terms : std::vector<FeeTerms>{};
  std::vector<FeeTerms> terms = profile.fees;
  bool changed = std::ranges::any_of(terms, [&](const FeeTerms& now) { return std::ranges::find(before, now) == before.end(); });
  for (FeeTerms old : before) {
    const auto replaces = [&](const FeeTerms& now) {
      return now.kind == old.kind && now.investor == old.investor && now.source == old.source;
    };
    if (old.rate == Ratio{} || std::ranges::any_of(profile.fees, replaces)) continue;
    old.rate = {};
    terms.push_back(old);
    changed = true;
  }

  std::vector<Message> commands;
  const OperatorId by(profile_producer);
  if (changed) commands.emplace_back(SetFeeTerms{fresh_key(), by, std::move(terms)});
  if (profile.transfers && *profile.transfers != (point.transfers ? point.transfers->policy : TransferPolicy{}))
    commands.emplace_back(SetTransferPolicy{fresh_key(), by, *profile.transfers});
  return commands;
}

}  // namespace tally

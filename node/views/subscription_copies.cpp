// Builds the commands that recreate an investor's subscriptions and groups in another account.
#include "node/views/subscription_copies.hpp"

namespace tally {

// Subscriptions that exist only to hold shares delivered by a merger are skipped, because positions are not copied.
void SubscriptionCopies::add(InvestorId investor, const Investor::State& state) {
  const auto next_key = [](const char* kind, const auto& list) { return IdempotencyKey(kind + std::to_string(list.size() + 1)); };
  for (const auto& [name, holding] : state.holdings) {
    if (holding.group || holding.source == delivery_source()) continue;
    subscriptions.push_back(
        {next_key("copied-sub-", subscriptions), name, investor, holding.source, holding.product, {}, holding.terms});
    subscriptions.back().entry = holding.entry;
    subscriptions.back().auto_convert = holding.auto_convert;
  }
  for (const auto& [name, group] : state.groups) {
    AddGroup copy{next_key("copied-group-", groups), name, investor, group.source, {}, {}, group.slots, {}};
    copy.timing = group.timing;
    copy.same_open = group.same_open;
    for (const auto& [member, holding] : state.holdings) {
      if (!holding.is_member_of(name)) continue;
      if (copy.products.empty())
        std::tie(copy.terms, copy.entry, copy.auto_convert) = std::tie(holding.terms, holding.entry, holding.auto_convert);
      copy.products.push_back(holding.product);
      if (holding.terms == copy.terms && holding.entry == copy.entry && holding.auto_convert == copy.auto_convert) continue;
      member_changes.push_back({next_key("copied-terms-", member_changes), member, investor, holding.terms, holding.entry});
      member_changes.back().auto_convert = holding.auto_convert;
    }
    if (!copy.products.empty()) groups.push_back(std::move(copy));
  }
}

}  // namespace tally

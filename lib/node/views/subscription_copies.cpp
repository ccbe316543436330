#include "node/views/subscription_copies.hpp"

namespace tally {

// Subscriptions that exist only to hold shares delivered by a merger are skipped, because positions are not copied.
void SubscriptionCopies::add(InvestorId investor, const Investor::State& state) {
  const auto next_key = [](const char* kind, const auto& list) { return IdempotencyKey(kind + std::to_string(list.size() + 1)); };
  for (const auto& [name, held] : state.holdings) {
    if (held.group || held.source == delivery_source()) continue;
    subscriptions.push_back({next_key("copied-sub-", subscriptions), name, investor, held.source, held.product, {}, held.terms});
    subscriptions.back().entry = held.entry;
    subscriptions.back().auto_convert = held.auto_convert;
  }
  for (const auto& [name, group] : state.groups) {
    AddGroup copy{next_key("copied-group-", groups), name, investor, group.source, {}, {}, group.slots, {}};
    copy.timing = group.timing;
    copy.same_open = group.same_open;
    for (const auto& [member, held] : state.holdings) {
      if (!held.is_member_of(name)) continue;
      if (copy.products.empty())
        std::tie(copy.terms, copy.entry, copy.auto_convert) = std::tie(held.terms, held.entry, held.auto_convert);
      copy.products.push_back(held.product);
      if (held.terms == copy.terms && held.entry == copy.entry && held.auto_convert == copy.auto_convert) continue;
      member_changes.push_back({next_key("copied-terms-", member_changes), member, investor, held.terms, held.entry});
      member_changes.back().auto_convert = held.auto_convert;
    }
    if (!copy.products.empty()) groups.push_back(std::move(copy));
  }
}

}  // namespace tally

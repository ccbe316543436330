// Checks whether another investor already uses a subscription name. The index of owners is built incrementally from the journal.
#include "node/account/admission/subscription_names.hpp"

#include <algorithm>

#include "node/storage/cached_fold.hpp"

namespace tally {

bool SubscriptionNames::is_taken(const Journal& journal, Symbol account, InvestorId investor,
                                 std::span<const SubscriptionId> names) {
  const auto fold = [](Owners& owners, const Entry& entry) {
    owners.through = entry.offset;
    for (const Event& event : entry.events)
      if (const auto* added = get_if<SubscriptionUpdated>(&event.body))
        owners.investors.try_emplace(added->subscription, added->investor);
  };
  std::lock_guard lock(mutex_);
  if (owners_.through == 0) owners_ = folded<Owners>(journal, account, "subscription_names/1", fold);
  for_each_entry(journal, account, owners_.through + 1, journal.committed(account),
                 [&](const Entry& entry) { fold(owners_, entry); });
  return std::ranges::any_of(names, [&](SubscriptionId name) {
    const auto owner = owners_.investors.find(name);
    return owner != owners_.investors.end() && owner->second != investor;
  });
}

}  // namespace tally

#include "node/account/subscription_names.hpp"

#include "node/storage/cached_fold.hpp"

namespace tally {

bool SubscriptionNames::is_taken(const Journal& journal, Symbol account, const AddSubscription& add) {
  const auto fold = [](Owners& owners, const Entry& entry) {
    owners.through = entry.offset;
    for (const Event& event : entry.events)
      if (const auto* added = std::get_if<SubscriptionUpdated>(&event.body))
        owners.investors.try_emplace(added->subscription, added->investor);
  };
  std::lock_guard lock(mutex_);
  if (owners_.through == 0) owners_ = folded<Owners>(journal, account, "subscription_names/1", fold);
  for_each_entry(journal, account, owners_.through + 1, journal.committed(account),
                 [&](const Entry& entry) { fold(owners_, entry); });
  const auto owner = owners_.investors.find(add.subscription);
  return owner != owners_.investors.end() && owner->second != add.investor;
}

}  // namespace tally

// Converts a partial ChangeSubscription into a full one, for a cluster in which some node does not support partial changes.
#include "node/account/admission/full_change.hpp"

#include "actors/investor/investor.hpp"
#include "actors/investor/settings.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

void complete_for_older_nodes(ChangeSubscription& change, const Journal& journal, Symbol account) {
  ShardReading reading(journal, account);
  const auto& holdings = reading.state<Investor>(change.investor.symbol()).holdings;
  if (const auto held = holdings.find(change.subscription); held != holdings.end()) {
    change.terms = merged_terms(held->second.terms, change);
    change.entry = merged_entry(held->second.entry, change);
    if (!change.product && !ceiling_breach(change.terms, held->second.ceiling)) change.by_investor = false;
  }
  change.only.reset();
  change.minimum_unit = one_cent;
}

}  // namespace tally

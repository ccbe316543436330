// A subscription's settings: merging a partial change into them, and the ceiling that an operator puts on them.
#pragma once

#include <optional>
#include <string>

#include "messages/codes.hpp"
#include "messages/ledger.hpp"

namespace tally {

// Whether the change sets this field.
bool changes_field(const ChangeSubscription& change, SubscriptionField field);

SubscriptionTerms merged_terms(SubscriptionTerms terms, const ChangeSubscription& change);
std::optional<EntryTerms> merged_entry(const std::optional<EntryTerms>& entry, const ChangeSubscription& change);
std::optional<LossLimit> merged_loss_limit(const std::optional<LossLimit>& limit, const ChangeSubscription& change);

// A hash of the fields that the change sets, for detecting retries. It is 0 if the resulting terms already identify the change.
std::uint64_t change_digest(const ChangeSubscription& change);

struct CeilingBreach {
  Code rule;
  std::string reason;
};
// Returns the reason why an investor may not choose these terms, or nullopt if they are within the ceiling.
std::optional<CeilingBreach> ceiling_breach(const SubscriptionTerms& terms, const SubscriptionTerms& ceiling);

}  // namespace tally

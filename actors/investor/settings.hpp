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

// Identifies a change by the fields that it sets. It is 0 for a change that the resulting terms identify.
std::uint64_t change_digest(const ChangeSubscription& change);

struct CeilingBreach {
  Code rule;
  std::string reason;
};
// Why an investor may not choose these terms; none if they may.
std::optional<CeilingBreach> ceiling_breach(const SubscriptionTerms& terms, const SubscriptionTerms& ceiling);

}  // namespace tally

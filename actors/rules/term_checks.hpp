// Validation of amounts and subscription settings, shared by investor commands and the treasury's plans. Each judge_ function
// validates one input, and returns an empty Denial if the input is valid.
#pragma once

#include "actors/entity.hpp"
#include "messages/codes.hpp"

namespace tally::investor_checks {

struct Denial {
  std::optional<Code> rule{};
  std::string reason{};
  explicit operator bool() const { return rule.has_value(); }
};

Denial judge_amount(Money amount, Money unit, const Moment& moment);
Denial judge_terms(const SubscriptionTerms& terms, const Moment& moment);
Denial judge_entry(const std::optional<EntryTerms>& entry, const Moment& moment);
Denial judge_timing(const GroupTiming& timing);

}  // namespace tally::investor_checks

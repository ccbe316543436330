// Validation of amounts and subscription settings, shared by investor commands and the treasury's plans. Each judge_ function
// validates one input, and returns an empty Denial if the input is valid.
#pragma once

#include "messages/codes.hpp"
#include "messages/message.hpp"

namespace tally::investor_checks {

struct Denial {
  std::optional<Code> rule{};
  std::string reason{};
  explicit operator bool() const { return rule.has_value(); }
};

Denial judge_amount(Money amount, Money unit);
Denial judge_terms(const SubscriptionTerms& terms);
Denial judge_entry(const std::optional<EntryTerms>& entry);
Denial judge_timing(const GroupTiming& timing);

}  // namespace tally::investor_checks

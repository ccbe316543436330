// Acknowledgement of alerts. A critical alert is open, and the notifier repeats it, until an operator acknowledges it.
#pragma once

#include "messages/configuration.hpp"

namespace tally {

// Closes the matching alerts that were recorded before it. No entity receives it.
struct AlertAcknowledged {
  static constexpr About about{320, 1, Layer::system, "system.acknowledgement", "key", 2, Speaker::person, 6};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  OperatorId by;
  RuleId rule{};          // empty: every rule
  std::string subject{};  // empty: every subject

  bool covers(const AlertTriggered& alert) const {
    return (rule.empty() || rule == alert.rule) && (subject.empty() || subject == alert.subject);
  }
};
BOOST_DESCRIBE_STRUCT(AlertAcknowledged, (), (key, by, rule, subject))

}  // namespace tally

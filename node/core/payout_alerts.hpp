// The link between the alert WITHDRAWAL_COLLECTED and its transfer.
#pragma once

#include "messages/codes.hpp"
#include "messages/message.hpp"
#include "node/core/alert_causes.hpp"

namespace tally {

// The alert's subject is the investor, so only its text has the transfer's number (TransferSteps::alert).
inline std::string transfer_announced_by(const AlertTriggered& alert) {
  constexpr std::string_view start = "Transfer ";
  return alert.text.starts_with(start) ? alert.text.substr(start.size(), alert.text.find(',') - start.size()) : "";
}

// Whether the alert's own transfer is no longer to be sent. has_cause_ended() is false while any payout is.
inline bool has_payout_ended(const HostedHealth& hosted, const AlertTriggered& alert) {
  const std::string number = transfer_announced_by(alert);
  std::size_t others = 0;
  for (const HealthProblem& task : hosted.tasks) {
    if (task.code != Code::MONEY_TO_SEND) continue;
    if (task.subject == number) return false;
    ++others;
  }
  return alert.rule == Code::WITHDRAWAL_COLLECTED && !number.empty() && others > 0 && others < rows_per_code_max &&
         alert.at.ns <= hosted.alerts_checked_through;
}

}  // namespace tally

// The exit reason shown in trade lists: why a fill or an internal cross reduced a subscription's position.
#pragma once

#include <unordered_map>

#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "messages/instructions.hpp"
#include "messages/signals.hpp"

namespace tally {

// One of: signal, stop, close_out, loss_limit, withdrawal, operator, rebalance.
inline std::string_view exit_reason_of(const IntentCreated& intent) {
  if (intent.signal.text().starts_with(close_out_key_prefix)) return "close_out";
  if (is_loss_limit_withdrawal(intent.signal)) return "loss_limit";
  if (intent.reason == IntentReason::rebalance) return "rebalance";
  if (intent.reason == IntentReason::protective_stop || (!intent.by.empty() && intent.close != Quantity{})) return "stop";
  if (intent.reason == IntentReason::withdrawal) return "withdrawal";
  return intent.reason == IntentReason::operator_command ? "operator" : "signal";
}

// Remembers each subscription's latest exit that was not caused by a signal.
class ExitReasons {
 public:
  void take(const IntentCreated& intent) {
    const std::string_view reason = exit_reason_of(intent);
    if (reason != "signal") {
      latest_[intent.intent.subscription] = {intent.intent.number, intent.signal, reason};
    } else if (const auto found = latest_.find(intent.intent.subscription);
               found != latest_.end() && found->second.cause == intent.signal) {
      found->second.intent = intent.intent.number;  // a retry
    }
  }

  std::string_view of(const BatchId& batch, const IntentId& intent) const {
    if (batch.kind == BatchKind::stop) return "stop";
    if (batch.kind == BatchKind::move) return "move";
    const auto found = latest_.find(intent.subscription);
    return found != latest_.end() && found->second.intent == intent.number ? found->second.reason : "signal";
  }

 private:
  struct Exit {
    std::uint64_t intent = 0;
    IdempotencyKey cause{};
    std::string_view reason{};
  };
  std::unordered_map<SubscriptionId, Exit> latest_;
};

}  // namespace tally

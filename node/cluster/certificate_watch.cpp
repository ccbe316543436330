#include "node/cluster/certificate_watch.hpp"

#include <spdlog/spdlog.h>

#include <cstdlib>

#include "node/core/failure.hpp"

namespace tally {

void CertificateWatch::warn(Time now, const std::vector<Symbol>& accounts, const Alert& alert) {
  if (std::abs(now.ns - checked_at_.ns) < check_every_ns) return;
  checked_at_ = now;
  const Time tomorrow{now.ns + repeat_every_ns};
  for (const CertificateExpiry& expiry : expiries(now)) {
    const std::string text = expiry.warning(node_);
    if (text.empty()) continue;
    Schedule& due = due_[expiry.kind()];
    if (now >= due.log) {
      spdlog::warn("{}", text);
      due.log = tomorrow;
    }
    for (const Symbol account : accounts) {
      if (now < due.alerts[account]) continue;
      try {
        alert(account, expiry.days_left < critical_days, text);
        due.alerts[account] = tomorrow;
      } catch (const Failure& failure) {
        spdlog::debug("{}: cannot record the certificate alert: {}", account.text(), failure.what());
        if (!dynamic_cast<const Refused*>(&failure)) due.alerts[account] = Time{now.ns + retry_unknown_after_ns};
      }
    }
  }
}

}  // namespace tally

// Batches failed logins into at most one alert per interval.
#include "app/gateway/users/failed_logins.hpp"

#include "files/time_text.hpp"
#include "messages/codes.hpp"

namespace tally {

void FailedLogins::add(const std::optional<std::string>& who, const std::string& address, Time now) {
  if (count_++ == 0) first_failure_at_ = now;
  const std::string text = who.value_or("an unknown name") + " from " + address;
  if (failures_by_client_.contains(text) || failures_by_client_.size() < named_max) ++failures_by_client_[text];
}

std::optional<AlertTriggered> FailedLogins::due(Time now) {
  if (count_ == 0 || now < next_alert_at_) return std::nullopt;
  std::string text =
      count_ == 1 ? "a login failed" : std::to_string(count_) + " logins failed since " + iso_time(first_failure_at_);
  int named = 0;
  for (const auto& [who, count] : failures_by_client_) {
    text += (named == 0 ? ": " : ", ") + who + (count == 1 ? "" : " (" + std::to_string(count) + ")");
    named += count;
  }
  if (named < count_) text += " and " + std::to_string(count_ - named) + (count_ - named == 1 ? " other" : " others");
  const Severity severity = count_ < 10 ? Severity::info : Severity::warning;
  *this = {};
  next_alert_at_ = now + every_ns;
  return AlertTriggered{Code::LOGIN_FAILED, severity, "people", text, now};
}

}  // namespace tally

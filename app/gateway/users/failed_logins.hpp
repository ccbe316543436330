// Batches failed logins into alerts. The first failure is reported at once, and those of the next ten minutes are reported
// together. It does no I/O and reads no clock.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "messages/configuration.hpp"
#include "messages/ids.hpp"

namespace tally {

class FailedLogins {
 public:
  static constexpr std::int64_t every_ns = 600 * ns_per_s;
  static constexpr std::size_t named_max = 5;  // distinct (user, address) pairs listed in an alert; the rest are only counted

  // `who` is nullopt if the user does not exist. Unknown names are never reported, because users sometimes type their password
  // into the name field.
  void add(const std::optional<std::string>& who, const std::string& address, Time now);
  // Returns an alert if one is due, and clears the failures that it reports.
  std::optional<AlertTriggered> due(Time now);

 private:
  std::map<std::string, int> failures_by_client_;
  int count_ = 0;
  Time first_failure_at_;
  Time next_alert_at_;
};

}  // namespace tally

// Daily warnings about a certificate of this node that expires soon: one line in the log, and one alert in each account.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "messages/symbol.hpp"
#include "node/cluster/certificates/expiry.hpp"

namespace tally {

class CertificateWatch {
 public:
  static constexpr std::int64_t check_every_ns = 2 * ns_per_s;
  static constexpr std::int64_t repeat_every_ns = 86'400 * ns_per_s;
  static constexpr std::int64_t retry_unknown_after_ns = 600 * ns_per_s;
  static constexpr std::int64_t critical_days = 7;

  // Records an alert in the account's journal. Throws Refused if it may be tried again at once, or another Failure.
  using Alert = std::function<void(Symbol account, bool critical, const std::string& text)>;

  // An empty `directory` means that the node has no certificates.
  CertificateWatch(std::filesystem::path directory, std::string node)
      : directory_(std::move(directory)), node_(std::move(node)) {}

  // Thread-safe.
  std::vector<CertificateExpiry> expiries(Time now) const { return certificate_expiries(directory_, now); }

  // Call it from one thread.
  void warn(Time now, const std::vector<Symbol>& accounts, const Alert& alert);

 private:
  struct Schedule {
    Time log;
    std::map<Symbol, Time> alerts;
  };

  const std::filesystem::path directory_;
  const std::string node_;
  Time checked_at_;
  std::map<std::string, Schedule> due_;  // by kind of certificate
};

}  // namespace tally

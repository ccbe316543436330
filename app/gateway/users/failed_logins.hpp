// Logins that failed, as few events: the first is told at once, what follows within ten minutes together. Pure.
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
  static constexpr std::size_t named_max = 5;  // the others are counted

  // `who`: nothing where nobody has that name. It is not told: some type their password there.
  void add(const std::optional<std::string>& who, const std::string& address, Time now);
  // What there is to tell, where it is time; it is told then.
  std::optional<AlertTriggered> due(Time now);

 private:
  std::map<std::string, int> who_;
  int count_ = 0;
  Time first_;
  Time next_;
};

}  // namespace tally

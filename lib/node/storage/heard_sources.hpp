// Which signal sources an account has heard of: a subscription to another one is probably a slip.
#pragma once

#include <mutex>
#include <set>
#include <string>

#include "messages/entry.hpp"

namespace tally {

class HeardSources {
 public:
  void know(const std::set<SignalSourceId>& sources);
  void take(const Entry& committed);  // any thread, as all calls

  // Empty where it was heard of; else one line that says so, with those that were.
  std::string doubt(SignalSourceId source) const;
  std::set<SignalSourceId> all() const;

 private:
  mutable std::mutex mutex_;
  std::set<SignalSourceId> sources_;
};

// The source that speaks in an input, if one does.
std::optional<SignalSourceId> source_in(const Message& input);

}  // namespace tally

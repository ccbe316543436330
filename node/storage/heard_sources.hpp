// The signal sources that an account has seen, used to warn about a probable typo in a subscription's source. Thread-safe.
#pragma once

#include <mutex>
#include <set>
#include <string>

#include "messages/entry.hpp"

namespace tally {

class HeardSources {
 public:
  void add(const std::set<SignalSourceId>& sources);
  void apply(const Entry& committed);  // adds the sources named in a journal entry
  // Returns a one-line warning that lists the known sources, or an empty string if `source` is known.
  std::string typo_warning(SignalSourceId source) const;
  std::set<SignalSourceId> all() const;

 private:
  mutable std::mutex mutex_;
  std::set<SignalSourceId> sources_;
};

// The source of a signal or of an adopted strategy version. Returns nullopt for any other input.
std::optional<SignalSourceId> source_in(const Message& input);

}  // namespace tally

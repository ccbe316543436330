// The facts of the status that no entity keeps: the open alerts, and the kind of venue to which the account last connected.
#pragma once

#include "node/views/open_alerts.hpp"
#include "persistence/journal.hpp"

namespace tally {

class StatusFold {
 public:
  // Reads the entries that were committed since the last call. The first call starts from the journal's cache.
  void advance(const Journal& journal, Symbol account);

  const AlertGroups& open_alerts() const { return alerts_; }  // their counts are not kept in the cache
  std::optional<bool> simulated() const { return simulated_; }

 private:
  void fold(const Entry& entry);

  Offset read_ = 0;
  AlertGroups alerts_;
  std::optional<bool> simulated_;
};

}  // namespace tally

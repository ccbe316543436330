// The worker that notices when an account has not run for a while, as after a stop, a sleep, a time without a leader or a
// restore. It records the alert SIGNALS_MAY_BE_LOST for each outside source that may have sent an exit meanwhile.
#pragma once

#include "node/account/account_node.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/worker.hpp"

namespace tally {

class OutageWatch {
 public:
  // `node` outlives the watch. It waits briefly for the first check, so that the alerts precede the sources' next signals.
  OutageWatch(AccountNode& node, DataDirectory data);

 private:
  void step();
  bool record_outage(Time until);

  AccountNode& node_;
  const DataDirectory data_;
  Time served_at_;
  Worker worker_;
};

}  // namespace tally

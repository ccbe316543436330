// The notice that a read-only command prints if a cluster node's data may be out of date.
#pragma once

#include <boost/json/array.hpp>
#include <vector>

#include "node/core/stale_read.hpp"

namespace tally {

// Writes the notice to standard error, as text or as one line of JSON. A command that keeps reading gets it once per outage.
void report_stale_reads(const std::vector<StaleRead>& reads, bool as_json);

// The accounts of the last report, for the key "stale" of a command's JSON output. Empty if the node was up to date.
const boost::json::array& stale_accounts();

}  // namespace tally

// The queue of this node's link and clock reports that the leader of the cluster's system log has not accepted yet.
#include "node/cluster/pending_reports.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "messages/json.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/cluster/leader_calls.hpp"
#include "node/cluster/node_calls.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto report_retry_delay = 2s;  // a hung leader then blocks this thread only about a quarter of the time

}  // namespace

void PendingReports::add(Message report) {
  reports_.push_back(std::move(report));
  while (reports_.size() > reports_max) reports_.pop_front();
}

// Sends a batch to the leader.
void PendingReports::tell() {
  if (reports_.empty() || steady_clock::now() < not_before_) return;
  not_before_ = steady_clock::now() + report_retry_delay;
  const auto end = reports_.begin() + static_cast<std::ptrdiff_t>(std::min(reports_.size(), SystemLog::reports_max));
  const consensus::NodeId leader = leaders_.leader_of(SystemLog::shard());
  if (leader == leaders_.self()) {
    log_.add({reports_.begin(), end}, "node:" + id_text(leader));
  } else {
    if (!calls_.reaches(leader)) return;  // also if there is no leader
    boost::json::array rows;
    for (auto report = reports_.begin(); report != end; ++report) rows.push_back(to_json(*report));
    calls_.ask(leader, {{"op", "reports"}, {"rows", std::move(rows)}});
  }
  reports_.erase(reports_.begin(), end);
  not_before_ = {};
}

}  // namespace tally

// Detects a lasting loss of the broker connection, and then marks this node as unready for a while, so that another node can
// become the leader.
#include "app/service/broker_outage.hpp"

#include <utility>

namespace tally {
namespace {

constexpr std::chrono::seconds outage_tolerated{15};
constexpr std::chrono::minutes outage_pause_if_connected_before{1}, outage_pause{5};

}  // namespace

void BrokerOutage::observe(int pid, bool connected, std::chrono::milliseconds failing_for, const std::string& reason,
                           Clock::time_point now) {
  if (std::exchange(pid_, pid) != pid || connected) {
    was_connected_ = connected;
    down_since_ = now;
  }
  if (connected) failure_.clear();
  if (now - down_since_ < outage_tolerated && failing_for < outage_tolerated) return;
  failure_ = "it cannot connect to the broker" + (reason.empty() ? "" : ": " + reason);
  unready_until_ = now + (was_connected_ ? outage_pause_if_connected_before : outage_pause);
}

}  // namespace tally

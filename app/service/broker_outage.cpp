#include "app/service/broker_outage.hpp"

#include <algorithm>
#include <utility>

namespace tally {
namespace {

constexpr std::chrono::seconds outage_tolerated{15};
constexpr std::chrono::minutes outage_pause_if_connected_before{1}, outage_pause{5}, outage_pause_max{30};

}  // namespace

void BrokerOutage::observe(int pid, bool connected, const std::string& reason, Clock::time_point now) {
  if (std::exchange(pid_, pid) != pid || connected) {
    was_connected_ = connected;
    has_failed_ = false;
    down_since_ = now;
  }
  if (connected) failure_.clear();
  if (now - down_since_ < outage_tolerated) return;
  if (!std::exchange(has_failed_, true)) {
    const bool is_same_outage = pause_.count() > 0 && now < failed_at_ + pause_ + outage_pause;
    if (is_same_outage)
      pause_ = std::min(2 * pause_, outage_pause_max);
    else
      pause_ = was_connected_ ? outage_pause_if_connected_before : outage_pause;
  }
  failure_ = "it cannot connect to the broker" + (reason.empty() ? "" : ": " + reason);
  failed_at_ = now;
}

void BrokerOutage::observe_connected_leader() { pause_ = std::min(pause_, outage_pause); }

}  // namespace tally

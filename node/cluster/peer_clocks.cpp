// Measures the offset of this node's clock from its peers, and checks the process's clock against the time they agree on.
#include "node/cluster/peer_clocks.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "actors/host/live/time_authority.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto peer_clock_query_interval = 1s;

std::int64_t steady_ns() { return steady_clock::now().time_since_epoch().count(); }

}  // namespace

// Reads a peer's clock. The round-trip time bounds the error of the reading.
std::optional<PeerTime> PeerClocks::read_peer_clock(consensus::NodeId peer) {
  try {
    const std::int64_t began = steady_ns();
    const Time sent = clock_();
    const std::int64_t requested_ns = boot_clock_ns();
    const boost::json::object reply = calls_.ask(peer, {{"op", "clock"}});
    const auto peer_ns = static_cast<std::int64_t>(number_at(reply, "at"));
    const std::int64_t half_round_trip_ns = (steady_ns() - began) / 2;
    watch_.heard(id_text(peer), peer_ns - (sent.ns + half_round_trip_ns), half_round_trip_ns, began);
    const auto time = reply.contains("checked") ? static_cast<std::int64_t>(number_at(reply, "checked")) : peer_ns;
    return PeerTime{time - boot_clock_ns(), time - requested_ns, reply.contains("from_broker")};
  } catch (const Failure& failed) {
    spdlog::debug("cannot read the clock of {}: {}", id_text(peer), failed.what());
    return std::nullopt;
  }
}

// While its own clock is unverified, a node reports only its system clock. A clock jump on all nodes can then be confirmed.
boost::json::object PeerClocks::response() const {
  boost::json::object reply{{"at", clock_().ns}};
  const ClockStatus status = clock_status();
  if (is_verified(status.verdict)) reply["checked"] = wall_clock().ns;
  if (status.source == ClockSource::broker) reply["from_broker"] = true;
  return reply;
}

void PeerClocks::set_members(std::size_t members) {
  members_ = members;
  if (members < 2)
    reference_.reset();
  else if (!reference_)
    reference_.emplace(ClockSource::peers);
}

void PeerClocks::check() {
  checked_ns_ = boot_clock_ns();
  std::vector<PeerTime> times;
  for (const consensus::NodeId peer : calls_.reachable())
    if (const auto time = read_peer_clock(peer)) times.push_back(*time);
  const std::int64_t boot = boot_clock_ns();
  if (const auto time = agreed_time(times, members_, {system_time().ns - boot, wall_clock().ns - boot}))
    reference_->take(
        {Time{boot + time->earliest}, checked_ns_, 0, time->from_broker ? ClockSource::peer_broker : ClockSource::peers});
}

// Queries the next peer if that is due. Returns a report if the clock has diverged from the peers, or has recovered.
std::optional<ClockReported> PeerClocks::look() {
  const auto now = steady_clock::now();
  if (now < queried_at_ + peer_clock_query_interval) return std::nullopt;
  queried_at_ = now;
  const std::set<consensus::NodeId> others = calls_.reachable();
  const auto next = others.upper_bound(queried_peer_);
  queried_peer_ = others.empty() ? consensus::nobody : next == others.end() ? *others.begin() : *next;
  if (reference_ && reference_->is_due(checked_ns_))
    check();
  else if (queried_peer_ != consensus::nobody)
    read_peer_clock(queried_peer_);
  auto changed = watch_.look(now.time_since_epoch().count(), this->now());
  ahead_ms_ = watch_.ahead_ns() / 1'000'000;
  apart_ = watch_.state() == ClockState::apart;
  return changed;
}

std::string PeerClocks::text() const {
  const std::int64_t ahead = ahead_ms_;
  return "clock is " + std::to_string(std::abs(ahead)) + " ms " + (ahead < 0 ? "behind" : "ahead of") + " the other nodes";
}

}  // namespace tally

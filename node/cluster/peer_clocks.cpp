#include "node/cluster/peer_clocks.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "node/config/cluster_settings.hpp"
#include "node/cluster/node_calls.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr auto between_two_clocks = 1s;

std::int64_t steady_ns() { return steady_clock::now().time_since_epoch().count(); }

}  // namespace

// What the way takes is what is not known of the other's clock.
void PeerClocks::ask(consensus::NodeId peer) {
  try {
    const std::int64_t began = steady_ns();
    const Time sent = clock_();
    const auto said = static_cast<std::int64_t>(number_at(calls_.ask(peer, {{"op", "clock"}}), "at"));
    const std::int64_t half = (steady_ns() - began) / 2;
    watch_.heard(id_text(peer), said - (sent.ns + half), half, began);
  } catch (const Failure& failed) {
    spdlog::debug("cannot read the clock of {}: {}", id_text(peer), failed.what());
  }
}

std::optional<ClockReported> PeerClocks::look() {
  const auto now = steady_clock::now();
  if (now < asked_at_ + between_two_clocks) return std::nullopt;
  asked_at_ = now;
  const std::set<consensus::NodeId> others = calls_.reachable();
  const auto next = others.upper_bound(asked_);
  asked_ = others.empty() ? consensus::nobody : next == others.end() ? *others.begin() : *next;
  if (asked_ != consensus::nobody) ask(asked_);
  auto changed = watch_.look(now.time_since_epoch().count(), clock_());
  ahead_ms_ = watch_.ahead_ns() / 1'000'000;
  apart_ = watch_.state() == ClockState::apart;
  return changed;
}

std::string PeerClocks::text() const {
  const std::int64_t ahead = ahead_ms_;
  return "clock is " + std::to_string(std::abs(ahead)) + " ms " + (ahead < 0 ? "behind" : "ahead of") + " the other nodes";
}

}  // namespace tally

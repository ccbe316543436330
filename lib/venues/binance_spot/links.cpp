// Lifecycle of the WebSocket API connections ("links"): timeouts, pings, reconnects and replacement. One link is active at a
// time.
#include "venues/binance_spot/links.hpp"

#include <algorithm>

namespace tally::binance_spot {

constexpr std::int64_t stable_after_ns = 60 * ns_per_s;  // a connection that lasts this long resets the reconnect backoff

void Links::tick(Time now, bool paused, std::vector<LinkCommand>& out) {
  for (auto& [number, link] : links_) check_timeouts(number, link, now, out);
  const bool connecting = std::ranges::any_of(links_, [](const auto& one) { return one.second.stage < Stage::ready; });
  const bool has_usable_link = active_ != 0 && !links_.at(active_).needs_replacement;
  if (connecting || has_usable_link || paused || now < reconnect_at_) return;
  Link link;
  link.since = link.received_at = now;
  links_.emplace(++last_number_, link);
  out.push_back({LinkCommand::Kind::open, last_number_, {}});
}

void Links::check_timeouts(unsigned number, Link& link, Time now, std::vector<LinkCommand>& out) {
  const auto elapsed = [&](Time since, std::int64_t ms) { return now - since > ms * ns_per_ms; };
  const auto close = [&](const char* why) {
    if (!std::exchange(link.closing, true)) out.push_back({LinkCommand::Kind::close, number, why});
  };
  if (link.stage < Stage::ready && elapsed(link.since, rules_.connect_within_ms))
    return close("timed out subscribing to account events");
  if (link.stage == Stage::draining && elapsed(link.since, rules_.answer_within_ms)) return close("replaced by a new connection");
  if (link.stage == Stage::ready && elapsed(link.since, rules_.connection_age_ms_max)) link.needs_replacement = true;
  if (link.stage < Stage::handshake) return;
  if (link.pinged && elapsed(link.received_at, rules_.ping_after_ms + rules_.pong_within_ms)) return close("ping timed out");
  if (link.pinged || !elapsed(link.received_at, rules_.ping_after_ms)) return;
  link.pinged = true;
  out.push_back({LinkCommand::Kind::ping, number, {}});
}

void Links::opened(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  found->second.stage = Stage::handshake;
  found->second.received_at = now;
}

// The link takes over from the active one.
void Links::on_handshake_done(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  if (const auto previous = links_.find(active_); previous != links_.end()) {
    previous->second.stage = Stage::draining;
    previous->second.since = now;
  }
  found->second.stage = Stage::ready;
  found->second.since = now;
  active_ = link;
}

void Links::on_frame(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  found->second.received_at = now;
  found->second.pinged = false;
}

void Links::ends_soon(unsigned link) {
  if (const auto found = links_.find(link); found != links_.end()) found->second.needs_replacement = true;
}

void Links::lost(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  const bool unexpected = found->second.stage != Stage::draining;
  if (found->second.stage == Stage::ready && now - found->second.since > stable_after_ns) backoff_.reset();
  links_.erase(found);
  if (active_ == link) active_ = 0;
  if (unexpected) reconnect_at_ = now + backoff_.next_ms() * ns_per_ms;
}

}  // namespace tally::binance_spot

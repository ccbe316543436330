#include "venues/binance_spot/links.hpp"

#include <algorithm>

namespace tally::binance_spot {

constexpr std::int64_t stable_after_ns = 60 * ns_per_s;  // a connection that lived so long makes the next wait short again

void Links::tick(Time now, bool paused, std::vector<LinkOrder>& out) {
  for (auto& [number, link] : links_) see_to(number, link, now, out);
  const bool coming = std::ranges::any_of(links_, [](const auto& one) { return one.second.stage < Stage::ready; });
  const bool served = serving_ != 0 && !links_.at(serving_).worn_out;
  if (coming || served || paused || now < open_from_) return;
  Link link;
  link.since = link.heard_at = now;
  links_.emplace(++last_, link);
  out.push_back({LinkOrder::Kind::open, last_, {}});
}

void Links::see_to(unsigned number, Link& link, Time now, std::vector<LinkOrder>& out) {
  const auto later = [&](Time since, std::int64_t ms) { return now - since > ms * ns_per_ms; };
  const auto close = [&](const char* why) {
    if (!std::exchange(link.closing, true)) out.push_back({LinkOrder::Kind::close, number, why});
  };
  if (link.stage < Stage::ready && later(link.since, rules_.connect_within_ms))
    return close("timed out subscribing to account events");
  if (link.stage == Stage::leaving && later(link.since, rules_.answer_within_ms)) return close("replaced by a new connection");
  if (link.stage == Stage::ready && later(link.since, rules_.connection_age_ms_max)) link.worn_out = true;
  if (link.stage < Stage::greeting) return;
  if (link.pinged && later(link.heard_at, rules_.ping_after_ms + rules_.pong_within_ms)) return close("ping timed out");
  if (link.pinged || !later(link.heard_at, rules_.ping_after_ms)) return;
  link.pinged = true;
  out.push_back({LinkOrder::Kind::ping, number, {}});
}

void Links::opened(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  found->second.stage = Stage::greeting;
  found->second.heard_at = now;
}

void Links::greeted(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  if (const auto before = links_.find(serving_); before != links_.end()) {
    before->second.stage = Stage::leaving;
    before->second.since = now;
  }
  found->second.stage = Stage::ready;
  found->second.since = now;
  serving_ = link;
}

void Links::heard(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  found->second.heard_at = now;
  found->second.pinged = false;
}

void Links::ends_soon(unsigned link) {
  if (const auto found = links_.find(link); found != links_.end()) found->second.worn_out = true;
}

void Links::lost(unsigned link, Time now) {
  const auto found = links_.find(link);
  if (found == links_.end()) return;
  const bool was_wanted = found->second.stage != Stage::leaving;
  if (found->second.stage == Stage::ready && now - found->second.since > stable_after_ns) backoff_.reset();
  links_.erase(found);
  if (serving_ == link) serving_ = 0;
  if (was_wanted) open_from_ = now + backoff_.next_ms() * ns_per_ms;
}

}  // namespace tally::binance_spot

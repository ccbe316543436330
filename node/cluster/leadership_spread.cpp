#include "node/cluster/leadership_spread.hpp"

#include <algorithm>

namespace tally {

void LeadershipSpread::placed(Symbol account, std::int64_t elapsed) { places_[account].placed_at = elapsed; }

void LeadershipSpread::follow(const std::vector<LedAccount>& accounts, std::int64_t elapsed) {
  for (const LedAccount& led : accounts) {
    const auto [known, first] = places_.try_emplace(led.account);
    Place& place = known->second;
    if (led.leader == consensus::nobody || (place.leader == led.leader && !first)) continue;
    place.leader = led.leader;
    place.since = elapsed;
  }
}

bool LeadershipSpread::rests(const Place& place, std::int64_t elapsed) const {
  return elapsed - place.since < pace_.again || (place.placed_at && elapsed - *place.placed_at < pace_.placed);
}

std::optional<HandOver> LeadershipSpread::look(const std::vector<LedAccount>& accounts,
                                               const std::vector<consensus::NodeId>& nodes, bool well, std::int64_t elapsed) {
  follow(accounts, elapsed);
  if (!well) well_since_.reset();
  else if (!well_since_) well_since_ = elapsed;
  if (!well_since_ || elapsed - *well_since_ < pace_.calm) return std::nullopt;
  if (handed_over_at_ && elapsed - *handed_over_at_ < pace_.between) return std::nullopt;

  std::map<consensus::NodeId, std::size_t> leads;
  for (const consensus::NodeId node : nodes) leads[node] = 0;
  for (const LedAccount& led : accounts) {
    if (led.leader == consensus::nobody) return std::nullopt;
    if (const auto node = leads.find(led.leader); node != leads.end()) ++node->second;
  }
  const auto self = leads.find(self_);
  if (self == leads.end() || self->second * leads.size() <= accounts.size() + leads.size()) return std::nullopt;
  const auto least =
      std::min_element(leads.begin(), leads.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto moves = std::find_if(accounts.begin(), accounts.end(), [&](const LedAccount& led) {
    return led.leader == self_ && led.may_move && !rests(places_.at(led.account), elapsed);
  });
  if (moves == accounts.end()) return std::nullopt;
  handed_over_at_ = elapsed;
  places_.at(moves->account).since = elapsed;   // also where it is refused
  return HandOver{moves->account, least->first};
}

}  // namespace tally

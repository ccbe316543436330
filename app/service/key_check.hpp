// A standby's test of its broker keys, which must not disturb the leader.
//
// A second login may end the leader's session, and a signed request may overtake its nonce. A standby therefore uses the leader's
// key only if the adapter declares that harmless. Otherwise the leader's connection is the proof for that key.
#pragma once

#include <set>
#include <stop_token>

#include "node/broker/broker_config.hpp"

namespace tally {

// 16 bits of the hash of each entry of an adapter's key file. They tell keys apart, and are too few to confirm a guess.
using KeyMarks = std::set<std::uint16_t>;
KeyMarks key_marks(const BrokerConfig& config);  // none if the file cannot be read

struct KeyCheck {
  bool reached_broker = false;  // and it accepted the key
  std::string failure{};
};

// Without the leader's marks, its key counts as the same.
KeyCheck check_keys(const BrokerConfig& config, const KeyMarks& leader, const std::stop_token& stop);

}  // namespace tally

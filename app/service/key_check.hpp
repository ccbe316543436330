// A standby node's check of its broker API keys, which must not disturb the leader.
//
// A second login may end the leader's session, and a signed request may invalidate the leader's next nonce. A standby that shares
// the leader's key therefore uses it only if the adapter declares that safe. Otherwise the leader's working connection is taken
// as proof that the key is valid.
#pragma once

#include <set>
#include <stop_token>

#include "node/broker/broker_config.hpp"

namespace tally {

// A 16-bit fingerprint of each entry in an adapter's key file. That is enough to distinguish keys, but too short to verify a
// guessed key.
using KeyMarks = std::set<std::uint16_t>;
KeyMarks key_fingerprints(const BrokerConfig& config);  // empty if the file cannot be read

struct KeyCheck {
  bool reached_broker = false;  // the broker responded and accepted the key
  std::string failure{};
};

// If `leader` is empty, the leader is assumed to use the same key.
KeyCheck check_keys(const BrokerConfig& config, const KeyMarks& leader, const std::stop_token& stop);

}  // namespace tally

// The conditions under which tallyd may run an account's broker process. The leader records them.
#pragma once

#include "messages/market.hpp"

namespace tally {

// An operator approved trading with real money at this venue, or returned the account to a dry run.
struct LiveModeSet {
  static constexpr About about{395, 1, Layer::system, "system.venue", "venue at", all_fields, Speaker::shard, 7};
  VenueId venue{};
  bool live = false;
  OperatorId by{};
  std::string reason{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(LiveModeSet, (), (venue, live, by, reason, at))

// The broker connection belongs to this copy of the account. If its session cannot move, it also belongs to one node.
struct BrokerConnectionAssigned {
  static constexpr About about{396, 1, Layer::system, "system.venue", "node at", all_fields, Speaker::shard, 7};
  std::uint64_t generation = 0;  // of the journal; a restore, an import or a forced recovery changes it
  std::string node{};
  std::string session_store{};  // identifies the directory with the session's sequence numbers; empty: the session can move
  OperatorId by{};              // who confirmed that the previous holder has stopped; empty if there was none
  std::string reason{};
  Time at{};
};
BOOST_DESCRIBE_STRUCT(BrokerConnectionAssigned, (), (generation, node, session_store, by, reason, at))

// Only this copy of the account uses these API keys. A later copy can then tell whether they were replaced.
struct BrokerKeysAssigned {
  static constexpr About about{669, 1, Layer::system, "system.venue", "fingerprint at", all_fields, Speaker::shard, 11};
  std::uint64_t generation = 0;   // as in BrokerConnectionAssigned
  std::uint32_t fingerprint = 0;  // 16 bits, which are too few to verify a guessed key
  OperatorId by{};                // who stated that an earlier copy with these keys is gone for good; empty if there was none
  Time at{};
};
BOOST_DESCRIBE_STRUCT(BrokerKeysAssigned, (), (generation, fingerprint, by, at))

}  // namespace tally

// The journaled state that determines whether, on which node and in which mode tallyd may run an account's broker process.
#pragma once

#include <map>
#include <optional>

#include "messages/broker_authorization.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct BrokerAuthorization {
  Offset through = 0;  // the last journal entry applied
  std::optional<LiveModeSet> mode{};
  std::optional<BrokerConnectionAssigned> assignment{};
  std::uint64_t first_generation = 0;  // the journal's generation at the first start, from which a copy's differs
  std::string last_sender{};           // the broker process that the account used last
  // The generation to which each fingerprint of keys was assigned last. It grows only when a person replaces a key.
  std::map<std::uint32_t, std::uint64_t> key_holders{};
  bool has_second_copy = false;

  // Applies the journal entries that were committed since the last call.
  void follow(const Journal& journal, Symbol account);

  bool approves(VenueId venue) const { return mode && mode->live && mode->venue == venue; }
  // Whether the journal is a copy, whose original may still be trading.
  bool is_unconfirmed_copy(const Journal& journal, Symbol account) const;
  // Whether an earlier copy of the account has used these keys, and nobody has stated that it is gone for good.
  bool shares_keys(std::uint32_t fingerprint, std::uint64_t generation) const {
    return key_holders.contains(fingerprint) && key_holders.at(fingerprint) != generation;
  }
};
BOOST_DESCRIBE_STRUCT(BrokerAuthorization, (),
                      (through, mode, assignment, first_generation, last_sender, key_holders, has_second_copy))

}  // namespace tally

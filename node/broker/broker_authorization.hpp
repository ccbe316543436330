// The journaled state that determines whether, on which node and in which mode tallyd may run an account's broker process.
#pragma once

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

  // Applies the journal entries that were committed since the last call.
  void follow(const Journal& journal, Symbol account);

  bool approves(VenueId venue) const { return mode && mode->live && mode->venue == venue; }
  // Whether the journal is a copy, whose original may still be trading.
  bool is_unconfirmed_copy(const Journal& journal, Symbol account) const;
};
BOOST_DESCRIBE_STRUCT(BrokerAuthorization, (), (through, mode, assignment, first_generation, last_sender))

}  // namespace tally

// The checks that precede every command of the treasury: its key, its operator, and the entities that are stopped.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

enum class KeyStanding : std::uint8_t {
  fresh,
  booked,
  waiting,  // for a second operator
  lapsed,   // its request expired, failed or was rejected, so nothing was booked
  reversed,
  reused  // by a command with other content
};

// For a command that is never renewed. A known key with the same content counts as booked.
KeyStanding standing_in(const KeyFingerprints& keys, const IdempotencyKey& key, std::uint64_t digest);

KeyStanding standing_of(const TreasuryState& state, const BookFact& command);
std::uint64_t command_digest(const BookFact& command);

// Only commands that may pass a stopped entity are named.
enum class TreasuryCommand : std::uint8_t { other, payout, fact, setting };

// A stopped entity may hold inputs that change what investors own, and the treasury has not seen their effects.
bool must_wait_for(TreasuryCommand command, EntityKind stopped);
bool must_wait(const TreasuryState& state, TreasuryCommand command);
FactRefusal stopped_entity_refusal(const EntityRef& entity);
std::optional<FactRefusal> check_stopped_entities(TreasuryCommand command, const TreasuryDraft& draft);

// Returns false if it has answered the command. A retry emits nothing. `earlier_use` completes the denial of a reused key.
bool passes_gate(TreasuryCommand command, KeyStanding standing, const IdempotencyKey& key, OperatorId by, TreasuryDraft& draft,
                 std::string_view earlier_use = "for another command");

}  // namespace tally

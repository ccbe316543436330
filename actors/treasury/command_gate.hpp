// The checks that precede every treasury command: its idempotency key, its operator, and whether an entity it depends on is
// stopped.
#pragma once

#include "actors/treasury/draft.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {

enum class IdempotencyStatus : std::uint8_t {
  fresh,
  booked,
  waiting,  // awaits a second operator's approval
  lapsed,   // its request expired, failed or was rejected, so nothing was booked
  reversed,
  reused  // the key was used by a command with different content
};

// The status of an idempotency key, for commands that cannot be resubmitted. A known key with the same content counts as booked.
IdempotencyStatus standing_in(const KeyFingerprints& keys, const IdempotencyKey& key, std::uint64_t digest);

IdempotencyStatus standing_of(const TreasuryState& state, const BookFact& command);
std::uint64_t command_digest(const BookFact& command);

// The kinds of command that may proceed while some entity is stopped. All remaining commands are `other`.
enum class TreasuryCommand : std::uint8_t { other, payout, fact, setting };

// A stopped entity may hold inputs that change what investors own, and the treasury has not seen their effects.
bool must_wait_for(TreasuryCommand command, EntityKind stopped);
bool must_wait(const TreasuryState& state, TreasuryCommand command);
FactRefusal stopped_entity_refusal(const EntityRef& entity);
std::optional<FactRefusal> check_stopped_entities(TreasuryCommand command, const TreasuryDraft& draft);

// Returns false if the command was denied or is a retry. A retry emits no event. `earlier_use` ends the denial message for a
// reused key.
bool passes_command_checks(TreasuryCommand command, IdempotencyStatus key_status, const IdempotencyKey& key, OperatorId by,
                           TreasuryDraft& draft, std::string_view earlier_use = "for another command");

}  // namespace tally

// The checks that precede every treasury command: the status of its idempotency key, its operator, and whether an entity that it
// depends on is stopped after a failure. BookFact books a corporate action or a payment that is not a trade.
#include "actors/treasury/command_gate.hpp"

#include <algorithm>

#include "actors/rules/denial.hpp"
#include "actors/treasury/bookings/booking_folds.hpp"

namespace tally {

IdempotencyStatus standing_in(const KeyFingerprints& keys, const IdempotencyKey& key, std::uint64_t digest) {
  const auto content = keys.find(fingerprint_of(key.text()));
  if (!content) return IdempotencyStatus::fresh;
  return *content == static_cast<std::uint32_t>(digest) ? IdempotencyStatus::booked : IdempotencyStatus::reused;
}

// An undated fact gets a new time at each attempt, so its key identifies it instead.
std::uint64_t command_digest(const BookFact& command) {
  if (!command.undated) return digest_of(*command.fact);
  AccountFact sent = *command.fact;
  sent.effective_at = {};
  sent.reference += command.key.text();
  return digest_of(sent);
}

IdempotencyStatus standing_of(const TreasuryState& state, const BookFact& command) {
  const std::uint64_t digest = command_digest(command);
  const IdempotencyStatus recorded = standing_in(state.facts.keys, command.key, digest);
  if (recorded == IdempotencyStatus::reused) return command.from_broker ? IdempotencyStatus::booked : recorded;
  if (fact_of_report(state.facts, digest)) return IdempotencyStatus::booked;
  if (recorded == IdempotencyStatus::booked) return IdempotencyStatus::reversed;
  if (command.from_broker) return IdempotencyStatus::fresh;
  const IdempotencyStatus requested = standing_in(state.bookings.keys, command.key, charge_digest(*command.fact));
  if (requested != IdempotencyStatus::booked) return requested;
  return std::ranges::count(state.bookings.held, command.key, &BookingHeld::key) > 0 ? IdempotencyStatus::waiting
                                                                                     : IdempotencyStatus::lapsed;
}

bool must_wait_for(TreasuryCommand command, EntityKind stopped) {
  switch (command) {
    case TreasuryCommand::payout:  // the investor entity revalidates a payout, but cannot see the broker's queued reports
      return stopped == EntityKind::broker_session || stopped == EntityKind::netting_book ||
             stopped == EntityKind::reconciliation || stopped == EntityKind::treasury;
    case TreasuryCommand::fact:     // a fact is restated when the queued inputs arrive
    case TreasuryCommand::setting:  // a name, a confirmed price, or terms that the profile sends only once
      return false;
    default:
      return true;
  }
}

bool must_wait(const TreasuryState& state, TreasuryCommand command) {
  return std::ranges::any_of(state.stopped, [&](const EntityRef& entity) { return must_wait_for(command, entity.kind); });
}

FactRefusal stopped_entity_refusal(const EntityRef& entity) {
  return {Code::ENTITY_STOPPED, text_of(entity) +
                                    " is stopped and may hold a trade, a transfer or a fact on which this "
                                    "command depends. Resume it first (see `tally tree`)"};
}

std::optional<FactRefusal> check_stopped_entities(TreasuryCommand command, const TreasuryDraft& draft) {
  for (const EntityRef& entity : draft.base().stopped)
    if (must_wait_for(command, entity.kind)) return stopped_entity_refusal(entity);
  if (draft.moment().since < draft.now() && must_wait_for(command, Treasury::kind))
    return FactRefusal{Code::ENTITY_STOPPED, "the books may have changed while the treasury was stopped. Repeat the command"};
  return std::nullopt;
}

bool passes_command_checks(TreasuryCommand command, IdempotencyStatus key_status, const IdempotencyKey& key, OperatorId by,
                           TreasuryDraft& draft, std::string_view earlier_use) {
  if (key_status == IdempotencyStatus::reused)
    deny(key, Code::KEY_REUSED, "this idempotency key was already used " + std::string(earlier_use), draft);
  if (key_status != IdempotencyStatus::fresh) return false;
  const auto refused =
      by.empty() ? FactRefusal{Code::OPERATOR_MISSING, "the command names no operator"} : check_stopped_entities(command, draft);
  if (refused) draft(CommandDenied{key, refused->rule, refused->reason});
  return !refused;
}

}  // namespace tally

// Access filters for API responses: which entities and events a user may see, and the redaction of free text that was written for
// operators and may reveal other investors' data.
//
// Investors and providers get no command-line advice, fact numbers, fee recipients or operators' notes.
#include "app/gateway/reads/reader_text.hpp"

#include <algorithm>
#include <boost/algorithm/string/join.hpp>

#include "actors/subscription/rules.hpp"
#include "actors/subscription/subscription.hpp"
#include "app/gateway/wire/recorded_text.hpp"
#include "messages/codes.hpp"
#include "messages/event_line.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

template <class Field>
void replace_free_text([[maybe_unused]] const Principal& who, [[maybe_unused]] RuleId rule, [[maybe_unused]] Field& field) {
  if constexpr (std::same_as<Field, std::string>)
    if (!field.empty()) field = redacted_reason(who, rule, field);
}

}  // namespace

bool may_see_entity(const Principal& who, ShardReading& states, const EntityRef& entity) {
  if (sees_everything(who)) return true;
  if (entity.kind == EntityKind::investor) return may_see(who, {Role::investor, entity.key.text()});
  return entity.kind == EntityKind::subscription &&
         may_see(who, {Role::investor, states.state<Subscription>(entity.key).investor.text()});
}

bool may_see_transfer(const Principal& who, const Transfer& transfer) {
  const bool moves_money = transfer.kind == TransferKind::deposit || transfer.kind == TransferKind::withdrawal;
  return sees_everything(who) || (moves_money && may_see(who, {Role::investor, transfer.investor.text()}));
}

namespace {

// Decides the visibility of events that have special rules. Returns nullopt if it depends on the entity that emitted the event.
std::optional<bool> may_see_message(const Principal& who, const Event& event) {
  if (sees_everything(who)) return true;
  // A subscription also denies commands that name it on behalf of another investor. Those belong to the other investor.
  if (const auto* denied = get_if<CommandDenied>(&event.body))
    if (denied->rule == rules::subscription_taken || denied->rule == rules::other_investor) return false;
  if (const auto* held = get_if<PayoutHeld>(&event.body)) return may_see(who, {Role::investor, held->investor.text()});
  if (const auto* cleared = get_if<PayoutCleared>(&event.body)) return may_see(who, {Role::investor, cleared->investor.text()});
  if (const auto* updated = get_if<TransferUpdated>(&event.body)) return may_see_transfer(who, updated->transfer);
  return std::nullopt;
}

}  // namespace

bool may_see_event(const Principal& who, ShardReading& states, const Event& event) {
  const std::optional<bool> verdict = may_see_message(who, event);
  return verdict ? *verdict : may_see_entity(who, states, event.stream);
}

bool may_see_own_event(const Principal& who, const Event& event) { return may_see_message(who, event).value_or(true); }

EntityRef visible_actor(const Principal& who, AccountMirror& account, const std::string& name) {
  for (const auto& [entity, life] : account.happenings().lives())
    if (name.ends_with(entity.key.text()) && text_of(entity) == name && may_see_entity(who, account.states(), entity))
      return entity;
  throw NotFound("no actor (server component) is named '" + name + "'. Choose a name from the list of actors");
}

std::string without_command_advice(std::string text) {
  if (!has_command(text)) return text;
  const std::vector<std::string> kept = sentences_without(text, has_command).kept;
  return kept.empty() ? "ask the account's manager for help" : boost::join(kept, ". ");
}

std::string redacted_reason(const Principal& who, RuleId rule, const std::string& recorded) {
  if (sees_everything(who)) return recorded;
  const bool own_data = row_of_code(rule.text()).refusal.investor_reads == InvestorReads::recorded_reason;
  return own_data ? without_command_advice(recorded) : cause_of_rule(rule);
}

Message redacted_for(const Principal& who, Message message) {
  if (auto* period_close = get_if<ClosePeriod>(&message)) period_close->secret.clear();
  if (sees_everything(who)) return message;
  if (auto* updated = get_if<TransferUpdated>(&message)) updated->transfer = redacted_for(who, std::move(updated->transfer));
  visit_message(
      [&](auto& body) {
        [[maybe_unused]] RuleId rule;
        if constexpr (requires { requires std::is_same_v<decltype(body.rule), RuleId>; }) rule = body.rule;
        if constexpr (requires { body.reason; }) replace_free_text(who, rule, body.reason);
        if constexpr (requires { body.text; }) replace_free_text(who, rule, body.text);
        if constexpr (requires { body.cause; }) replace_free_text(who, rule, body.cause);
      },
      message);
  return message;
}

// Hides the note from investors, because it holds an operator's text or the internal reason of a denial.
Transfer redacted_for(const Principal& who, Transfer transfer) {
  if (!sees_everything(who))
    transfer.note = transfer.status == TransferStatus::failed ? "it was no longer possible when it was approved" : "";
  return transfer;
}

IntentRow redacted_for(const Principal& who, IntentRow intent) {
  replace_free_text(who, intent.rule, intent.why);
  intent.cause = cause_of_rule(intent.rule);
  return intent;
}

RestartRow redacted_for(const Principal& who, RestartRow restart) {
  if (!sees_everything(who)) restart.cause = restart.attempt == 0 ? "crash test by an operator" : "internal error";
  return restart;
}

}  // namespace tally

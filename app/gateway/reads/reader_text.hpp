// Filters for the entities, events and free text that each user may see.
//
// A recorded reason is written for operators, and may contain other investors' names and the account's totals. Investors and
// signal providers receive it only if its rule is known to describe nothing but their own command or position. For every other
// rule, including any that is added later, they receive the fixed explanation from messages/codes.def.
#pragma once

#include <string>

#include "app/gateway/mirror/account_mirror.hpp"
#include "app/gateway/users/principal.hpp"
#include "messages/entry.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {

// Whether `who` may see an entity. An investor sees their own investor entity and subscriptions, and a provider sees none.
bool may_see_entity(const Principal& who, ShardReading& states, const EntityRef& entity);

// Whether `who` may see an event. An event belongs to the entity that emitted it, except that the decision on a payout belongs to
// the payout's investor.
bool may_see_event(const Principal& who, ShardReading& states, const Event& event);
// Like may_see_event, if `who` is already known to see the entity that emitted the event.
bool may_see_own_event(const Principal& who, const Event& event);

// The actor with a name such as "subscription/ann-btc". Throws NotFound if it does not exist or `who` may not see it.
EntityRef visible_actor(const Principal& who, AccountMirror& account, const std::string& name);

// An investor sees their own deposits and withdrawals, but no change that waits for approval.
bool may_see_transfer(const Principal& who, const Transfer& transfer);

// Drops each sentence or parenthesis that names a command or a flag, for users who have no command line.
std::string without_command_advice(std::string text);

// The reason to show to `who`: either `recorded`, which the journal holds for `rule`, or the rule's fixed explanation.
std::string redacted_reason(const Principal& who, RuleId rule, const std::string& recorded);

// These return a copy whose free text is filtered like redacted_reason. The secret of a ClosePeriod is removed for every user.
Message redacted_for(const Principal& who, Message message);
Transfer redacted_for(const Principal& who, Transfer transfer);
IntentRow redacted_for(const Principal& who, IntentRow intent);
RestartRow redacted_for(const Principal& who, RestartRow restart);

}  // namespace tally

// How an entity says no to a command.
#pragma once

#include "messages/codes.hpp"

namespace tally {

template <class Output>
void deny(const IdempotencyKey& key, std::string_view rule, std::string reason, Output& out) {
  out(CommandDenied{key, RuleId(rule), std::move(reason)});
}

template <class Output>
void deny(const IdempotencyKey& key, Code code, std::string reason, Output& out) {
  out(CommandDenied{key, code, std::move(reason)});
}

}  // namespace tally

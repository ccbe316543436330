// The actions that a result, a refusal or a task can suggest. actions.def has the rows.
#pragma once

#include <cstdint>
#include <string_view>

#include "messages/codes.hpp"

namespace tally {

enum class ActionKind : std::uint8_t {
#define TALLY_ACTION(name, command, label, phrase, screen) name,
#define TALLY_ADVICE(code, action, sentence)
#include "messages/actions.def"
#undef TALLY_ACTION
};

struct ActionRow {
  std::string_view name, command, label, phrase, screen;
};
inline constexpr ActionRow action_rows[] = {
#define TALLY_ACTION(name, command, label, phrase, screen) {#name, command, label, phrase, screen},
#include "messages/actions.def"
#undef TALLY_ACTION
#undef TALLY_ADVICE
};

constexpr const ActionRow& row_of_action(ActionKind kind) { return action_rows[static_cast<std::size_t>(kind)]; }

struct AdviceRow {
  Code code;
  ActionKind action;
  std::string_view sentence;
};
inline constexpr AdviceRow advice_rows[] = {
#define TALLY_ACTION(name, command, label, phrase, screen)
#define TALLY_ADVICE(code, action, sentence) {Code::code, ActionKind::action, sentence},
#include "messages/actions.def"
#undef TALLY_ACTION
#undef TALLY_ADVICE
};

}  // namespace tally

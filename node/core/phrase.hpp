// A text for two readers. The terminal's form has ids and commands. The plain form is for the console, which shows names and
// buttons instead (app/gateway/wire/notice.hpp).
//
//   phrase("{} owes fees. {}.", investor, sentence_case(suggest(COLLECT_FEES, investor)))
//   terminal: ann owes fees. Run `tally fee collect ann`.
//   plain:    Ann Smith owes fees. Collect the fees.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "messages/actions.hpp"
#include "messages/ids.hpp"
#include "node/core/suggested_action.hpp"

namespace tally {

// In a plain text, an id stands between one of the first two marks and the third, until the console puts its name there. No text
// of a user can contain them.
inline constexpr char investor_mark = '\x01', subscription_mark = '\x02', id_end_mark = '\x03';

// How the console shows a line of a command's result.
enum class Prominence : std::uint8_t { outcome, warning, detail };

struct Phrase {
  std::string terminal;
  std::string plain;
  std::vector<SuggestedAction> actions;
  Prominence prominence = Prominence::outcome;

  Phrase() = default;
  Phrase(std::string text) : terminal(text), plain(std::move(text)) {}
  Phrase(std::string_view text) : Phrase(std::string(text)) {}
  Phrase(const char* text) : Phrase(std::string(text)) {}
  Phrase(InvestorId investor);
  Phrase(SubscriptionId subscription);

  bool empty() const { return terminal.empty() && plain.empty(); }
  bool operator==(const Phrase&) const = default;
  Phrase& operator+=(const Phrase& next);
  friend Phrase operator+(Phrase first, const Phrase& next) { return std::move(first += next); }
};

template <class Value>
Phrase phrase_of(const Value& value) {
  if constexpr (std::convertible_to<Value, Phrase>)
    return value;
  else if constexpr (std::integral<Value>)
    return std::to_string(value);
  else
    return value.text();
}

// Replaces each {field} in `pattern` by part_for(field).
Phrase filled_pattern(std::string_view pattern, const std::function<Phrase(std::string_view)>& part_for);
// Replaces each {} in `format` by the next part.
Phrase formatted_phrase(std::string_view format, std::span<const Phrase> parts);
Phrase phrase(std::string_view format, const auto&... parts) {
  return formatted_phrase(format, std::vector<Phrase>{phrase_of(parts)...});
}

// "`tally fee collect ann`", or the action's phrase. Throws std::logic_error if the number of arguments is wrong.
Phrase action_phrase(ActionKind kind, std::span<const Phrase> arguments);
Phrase mention(ActionKind kind, const auto&... arguments) {
  return action_phrase(kind, std::vector<Phrase>{phrase_of(arguments)...});
}

// The terminal's text from the first phrase, the plain text from the second, and the actions of both.
Phrase either(Phrase terminal, const Phrase& plain);
// For words that a button makes unnecessary.
inline Phrase in_terminal(Phrase words) { return either(std::move(words), {}); }

// "run `tally fee collect ann`", or the action's phrase.
Phrase suggest(ActionKind kind, const auto&... arguments) { return in_terminal("run ") + mention(kind, arguments...); }
// "To sell enough, run `tally fee collect ann`.", or "Run ..." without a purpose. The console has only the button.
Phrase offer(std::string_view purpose, ActionKind kind, const auto&... arguments) {
  return in_terminal(Phrase(purpose) + (purpose.empty() ? "Run " : ", run ") + mention(kind, arguments...) + ".");
}

Phrase sentence_case(Phrase words);
Phrase as_warning(Phrase line);
Phrase as_detail(Phrase line);

// "ann, bob and 12 more".
Phrase abridged(std::span<const Phrase> names, std::size_t shown_max);

// It omits the lines that are only for the console.
std::vector<std::string> terminal_lines(std::span<const Phrase> lines);

}  // namespace tally

#include "node/core/phrase.hpp"

#include <algorithm>
#include <cctype>
#include <stdexcept>

namespace tally {
namespace {

std::string marked_id(char mark, std::string_view id) { return mark + std::string(id) + id_end_mark; }

}  // namespace

Phrase::Phrase(InvestorId investor) : terminal(investor.text()), plain(marked_id(investor_mark, investor.text())) {}

Phrase::Phrase(SubscriptionId subscription)
    : terminal(subscription.text()), plain(marked_id(subscription_mark, subscription.text())) {}

Phrase& Phrase::operator+=(const Phrase& next) {
  terminal += next.terminal;
  plain += next.plain;
  for (const SuggestedAction& action : next.actions)
    if (std::ranges::count(actions, action) == 0) actions.push_back(action);
  return *this;
}

Phrase filled_pattern(std::string_view pattern, const std::function<Phrase(std::string_view)>& part_for) {
  Phrase filled;
  for (std::size_t open = pattern.find('{'); open != std::string_view::npos; open = pattern.find('{')) {
    const std::size_t close = pattern.find('}', open);
    filled += Phrase(pattern.substr(0, open)) + part_for(pattern.substr(open + 1, close - open - 1));
    pattern.remove_prefix(close + 1);
  }
  return filled + pattern;
}

Phrase formatted_phrase(std::string_view format, std::span<const Phrase> parts) {
  if (std::ranges::count(format, '{') != std::ssize(parts))
    throw std::logic_error("wrong number of parts for the phrase: " + std::string(format));
  return filled_pattern(format, [next = parts.begin()](std::string_view) mutable { return *next++; });
}

Phrase action_phrase(ActionKind kind, std::span<const Phrase> arguments) {
  const ActionRow& row = row_of_action(kind);
  Phrase words = formatted_phrase(row.command, arguments);
  words.terminal = "`tally " + words.terminal + '`';
  words.plain = filled_pattern(row.phrase, [&](std::string_view name) {
                  const std::string_view before = row.command.substr(0, row.command.find('{' + std::string(name) + '}'));
                  return arguments[static_cast<std::size_t>(std::ranges::count(before, '{'))];
                }).plain;
  SuggestedAction& action = words.actions.emplace_back(SuggestedAction{std::string(row.name)});
  for (const Phrase& argument : arguments) action.arguments.push_back(argument.terminal);
  return words;
}

Phrase either(Phrase terminal, const Phrase& plain) {
  const std::size_t length = terminal.terminal.size();
  terminal.plain.clear();
  terminal += plain;
  terminal.terminal.resize(length);
  return terminal;
}

Phrase sentence_case(Phrase words) {
  for (std::string* text : {&words.terminal, &words.plain})
    if (!text->empty()) text->front() = static_cast<char>(std::toupper(static_cast<unsigned char>(text->front())));
  return words;
}

Phrase as_warning(Phrase line) {
  line.prominence = Prominence::warning;
  return line;
}

Phrase as_detail(Phrase line) {
  line.prominence = Prominence::detail;
  return line;
}

Phrase abridged(std::span<const Phrase> names, std::size_t shown_max) {
  Phrase list;
  for (const Phrase& name : names.first(std::min(names.size(), shown_max))) list += (list.empty() ? "" : ", ") + name;
  return names.size() > shown_max ? phrase("{} and {} more", list, names.size() - shown_max) : list;
}

std::vector<std::string> terminal_lines(std::span<const Phrase> lines) {
  std::vector<std::string> texts;
  for (const Phrase& line : lines)
    if (!line.terminal.empty()) texts.push_back(line.terminal);
  return texts;
}

}  // namespace tally

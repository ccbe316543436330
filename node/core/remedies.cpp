// Builds the remedy texts that tell an operator how to fix a problem, and adds options to the `tally ...` commands in them.
#include "node/core/remedies.hpp"

#include <algorithm>
#include <cctype>

#include "messages/codes.hpp"
#include "node/core/shell_word.hpp"

namespace tally {
namespace {

constexpr std::string_view quoted_command_start = "`tally ";
constexpr std::string_view problem_fixing_commands[] = {
    "tally alert ack",           "tally drift resolve",      "tally entity resume",      "tally flatten --subscription",
    "tally period close",        "tally reconcile",          "tally risk resume",        "tally strategy switch",
    "tally subscription accept", "tally subscription enter", "tally investor rebalance", "tally investor keep-cash",
    "tally fee collect",         "tally plan reinvest"};

std::string completed_command(std::string command, const RemedyOptions& options) {
  if (command.ends_with("--help") || command.starts_with("tally broker install")) return command;
  constexpr std::string_view anonymous = "--by NAME";
  if (const std::size_t at = command.find(anonymous); at != std::string::npos && !options.by.empty())
    command.replace(at, anonymous.size(), "--by " + shell_word(options.by));
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty() && command.find(option) == std::string::npos) command.append(option).append(shell_word(value));
  };
  for (const char* prompting_command : {"tally flatten", "tally config apply", "tally investor rebalance"})
    if (!options.can_confirm && command.starts_with(prompting_command)) command += " --yes";
  add(" --data ", options.data);
  if (!command.starts_with("tally cluster") && !command.starts_with("tally user")) add(" --account ", options.account);
  return command;
}

// Returns the start and length of each command, without backticks. They are in reverse order, so replacing one moves no other.
std::vector<std::pair<std::size_t, std::size_t>> quoted_commands(std::string_view text) {
  std::vector<std::pair<std::size_t, std::size_t>> found;
  for (std::size_t at = text.find(quoted_command_start); at != std::string_view::npos;) {
    const std::size_t end = text.find('`', at + 1);
    if (end == std::string_view::npos) break;
    found.emplace_back(at + 1, end - at - 1);
    at = text.find(quoted_command_start, end + 1);
  }
  std::ranges::reverse(found);
  return found;
}

}  // namespace

std::string with_options(std::string text, const RemedyOptions& options) {
  for (const auto& [at, length] : quoted_commands(text))
    text.replace(at, length, completed_command(text.substr(at, length), options));
  return text;
}

std::string completed_remedy(std::string_view code, std::string remedy, RemedyOptions options) {
  if (row_of_code(code).problem.remedy.node != RemedyNode::any) options.data.clear();
  return with_options(std::move(remedy), options);
}

std::string with_own_directory(std::string_view code, std::string remedy, const std::string& data) {
  return row_of_code(code).problem.remedy.node == RemedyNode::subject ? with_options(std::move(remedy), {data}) : remedy;
}

std::vector<std::string> remedy_commands(std::string_view remedy) {
  std::vector<std::string> commands;
  for (const auto& [at, length] : quoted_commands(remedy)) {
    const std::string_view command = remedy.substr(at, length);
    const auto has = [&](std::string_view word) { return command.find(word) != std::string_view::npos; };
    if (command.ends_with("--help") || has(" INVESTOR ") || has(" SUBSCRIPTION ") || has(" PRICE ")) continue;
    if (std::ranges::any_of(problem_fixing_commands, [&](std::string_view start) { return command.starts_with(start); }))
      commands.emplace(commands.begin(), command);
  }
  return commands;
}

Phrase remedy_for(std::string_view code, std::string_view subject) {
  const RemedyRow& row = row_of_code(code).problem.remedy;
  const Phrase remedy = filled_pattern(row.text, [&](std::string_view field) {
    const std::string_view name = field.substr(0, field.find(' '));
    const auto* action = std::ranges::find(action_rows, name, &ActionRow::name);
    if (action == std::end(action_rows)) return Phrase(subject);
    const auto kind = static_cast<ActionKind>(action - action_rows);
    if (action->command.find('{') == std::string_view::npos) return mention(kind);
    return mention(kind, name == field ? subject : field.substr(name.size() + 1));
  });
  return row.console.empty() ? remedy : either(remedy, row.console);
}

}  // namespace tally

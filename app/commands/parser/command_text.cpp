// Formats --help output from the description of a command, and suggests corrections for mistyped commands and options.
#include "app/commands/parser/command_text.hpp"

#include <algorithm>
#include <cctype>
#include <functional>
#include <sstream>

#include "messages/nearest_name.hpp"

namespace tally {
namespace {

constexpr std::size_t help_width = 100;
constexpr std::size_t help_option_column = 30;
constexpr std::size_t help_command_column = 18;
constexpr std::size_t help_term_column = 8;

// Formats `label`, followed by `text` wrapped and indented to `column`. A label that is too long gets its own line.
std::string help_row(const std::string& label, const std::string& text, std::size_t column) {
  std::string rows, row = label;
  const auto end_row = [&] {
    rows += row + '\n';
    row.clear();
  };
  if (!label.empty() && label.size() + 2 > column && !text.empty()) end_row();
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (row.size() > column && row.size() + 1 + word.size() > help_width) end_row();
    row.resize(row.size() > column ? row.size() + 1 : column, ' ');
    row += word;
  }
  return rows + row + '\n';
}

// Rows collected under headings. The headings keep the order of their first use.
class HelpLists {
 public:
  void add(const std::string& heading, const std::string& row) {
    const auto found = std::ranges::find(lists_, heading, &SectionText::heading);
    if (found == lists_.end())
      lists_.push_back({heading, row});
    else
      found->text += row;
  }

  std::string text() const {
    std::string all;
    for (const SectionText& list : lists_) all += '\n' + list.heading + ":\n" + list.text;
    return all;
  }

 private:
  std::vector<SectionText> lists_;
};

std::string help_usage(const CommandText& command) {
  std::string usage = "Usage: " + command.name + " [OPTIONS]";
  for (const OptionText& option : command.options) {
    if (!option.positional) continue;
    const std::string name = option.names.front() + (option.repeated ? "..." : "");
    usage += ' ' + (option.required ? name : '[' + name + ']');
  }
  usage += command.commands.empty() ? "\n" : " SUBCOMMAND\n";
  return command.aliases.empty() ? usage : usage + "Alias: " + join_words(command.aliases, ", ") + '\n';
}

std::string help_option_row(const OptionText& option) {
  std::string label = "  " + join_words(option.names, ",");
  if (!option.positional && !option.value.empty()) label += ' ' + option.value + (option.repeated ? " ..." : "");
  return help_row(label, option_description(option), help_option_column);
}

std::string help_command_row(const CommandText& command) {
  const std::string aliases = command.aliases.empty() ? "" : " (alias: " + join_words(command.aliases, ", ") + ')';
  return help_row("  " + last_word(command.name), first_sentence(command.what) + aliases, help_command_column);
}

}  // namespace

std::vector<std::string> accepted_words(const CommandText& command) {
  std::vector<std::string> words{last_word(command.name)};
  words.insert(words.end(), command.aliases.begin(), command.aliases.end());
  return words;
}

std::string join_words(const std::vector<std::string>& words, const std::string& separator) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : separator) + word;
  return text;
}

std::vector<std::string> split_lines(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);)
    if (!line.empty()) lines.push_back(line);
  return lines;
}

std::string first_sentence(const std::string& text) {
  for (std::size_t stop = text.find('.'); stop != std::string::npos; stop = text.find('.', stop + 1)) {
    const std::string_view before = std::string_view(text).substr(0, stop);
    const bool followed_by_space = stop + 1 == text.size() || std::isspace(static_cast<unsigned char>(text[stop + 1])) != 0;
    if (followed_by_space && !before.ends_with("e.g") && !before.ends_with("i.e") && !before.ends_with('.'))
      return std::string(before);
  }
  return text;
}

std::string as_sentence(const std::string& text) { return text.empty() || text.ends_with('.') ? text : text + '.'; }

std::string option_description(const OptionText& option) {
  std::vector<std::string> notes;
  if (option.required) notes.emplace_back("required");
  if (!option.words.empty()) notes.push_back("one of: " + join_words(option.words, ", "));
  if (!option.range.empty()) notes.push_back(option.range);
  if (!option.default_value.empty()) notes.push_back("default: " + option.default_value);
  return notes.empty() ? option.what : option.what + " [" + join_words(notes, "; ") + ']';
}

// Scripts read this text: a line that is indented by exactly two spaces starts with the names of an option or a subcommand.
std::string help_text(const CommandText& command) {
  HelpLists lists;
  for (const CommandText& subcommand : command.commands) lists.add(subcommand.heading, help_command_row(subcommand));
  for (const OptionText& option : command.options)
    if (option.positional) lists.add("Positionals", help_option_row(option));
  for (const OptionText& option : command.options)
    if (!option.positional) lists.add(option.heading.empty() ? "Options" : option.heading, help_option_row(option));
  for (const std::string& example : command.examples) lists.add("Examples", "    " + example + '\n');
  for (const SectionText& section : command.sections)
    for (const std::string& line : split_lines(section.text)) {
      const std::size_t tab = line.find('\t');
      lists.add(section.heading, tab == std::string::npos
                                     ? help_row("", line, 4)
                                     : help_row("    " + line.substr(0, tab), line.substr(tab + 1), help_term_column));
    }
  std::string description;
  for (const std::string& line : split_lines(as_sentence(command.what))) description += help_row("", line, 0);
  return description + '\n' + help_usage(command) + lists.text();
}

std::string brief_help_text(CommandText program) {
  const std::string everyday = program.commands.front().heading;
  std::vector<std::string> others;
  for (const CommandText& command : program.commands)
    if (command.heading != everyday) others.push_back(last_word(command.name));
  std::ranges::sort(others);
  std::erase_if(program.commands, [&](const CommandText& command) { return command.heading != everyday; });
  program.sections = {{"Other commands", join_words(others, ", ")}};
  return help_text(program) + "\nRun `" + program.name + " COMMAND --help` for the options and examples of a command.\n";
}

// Suggests a replacement for `word`, which the command `at` does not know. Empty if nothing is similar.
std::string instead_of(const std::string& word, const CommandText& at, const CommandText& root) {
  std::vector<std::string> candidates;
  if (word.starts_with('-')) {
    for (const OptionText& option : at.options)
      if (!option.positional) candidates.insert(candidates.end(), option.names.begin(), option.names.end());
  } else {
    for (const CommandText& command : at.commands)
      for (const std::string& name : accepted_words(command)) candidates.push_back(name);
  }
  std::string elsewhere;  // an exact match under another command, such as `investor deposit` for `deposit`
  for_each_command(root, [&](const CommandText& command) {
    if (elsewhere.empty() && command.commands.empty() && std::ranges::count(accepted_words(command), word) != 0)
      elsewhere = command.name;
  });
  const auto is_one_slip_away = [&](const std::string& name) { return letters_between(name, word) == 1; };
  if (!elsewhere.empty() && (at.name == root.name || std::ranges::none_of(candidates, is_one_slip_away))) return elsewhere;
  // Two swapped letters are the likeliest slip, although they are as far from the name as two wrong ones.
  const auto is_swapped = [&](const std::string& name) {
    return std::ranges::is_permutation(name, word) && letters_between(name, word) == 2;
  };
  if (std::ranges::any_of(candidates, is_swapped)) std::erase_if(candidates, std::not_fn(is_swapped));
  const std::vector<std::string_view> names(candidates.begin(), candidates.end());
  const std::string nearest = names.empty() ? "" : nearest_name(word, names);
  return nearest.empty() || word.starts_with('-') ? nearest : at.name + ' ' + nearest;
}

}  // namespace tally

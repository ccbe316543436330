// A description of a program's commands and options, independent of the parser. Help, man pages, shell completion and spelling
// suggestions are all generated from it.
#pragma once

#include <string>
#include <vector>

namespace tally {

struct OptionText {
  std::vector<std::string> names;  // "--key" and its aliases; a single name such as "INVESTOR" for a positional argument
  std::string what;                // the description
  std::string heading;             // empty unless the option is in a group
  std::string value;               // the type of its value, such as "TEXT"; empty for a flag
  std::vector<std::string> words;  // the allowed values, if they are a fixed set
  std::string range;               // "1 to 9", if the value is bounded
  std::string default_value;
  bool positional = false;
  bool required = false;
  bool repeated = false;
};

struct SectionText {
  std::string heading;
  std::string text;  // one paragraph or one "TERM\tdefinition" per line
};

struct CommandText {
  std::string name;                  // the full name: "tally signal send"
  std::vector<std::string> aliases;  // alternatives to the last word of `name`
  std::string what;                  // the description
  std::string heading;               // the heading under which the parent command lists this one
  std::vector<std::string> examples;
  std::vector<SectionText> sections;
  std::vector<OptionText> options;
  std::vector<CommandText> commands;
};

// "send" for "tally signal send".
inline std::string last_word(const std::string& name) { return name.substr(name.rfind(' ') + 1); }

// Calls visit(command) for this command and all its subcommands, parents first.
template <class Visit>
void for_each_command(const CommandText& command, const Visit& visit) {
  visit(command);
  for (const CommandText& subcommand : command.commands) for_each_command(subcommand, visit);
}

// The command's own word, followed by its aliases.
std::vector<std::string> accepted_words(const CommandText& command);
std::string join_words(const std::vector<std::string>& words, const std::string& separator);
std::vector<std::string> split_lines(const std::string& text);
// The first sentence, without its full stop.
std::string first_sentence(const std::string& text);
// The text with a full stop at its end.
std::string as_sentence(const std::string& text);
// The option's description, followed by its allowed values, default and whether it is required.
std::string option_description(const OptionText& option);

// The output of --help.
std::string help_text(const CommandText& command);

// The output of --help for a program with many commands. It describes those under the first heading, and only names the others.
std::string brief_help_text(CommandText program);

// A suggestion for `word`, which the command `at` does not know: "tally investor deposit" for "deposit", "--param" for "--pram".
// Empty if nothing is similar.
std::string instead_of(const std::string& word, const CommandText& at, const CommandText& root);

}  // namespace tally

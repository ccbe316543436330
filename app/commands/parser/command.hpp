// A command of the command line: its name, options, examples and callback. CLI11 does the parsing. Only command.cpp includes it,
// because its inline code adds about five seconds to the compile time of every file that does.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace tally {

struct HelpDetails;

// Option and Command are handles. They are valid as long as the ArgumentParser they came from. A default-constructed
// handle ignores every call.
class Option {
 public:
  Option() = default;
  explicit Option(CLI::Option& option) : option_(&option) {}

  Option& required();
  // `aliases` are accepted too, but help, completion and errors list only `words`.
  Option& one_of(std::vector<std::string> words, std::vector<std::string> aliases = {});
  Option& within(std::int64_t least, std::int64_t most);
  Option& not_negative();
  Option& shows_default();

 private:
  CLI::Option* option_ = nullptr;
};

class Command {
 public:
  Command() = default;
  Command(CLI::App& app, HelpDetails& details) : app_(&app), details_(&details) {}

  // The first sentence of `what` is the summary in command lists, completion and the man page's NAME section.
  Command add_subcommand(const std::string& name, const std::string& what);
  Command& require_subcommand();
  // Adds a line to the examples in the help and the man page. Give it without a prompt: "tally investor deposit ann 10000".
  Command& example(const std::string& command_line);
  // Adds another accepted name for this subcommand.
  Command& alias(const std::string& name);
  // Lists these subcommands under a heading. The help keeps the order of the calls and of `names`.
  void list_under(const std::string& heading, const std::vector<std::string>& names);
  // Options added to the result are listed under their own heading.
  Command add_option_group(const std::string& heading);

  // `names` is "--name", "--name,--alias" or, for a positional argument, "NAME". `value` must outlive the call of parse(). T is a
  // string, a number, a filesystem path, a vector of strings, or an optional of one of them: see command.cpp. Empty values are
  // refused, except for --reason.
  template <class T>
  Option add_option(const std::string& names, T& value, const std::string& what);
  // An option that takes an investor's id or name. INVESTOR and --investor always do.
  Option add_investor_option(const std::string& names, std::string& value, const std::string& what);
  // An option that may be repeated. `take` gets each value, after the options that were added earlier have theirs.
  Option add_repeated_option(const std::string& names, std::function<void(const std::string&)> take, const std::string& what);
  Option add_flag(const std::string& names, bool& value, const std::string& what);

  // Sets the function that runs after the whole command line is parsed.
  void callback(std::function<void()> does);

 private:
  CLI::App* app_ = nullptr;
  HelpDetails* details_ = nullptr;
};

struct SelectedCommand {
  std::string name;                  // such as "tally risk set"
  std::set<std::string> options{};  // those on the command line
  std::map<std::string, std::string*> investors{};  // the values of its investor options, which may be replaced
  std::vector<const std::string*> amounts{};        // the values of its options for amounts of money
  std::set<std::string> known_options{};            // all that it accepts

  bool has(const std::string& option) const { return options.contains(option); }
};

struct AllCommandsNeeded : std::exception {};

class ArgumentParser {
 public:
  ArgumentParser(const std::string& what, const std::string& program);
  ~ArgumentParser();

  Command root();
  // Ignores the top-level commands that are added later, except this one. Building all of them takes longer than most commands
  // run. If the command line needs the others, such as for a suggestion, parse() throws AllCommandsNeeded before any callback.
  void keep_only(const std::string& command);
  // Adds a section to the end of the program's help and man page. Lines of the form "TERM\tdefinition" make a table.
  void add_section(const std::string& heading, const std::string& text);
  // Limits --help to the commands under the first heading, and adds --help-all. Call it after adding the commands.
  void shorten_help();

  // Calls `does` with the selected command before its callback, if that command has this option.
  void before_commands_with(const std::string& option, std::function<void(const SelectedCommand&)> does);

  // Runs the callback of the selected command. Returns false after --help, --version or --describe-to. Throws CommandFailed
  // (exit_usage) for an invalid command line, and passes on whatever the callback throws.
  bool parse(int argc, char** argv);

 private:
  std::unique_ptr<CLI::App> app_;
  std::unique_ptr<HelpDetails> details_;
};

}  // namespace tally

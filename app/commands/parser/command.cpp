#include "app/commands/parser/command.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <optional>

#include "actors/host/live/build_version.hpp"
#include "app/commands/parser/command_text.hpp"
#include "app/commands/parser/completion.hpp"
#include "app/commands/parser/manual.hpp"
#include "app/exit_code.hpp"
#include "messages/formats.hpp"

namespace tally {

// The parts of the help that CLI11 has no place for.
struct HelpDetails {
  std::map<const CLI::App*, std::vector<std::string>> examples;
  std::map<const CLI::App*, std::size_t> list_order;
  std::map<std::string, std::string> positional_names;  // registered name to displayed name, if they differ
  std::vector<SectionText> sections;
  std::map<const CLI::App*, std::map<std::string, std::string*>> investor_options;
  std::map<const CLI::App*, std::vector<const std::string*>> amount_options;
  std::optional<std::string> only_command;
};

namespace {

namespace fs = std::filesystem;

constexpr auto amount_option_names =
    std::to_array<std::string_view>({"AMOUNT", "--amount", "--approval-above", "--broker-amount", "--capital", "--high-water-mark",
                                     "--loss-limit", "--loss-max", "--notional-max"});

// An unset variable in a script must not select all investors, or generate a new idempotency key on every retry.
std::string refuse_empty(const std::string& value) { return value.empty() ? "must not be empty" : ""; }

template <class T>
constexpr bool is_integer_option = std::is_integral_v<T>;
template <class T>
constexpr bool is_integer_option<std::optional<T>> = std::is_integral_v<T>;

// CLI11 reads 010 as octal, so `tally fact reverse 010` would reverse fact 8.
std::string without_leading_zeros(std::string number) {
  const std::size_t first = number.starts_with('-') || number.starts_with('+') ? 1 : 0;
  while (number.size() > first + 1 && number[first] == '0' && std::isdigit(static_cast<unsigned char>(number[first + 1])))
    number.erase(first, 1);
  return number;
}

// The arguments in reverse order, as CLI11 expects. "--name=" is split, or CLI11 would take the next word as its value.
std::vector<std::string> words_backwards(int argc, char** argv) {
  std::vector<std::string> words;
  for (int i = argc - 1; i > 0; --i) {
    const std::string_view word = argv[i];
    const bool empty = word.starts_with("--") && word.find('=') == word.size() - 1;
    if (empty) words.emplace_back();
    words.emplace_back(empty ? word.substr(0, word.size() - 1) : word);
  }
  return words;
}

// CLI11 2.4 refuses positional names such as LIMIT=VALUE, so their punctuation is replaced.
std::string registered_name(std::string names) {
  if (!names.starts_with('-')) std::ranges::replace_if(names, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return names;
}

std::string with_displayed_names(std::string text, const HelpDetails& details) {
  for (const auto& [registered, displayed] : details.positional_names)
    text = CLI::detail::find_and_replace(text, registered, displayed);
  return text;
}

// "tally signal send".
std::string full_name(const CLI::App& app) {
  const std::string above = app.get_parent() ? full_name(*app.get_parent()) : "";
  return above.empty() || app.get_name().empty() ? above + app.get_name() : above + ' ' + app.get_name();
}

// Validators describe themselves in the type name: "TEXT:{long,flat,short}" for one_of(), "INT:[1 to 9]" for within().
std::string enclosed_in(const std::string& type, char open, char close) {
  const std::size_t from = type.find(open), to = type.find(close);
  return from == std::string::npos || to == std::string::npos ? "" : type.substr(from + 1, to - from - 1);
}

OptionText text_of(const CLI::Option& option, const HelpDetails& details) {
  OptionText text;
  text.positional = !option.nonpositional();
  if (text.positional) text.names = {with_displayed_names(option.get_name(true), details)};
  for (const std::string& name : option.get_snames()) text.names.push_back('-' + name);
  for (const std::string& name : option.get_lnames()) text.names.push_back("--" + name);
  text.what = option.get_description();
  text.required = option.get_required();
  if (option.get_items_expected_max() == 0) return text;
  const std::string type = option.get_type_name();
  text.value = type.empty() ? "VALUE" : type.substr(0, type.find(':'));
  if (const std::string words = enclosed_in(type, '{', '}'); !words.empty()) text.words = CLI::detail::split(words, ',');
  text.range = enclosed_in(type, '[', ']');
  text.default_value = option.get_default_str();
  text.repeated = option.get_expected_max() > 1;
  return text;
}

// Subcommands in the order of list_under(). The others follow in the order of their registration.
std::vector<const CLI::App*> listed_subcommands(const CLI::App& app, const HelpDetails& details) {
  std::vector<const CLI::App*> subcommands = app.get_subcommands([](const CLI::App*) { return true; });
  std::ranges::stable_sort(subcommands, {}, [&](const CLI::App* below) {
    const auto found = details.list_order.find(below);
    return found == details.list_order.end() ? details.list_order.size() : found->second;
  });
  return subcommands;
}

CommandText text_of(const CLI::App& app, const HelpDetails& details) {
  CommandText text;
  text.name = full_name(app);
  text.aliases = app.get_aliases();
  text.what = app.get_description();
  text.heading = details.list_order.contains(&app) ? app.get_group() : "Subcommands";
  if (const auto found = details.examples.find(&app); found != details.examples.end()) text.examples = found->second;
  if (!app.get_parent()) text.sections = details.sections;
  for (const CLI::Option* option : app.get_options())
    if (option != app.get_help_ptr()) text.options.push_back(text_of(*option, details));
  if (!app.get_name().empty()) text.options.push_back(text_of(*app.get_help_ptr(), details));
  for (const CLI::App* below : listed_subcommands(app, details)) {
    CommandText described = text_of(*below, details);
    if (!below->get_name().empty()) {
      text.commands.push_back(std::move(described));
      continue;
    }
    for (OptionText& option : described.options) {  // CLI11 keeps an option group as a subcommand without a name
      option.heading = below->get_group();
      text.options.push_back(std::move(option));
    }
  }
  return text;
}

void write_description(const CommandText& program, const fs::path& folder) {
  const auto write = [&](const fs::path& file, const std::string& text) {
    fs::create_directories((folder / file).parent_path());
    if (!(std::ofstream(folder / file) << text).flush())
      throw CommandFailed(exit_failed, "cannot write " + (folder / file).string() + ". Check permissions and free disk space.");
  };
  for (const auto& [name, page] : man_pages(program, build_version)) write(fs::path("man/man1") / name, page);
  write("bash/" + program.name, bash_completion(program));
  write("zsh/_" + program.name, zsh_completion(program));
  write("fish/" + program.name + ".fish", fish_completion(program));
}

// The innermost command that was recognized.
const CLI::App& reached(const CLI::App& app) {
  for (const CLI::App* below : app.get_subcommands())
    if (!below->get_name().empty()) return reached(*below);
  return app;
}

// The command that received the first unrecognized argument, or null if there is none.
const CLI::App* with_unknown_argument(const CLI::App& app) {
  if (!app.remaining().empty()) return &app;
  for (const CLI::App* below : app.get_subcommands())
    if (const CLI::App* found = with_unknown_argument(*below)) return found;
  return nullptr;
}

std::string unknown_argument_error(const CLI::App& root, const CLI::App& at, const HelpDetails& details) {
  std::string word = at.remaining().front();
  if (word.starts_with("--")) word = word.substr(0, word.find('='));
  const CommandText here = text_of(at, details);
  const CLI::App& last = reached(root);
  if (&last != &at && word.starts_with('-') && last.get_option_no_throw(word))
    return '\'' + word + "' must come after the command: " + full_name(last) + ' ' + word;
  const std::string near = instead_of(word, here, text_of(root, details));
  const std::string what = word.starts_with('-')   ? "unknown option"
                           : here.commands.empty() ? "unexpected argument"
                                                   : "unknown command";
  return what + " '" + word + "' for " + here.name +
         (near.empty() ? ". See " + here.name + " --help" : ". Did you mean '" + near + "'?");
}

// Restates an error of CLI11 about this option. Empty if the error concerns something else.
std::string option_error(const OptionText& option, const std::string& error) {
  for (const std::string& name : option.names) {
    const std::string purpose = " (" + first_sentence(option.what) + ')';
    if (error == name + " is required") return error + purpose;
    if (const std::string prefix = "Could not convert: " + name + " = "; error.starts_with(prefix)) {
      const char* const kind = option.value == "UINT"  ? "a non-negative integer"
                               : option.value == "INT" ? "an integer"
                                                       : "a number";
      return name + " must be " + kind + ", not '" + error.substr(prefix.size()) + '\'';
    }
    if (!error.starts_with(name + ": ")) continue;
    const std::string rest = error.substr(name.size() + 2);
    if (rest.starts_with("must ")) return name + ' ' + rest;
    if (rest.ends_with(" missing")) return name + " needs a value" + purpose;
    if (rest.starts_with("At Most")) return name + " can be given only once";
  }
  return "";
}

// One line that states what is wrong and what to type instead.
std::string usage_error(const CLI::App& root, const CLI::ParseError& error, const HelpDetails& details) {
  if (const CLI::App* at = with_unknown_argument(root)) return unknown_argument_error(root, *at, details);
  const CommandText here = text_of(reached(root), details);
  const std::string see = ". See " + here.name + " --help";
  const std::size_t program = here.name.find(' ');
  const std::string where = program == std::string::npos ? "" : here.name.substr(program + 1) + ": ";
  const std::string what = with_displayed_names(error.what(), details);
  if (!here.commands.empty() && what.starts_with("A subcommand")) {
    if (here.commands.size() > 12) return where + "a subcommand is required" + see + " for the list";
    std::string names;
    for (const CommandText& command : here.commands) names += (names.empty() ? "" : ", ") + last_word(command.name);
    return where + "a subcommand is required, one of " + names;
  }
  for (const OptionText& option : here.options)
    if (const std::string restated = option_error(option, what); !restated.empty()) return where + restated + see;
  return where + what + see;
}

// A check that fails with "must be REQUIREMENT, not 'VALUE'". `description` becomes part of the option's type name.
CLI::Validator must_be(const std::string& requirement, const std::string& description,
                       const std::function<bool(const std::string&)>& valid) {
  return CLI::Validator(
      [requirement, valid](std::string& value) {
        return valid(value) ? std::string() : "must be " + requirement + ", not '" + value + '\'';
      },
      description);
}

}  // namespace

Option& Option::required() {
  if (option_) option_->required();
  return *this;
}

Option& Option::one_of(std::vector<std::string> words, std::vector<std::string> aliases) {
  if (!option_) return *this;
  const std::string requirement = "one of " + join_words(words, ", "), description = '{' + join_words(words, ",") + '}';
  option_->check(must_be(requirement, description, [listed = std::move(words), unlisted = std::move(aliases)](const auto& value) {
    return std::ranges::count(listed, value) + std::ranges::count(unlisted, value) != 0;
  }));
  return *this;
}

Option& Option::within(std::int64_t least, std::int64_t most) {
  if (!option_) return *this;
  const std::string range = std::to_string(least) + " to " + std::to_string(most);
  option_->check(must_be("an integer from " + range, '[' + range + ']', [least, most](const std::string& value) {
    std::int64_t number = 0;
    return CLI::detail::lexical_cast(value, number) && number >= least && number <= most;
  }));
  return *this;
}

Option& Option::not_negative() {
  if (!option_) return *this;
  option_->check(must_be("a non-negative number", "[0 or more]", [](const std::string& value) {
    double number = 0;
    return CLI::detail::lexical_cast(value, number) && std::isfinite(number) && number >= 0;
  }));
  return *this;
}

Option& Option::shows_default() {
  if (option_) option_->capture_default_str();
  return *this;
}

Command Command::add_subcommand(const std::string& name, const std::string& what) {
  if (!app_ || (!app_->get_parent() && details_->only_command.value_or(name) != name)) return {};
  return {*app_->add_subcommand(name, what), *details_};
}

Command& Command::require_subcommand() {
  if (app_) app_->require_subcommand(1);
  return *this;
}

Command& Command::example(const std::string& command_line) {
  if (app_) details_->examples[app_].push_back(command_line);
  return *this;
}

Command& Command::alias(const std::string& name) {
  if (app_) app_->alias(name);
  return *this;
}

void Command::list_under(const std::string& heading, const std::vector<std::string>& names) {
  if (!app_ || (!app_->get_parent() && details_->only_command)) return;
  for (const std::string& name : names)
    details_->list_order.emplace(app_->get_subcommand(name)->group(heading), details_->list_order.size());
}

Command Command::add_option_group(const std::string& heading) {
  return app_ ? Command(*app_->add_option_group(heading), *details_) : Command();
}

template <class T>
Option Command::add_option(const std::string& names, T& value, const std::string& what) {
  if (!app_) return {};
  const std::string registered = registered_name(names);
  if (registered != names) details_->positional_names[registered] = names;
  CLI::Option* const option = app_->add_option(registered, value, what);
  if constexpr (std::same_as<T, std::string>) {
    if (names == "INVESTOR" || names == "--investor") details_->investor_options[app_][names] = &value;
    if (std::ranges::contains(amount_option_names, names)) details_->amount_options[app_].push_back(&value);
  }
  if (names != "--reason") option->check(refuse_empty);  // an empty reason must never prevent a halt
  if (names == "--stop")  // an empty stop ratio is unreadable, and must not prevent an exit either
    option->transform([](const std::string& text) { return text.empty() ? std::string("empty") : text; });
  if constexpr (is_integer_option<T> || std::same_as<T, std::vector<std::uint64_t>>) option->transform(without_leading_zeros);
  return Option(*option);
}

using Words = std::vector<std::string>;
template Option Command::add_option(const std::string&, std::string&, const std::string&);
template Option Command::add_option(const std::string&, Words&, const std::string&);
template Option Command::add_option(const std::string&, std::optional<std::string>&, const std::string&);
template Option Command::add_option(const std::string&, std::optional<std::filesystem::path>&, const std::string&);
template Option Command::add_option(const std::string&, std::filesystem::path&, const std::string&);
template Option Command::add_option(const std::string&, std::vector<std::filesystem::path>&, const std::string&);
template Option Command::add_option(const std::string&, int&, const std::string&);
template Option Command::add_option(const std::string&, std::int64_t&, const std::string&);
template Option Command::add_option(const std::string&, std::uint32_t&, const std::string&);
template Option Command::add_option(const std::string&, std::uint64_t&, const std::string&);
template Option Command::add_option(const std::string&, std::vector<std::uint64_t>&, const std::string&);
template Option Command::add_option(const std::string&, double&, const std::string&);
template Option Command::add_option(const std::string&, std::optional<double>&, const std::string&);
template Option Command::add_option(const std::string&, std::optional<std::int64_t>&, const std::string&);
template Option Command::add_option(const std::string&, std::optional<std::uint32_t>&, const std::string&);
template Option Command::add_option(const std::string&, std::optional<std::uint64_t>&, const std::string&);

Option Command::add_flag(const std::string& names, bool& value, const std::string& what) {
  return app_ ? Option(*app_->add_flag(names, value, what)) : Option();
}

Option Command::add_repeated_option(const std::string& names, std::function<void(const std::string&)> take,
                                    const std::string& what) {
  if (!app_) return {};
  const auto take_all = [take = std::move(take)](const Words& values) { std::ranges::for_each(values, take); };
  return Option(*app_->add_option_function<Words>(names, take_all, what)->allow_extra_args(false)->check(refuse_empty));
}

Option Command::add_investor_option(const std::string& names, std::string& value, const std::string& what) {
  if (app_) details_->investor_options[app_][names] = &value;
  return add_option(names, value, what);
}

void Command::callback(std::function<void()> does) {
  if (app_) app_->callback(std::move(does));
}

ArgumentParser::ArgumentParser(const std::string& what, const std::string& program)
    : app_(std::make_unique<CLI::App>(what, program)), details_(std::make_unique<HelpDetails>()) {
  app_->set_help_flag("-h,--help", "Print this help and exit");
  app_->set_version_flag("--version", program + " " + build_version + ", journals up to format " + std::to_string(newest_format) +
                                          ", rules " + std::to_string(newest_rules) + ", commit " + build_commit +
                                          (is_optimized_build() ? "" : ", unoptimized"))
      ->description("Print the version, the newest supported formats and the commit, and exit");
  app_->add_option_function<std::string>(
      "--describe-to",
      [this](const std::string& folder) {
        write_description(text_of(*app_, *details_), folder);
        throw CLI::Success();
      },
      "Write man pages and completion scripts for bash, zsh and fish to this directory");
}

ArgumentParser::~ArgumentParser() = default;

Command ArgumentParser::root() { return {*app_, *details_}; }

void ArgumentParser::keep_only(const std::string& command) { details_->only_command = command; }

void ArgumentParser::add_section(const std::string& heading, const std::string& text) {
  details_->sections.push_back({heading, text});
}

void ArgumentParser::shorten_help() {
  app_->set_help_all_flag("--help-all", "Describe all commands and the exit codes, and exit");
}

void ArgumentParser::before_commands_with(const std::string& option, std::function<void(const SelectedCommand&)> does) {
  app_->parse_complete_callback([this, option, call = std::move(does)] {
    const CLI::App& command = reached(*app_);
    if (!command.get_option_no_throw(option)) return;
    SelectedCommand selected{full_name(command), {}, details_->investor_options[&command], details_->amount_options[&command]};
    for (const CLI::Option* known : command.get_options()) selected.known_options.insert(known->get_name());
    for (const CLI::Option* given : command.parse_order())
      for (const std::string& name : given->get_lnames()) selected.options.insert("--" + name);
    call(selected);
  });
}

bool ArgumentParser::parse(int argc, char** argv) {
  if (details_->only_command && listed_subcommands(*app_, *details_).empty()) throw AllCommandsNeeded();
  try {
    app_->parse(words_backwards(argc, argv));
    return true;
  } catch (const CLI::CallForHelp&) {
    const CLI::App& command = reached(*app_);
    const CommandText text = text_of(command, *details_);
    std::cout << (command.get_help_all_ptr() ? brief_help_text(text) : help_text(text));
    return false;
  } catch (const CLI::CallForAllHelp&) {
    std::cout << help_text(text_of(reached(*app_), *details_));
    return false;
  } catch (const CLI::Success& finished) {
    app_->exit(finished);
    return false;
  } catch (const CLI::ParseError& error) {
    if (details_->only_command && with_unknown_argument(*app_)) throw AllCommandsNeeded();
    throw CommandFailed(exit_usage, usage_error(*app_, error, *details_));
  }
}

}  // namespace tally

// The examples in the help, and the alternative names of commands and options.
#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "app/exit_code.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/first_hour/shell.hpp"

using namespace tally;

namespace {

struct HelpPage {
  std::vector<std::string> subcommands, examples;
  std::set<std::string> options;
};

// Keyed by the full command, such as "tally signal send".
using HelpPages = std::map<std::string, HelpPage>;

// A line that is indented by exactly two spaces starts with the names of an option, a positional argument or a subcommand.
HelpPage parse_help(const std::string& text) {
  HelpPage page;
  std::string heading;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t indent = line.find_first_not_of(' ');
    if (indent == 0) heading = line;
    if (indent == 4 && heading == "Examples:") page.examples.push_back(line.substr(indent));
    if (indent != 2 || heading == "Positionals:") continue;
    const std::string label = line.substr(indent, line.find(' ', indent) - indent);
    if (!label.starts_with('-')) {
      page.subcommands.push_back(label);
      continue;
    }
    std::istringstream names(label);
    for (std::string name; std::getline(names, name, ',');) page.options.insert(name);
  }
  return page;
}

void collect_help(const Shell& shell, const std::string& arguments, HelpPages& pages) {
  const Ended help = shell.tally(arguments.empty() ? "--help-all" : arguments + " --help");
  REQUIRE(help.code == exit_done);
  const HelpPage& page = pages["tally" + arguments] = parse_help(help.out);
  const std::string prefix = arguments + ' ';
  for (const std::string& name : page.subcommands) collect_help(shell, prefix + name, pages);
}

void check_example(const std::string& example, const HelpPages& pages) {
  CAPTURE(example);
  std::istringstream words(example);
  std::string command;
  words >> command;
  REQUIRE(command == "tally");
  for (std::string word; words >> word && word != "|";) {
    if (const std::string more = ' ' + word; pages.contains(command + more)) command += more;
    if (!word.starts_with("--")) continue;
    CAPTURE(command, word);
    CHECK(pages.at(command).options.contains(word.substr(0, word.find('='))));
  }
  CHECK(pages.at(command).subcommands.empty());  // a group cannot be run
}

// Runs the commands on a new account with one subscription. Returns their output, followed by the subscription's settings.
std::string output_on_new_account(const std::vector<std::string>& commands) {
  const Shell shell;
  int sent = 0;
  const auto send = [&](const std::string& command) {
    const Ended ended = shell.tally(command + " --data d --key k" + std::to_string(++sent));
    CAPTURE(command, ended.err);
    REQUIRE(ended.code == exit_done);
    return ended.out;
  };
  send("investor deposit ann 10000");
  send("subscription add ann-btc --investor ann --source trend --product BTC-USD --capital 5000 --risk 0.01 --leverage 1");
  std::string output;
  for (const std::string& command : commands) output += send(command);
  return output + shell.tally("subscription list --data d").out;
}

}  // namespace

TEST_CASE("Every command shows an example, and examples use only options that exist") {
  const Shell shell;
  HelpPages pages;
  collect_help(shell, "", pages);
  REQUIRE(pages.contains("tally cluster account add"));
  for (const auto& entry : pages) {
    const std::string& command = entry.first;
    const std::vector<std::string>& examples = entry.second.examples;
    CAPTURE(command);
    CHECK(std::ranges::any_of(examples, [&](const std::string& example) { return (example + ' ').starts_with(command + ' '); }));
    for (const std::string& example : examples) check_example(example, pages);
  }
}

TEST_CASE("An alias shows the help of its command") {
  const Shell shell;
  const std::string help = shell.tally("stop --help").out;
  CHECK(help.contains("Usage: tally halt "));
  CHECK(help == shell.tally("halt --help").out);
}

TEST_CASE("tally stop does the same as tally halt") {
  const std::string output = output_on_new_account({"halt --timeout 0", "risk resume --reason over", "risk resume --confirm 1"});
  CAPTURE(output);
  CHECK(output.find("New entries are halted for the account") != std::string::npos);
  CHECK(output.find("Entry orders are resumed for the account") != std::string::npos);
  CHECK(output == output_on_new_account({"stop --wait 0", "risk resume --reason over", "risk resume --confirm 1"}));
}

TEST_CASE("The entry order options accept both the standard and the alternative spellings") {
  struct Row {
    std::string standard, alternative, listed;
  };
  const Row rows[] = {{"gtc", "until-cancelled", "limit at mark +0 ticks for 30 s"},
                      {"day", "day", "limit at mark +0 ticks, day for 30 s"},
                      {"ioc", "immediate", "limit at mark +0 ticks, ioc for 30 s"},
                      {"fok", "whole-or-none", "limit at mark +0 ticks, fok for 30 s"}};
  const std::string change = "subscription change ann-btc ";
  for (const Row& row : rows) {
    const std::string output =
        output_on_new_account({change + "--order-type limit --timeout 30 --time-in-force " + row.standard});
    CAPTURE(row.standard, output);
    CHECK(output.find(row.listed) != std::string::npos);
    CHECK(output == output_on_new_account({change + "--enter limit --timeout 30 --time-in-force " + row.alternative}));
  }
}

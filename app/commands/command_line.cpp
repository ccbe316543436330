#include "app/commands/command_line.hpp"

#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <iostream>

#include "app/commands/stale_notice.hpp"

namespace tally {

namespace json = boost::json;

Command add_group(Command parent, const std::string& name, const std::string& what) {
  Command group = parent.add_subcommand(name, what);
  group.require_subcommand();
  return group;
}

Command add_command(Command parent, const std::string& name, const std::string& what, CommandLine& line) {
  Command command = parent.add_subcommand(name, what);
  command.add_option("--data", line.where.data, "Data directory of the node (default: your service's, or else the profile's)");
  command.add_option("--profile", line.where.profile,
                     "Profile, a YAML configuration file (default: the copy in the data directory, or else cfg/default.yaml)");
  command.add_flag("--json", line.json, "Print JSON instead of text");
  return command;
}

Command add_account_command(Command parent, const std::string& name, const std::string& what, CommandLine& line) {
  Command command = add_command(parent, name, what, line);
  command.add_option("--account", line.where.account, "Account to use, if the node hosts several");
  return command;
}

void add_as_typed(Command command, CommandLine& line) {
  command.add_flag("--as-typed", line.as_typed, "Accept a value that looks like a typing error");
}

void add_key(Command command, CommandLine& line, std::string& key) {
  command.add_option("--key", key,
                     "Idempotency key. A retry with the same key changes nothing and prints the original result (default: a new"
                     " random key)");
  command.add_option("--by", line.by, "Name to record as the sender of the command (default: $USER)");
  add_as_typed(command, line);
}

void print_json(const json::value& value) {
  if (stale_accounts().empty() || !value.is_object()) {
    std::cout << json::serialize(value) << '\n';
    return;
  }
  json::object marked = value.get_object();
  marked.emplace("stale", stale_accounts());
  std::cout << json::serialize(marked) << '\n';
}

bool on_terminal() { return ::isatty(STDOUT_FILENO) == 1; }

void print(const CommandLine& line, const json::value& value, const Table& table) {
  if (line.json) print_json(value);
  else table.print(std::cout, on_terminal());
}

}  // namespace tally

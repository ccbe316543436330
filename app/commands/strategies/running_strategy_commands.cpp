// Commands for strategies that a node runs.
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/strategies/running_strategy_commands.hpp"
#include "app/commands/submit.hpp"
#include "files/time_text.hpp"
#include "node/core/control/control_client.hpp"

namespace tally {
namespace {

namespace json = boost::json;

json::object ask(const CommandLine& line, const json::object& request) {
  ControlClient node = running_node(data_directory(line.where), "start tallyd to run strategies");
  node.about(line.where.account);
  return node.ask(request);
}

std::string side_text(std::int64_t direction) { return direction == 0 ? "flat" : direction > 0 ? "long" : "short"; }

// "running", "paused", "stalled", or the progress of a catch-up or warm-up.
std::string strategy_state_text(const json::object& row) {
  const json::string& state = row.at("state").as_string();
  return std::string(state == "warming_up" || state == "catching_up" ? row.at("detail").as_string() : state);
}

// `done`: what was asked for was done, and the rows are shown beside it.
void show(const CommandLine& line, const json::object& said, bool done = false) {
  Table table({{"STRATEGY"},
               {"VERSION", true},
               {"SWITCH"},
               {"ROLE"},
               {"PRODUCT"},
               {"TARGET"},
               {"LAST BAR"},
               {"SUPPRESSED", true},
               {"FILE"},
               {"STATE"}});
  std::vector<std::string> mistakes, notes;
  for (const json::value& value : said.at("strategies").as_array()) {
    const json::object& row = value.as_object();
    const json::value* moment = row.if_contains("moment");
    const auto count = [&](const char* name) { return row.at(name).to_number<std::uint64_t>(); };
    const std::string state = strategy_state_text(row);
    if (state == "paused" || state == "stalled")
      notes.push_back("strategy " + std::string(row.at("strategy").as_string()) + " is " + state + ": " +
                      std::string(row.at("detail").as_string()));
    if (row.at("roles").as_array().empty())
      table.row({std::string(row.at("strategy").as_string()), "-", "-", "-", "-", "-", "-", "-",
                 std::string(row.at("file").as_string()), state});
    for (const json::value& role : row.at("roles").as_array())
      table.row({std::string(row.at("strategy").as_string()), std::to_string(count("version")),
                 row.at("running").as_bool() ? "on" : "off", std::string(role.at("role").as_string()),
                 std::string(role.at("product").as_string()), side_text(role.at("direction").to_number<std::int64_t>()),
                 moment ? iso_time(Time{moment->to_number<std::int64_t>()}) : "-",
                 std::to_string(count("withheld_switched_off") + count("withheld_rate_limit") + count("withheld_stop") +
                                count("withheld_by_model") + count("late_openings") + count("missed_trades")),
                 std::string(row.at("file").as_string()), state});
    for (const json::value& mistake : row.at("mistakes").as_array()) mistakes.emplace_back(mistake.as_string());
  }
  print(line, said.at("strategies"), table);
  for (const json::value& row : said.at("strategies").as_array())
    if (const json::value* files = line.json ? nullptr : row.as_object().if_contains("differing_files"))
      for (const json::value& file : files->as_array())
        std::cout << "The local file " << std::string(file.as_string()) << " differs from the version in force.\n";
  if (const std::string trouble(said.at("trouble").as_string()); !trouble.empty()) {
    if (done) std::cerr << "note: strategies are not evaluating bars: " << trouble << '\n';
    else throw CommandFailed(exit_busy, "strategies are not evaluating bars: " + trouble);
  } else if (mistakes.empty()) {
    for (const std::string& note : notes) std::cerr << "warning: " << note << '\n';
  }
  if (mistakes.empty()) return;
  if (mistakes.front().find("the strategy's program") != std::string::npos)
    throw CommandFailed(exit_failed, "a strategy has failed: " + mistakes.front());
  throw CommandFailed(exit_failed, "a strategy file is invalid or outdated, so its previous version keeps running: " + mistakes.front());
}

struct SwitchAsked {
  std::string strategy, to, key;
};

void switch_strategy(const CommandLine& line, const SwitchAsked& asked) {
  const std::string key(key_or_fresh(asked.key).text());
  ask(line, {{"op", "strategy_switch"}, {"strategy", asked.strategy}, {"to", asked.to}, {"key", key}, {"by", line.by}});
  show(line, ask(line, {{"op", "strategies"}}), true);
}

}  // namespace

void add_running_strategy_commands(Command group, CommandLine& line) {
  add_account_command(group, "list",
                      "List the running strategies with their versions, current directions (long, short or flat) and counts of "
                          "blocked signals", line)
      .example("tally strategy list")
      .callback([&line] { show(line, ask(line, {{"op", "strategies"}})); });
  const auto asked = std::make_shared<SwitchAsked>();
  Command to = add_account_command(
      group, "switch",
      "Switch a running strategy on or off. A strategy that is off sends no entry signals from the next bar on, but still sends "
          "exit signals.", line);
  to.example("tally strategy switch crossing off");
  to.add_option("NAME", asked->strategy, "Strategy name").required();
  to.add_option("TO", asked->to, "New state").required().one_of({"on", "off"});
  add_key(to, line, asked->key);
  to.callback([asked, &line] { switch_strategy(line, *asked); });
  add_account_command(group, "reload",
                      "Reload the strategy files now. A changed file takes effect as a new version at the next bar. An "
                      "invalid file is reported and changes nothing.", line)
      .example("tally strategy reload")
      .callback([&line] { show(line, ask(line, {{"op", "strategy_reload"}})); });
}

}  // namespace tally

#include <boost/json.hpp>

#include "app/commands/command_line.hpp"
#include "app/job/job.hpp"

namespace tally {
namespace {

namespace json = boost::json;

void list_scenarios(const CommandLine& line) {
  Table table({{"SCENARIO"}, {"DESCRIPTION"}});
  json::array out;
  for (const ScenarioName& scenario : scenario_names()) {
    table.row({std::string(scenario.name), std::string(scenario.what)});
    out.push_back(json::object{{"name", scenario.name}, {"what", scenario.what}});
  }
  print(line, out, table);
}

}  // namespace

void add_scenario_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "scenario", "Run scripted trading scenarios that check their own outcome");
  group.example("tally scenario run partial-fill");
  Command one = group.add_subcommand("run", "Run one scenario. The command exits with code 6 if one of the scenario's checks "
      "fails.");
  one.example("tally scenario run partial-fill").example("tally scenario run year --ledger year.journal");
  const auto name = std::make_shared<std::string>();
  one.add_option("NAME", *name, "Scenario name (see `tally scenario list`)").required();
  const auto ledger = std::make_shared<std::string>();
  one.add_option("--ledger", *ledger, "Write the scenario's books to this file, in the format of ledger and hledger");
  one.add_flag("--json", line.json, "Print JSON instead of a table");
  one.callback([name, ledger, &line] { line.exit_code = run_scenario(*name, line.json, *ledger); });
  Command names = group.add_subcommand("list", "List the scenarios");
  names.example("tally scenario list");
  names.add_flag("--json", line.json, "Print JSON instead of a table");
  names.callback([&line] { list_scenarios(line); });
}

}  // namespace tally

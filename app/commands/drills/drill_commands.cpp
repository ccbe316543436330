#include "app/commands/drills/drill_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iostream>
#include <map>

#include "app/commands/drills/rehearse_command.hpp"
#include "app/drill/laptop_drills.hpp"
#include "app/drill/run.hpp"
#include "files/yaml_section.hpp"
#include "node/config/data_directory.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr const char* default_directory = "drill";

struct DrillAsked {
  std::string name;
  std::size_t faults = 0;
  drill::DrillSettings settings;
  drill::LaptopDrillOptions laptops{};
};

std::filesystem::path drill_directory(const CommandLine& line) { return line.where.data.value_or(default_directory); }

void list_drills(const CommandLine& line) {
  Table table({{"DRILL"}, {"NODES", true}, {"AVAILABLE"}, {"DESCRIPTION"}});
  json::array out;
  std::map<std::string, std::string> not_here;   // by what is missing
  for (const drill::Fault& fault : drill::faults()) {
    const std::string missing = fault.missing();
    table.row({fault.name, std::to_string(fault.nodes), missing.empty() ? "yes" : "no", fault.what});
    if (!missing.empty()) not_here[missing] += (not_here[missing].empty() ? "" : ", ") + fault.name;
    out.push_back(json::object{{"name", fault.name}, {"nodes", fault.nodes}, {"missing", missing}, {"what", fault.what}});
  }
  print(line, out, table);
  if (line.json) return;
  std::cout << "\nThese drills need python3, and are not part of `all`:\n";
  for (const auto& [name, description] : drill::laptop_drills) std::cout << "  " << name << ": " << description << '\n';
  for (const auto& [missing, drills] : not_here) std::cout << "\nUnavailable: " << missing << "\n  " << drills << '\n';
}

std::vector<const drill::Fault*> named_faults(const std::string& name) {
  std::vector<const drill::Fault*> named;
  for (const drill::Fault& fault : drill::faults())
    if (name == "all" || name == fault.name) named.push_back(&fault);
  if (named.empty()) throw CommandFailed(exit_not_found, "unknown drill '" + name + "'. Run `tally drill list` for the names.");
  return named;
}

drill::DrillSettings settings_of(const CommandLine& line, const DrillAsked& asked) {
  drill::DrillSettings settings = asked.settings;
  settings.directory = drill_directory(line);
  try {
    settings.profile = profile_file(line.where.profile, std::nullopt);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  if (!line.json) settings.tell = [](const std::string& what) { std::cout << "  " << what << std::endl; };
  return settings;
}

void say(const CommandLine& line, const drill::DrillReport& report) {
  if (line.json) std::cout << drill::report_json(report) << std::endl;
  else std::cout << drill::report_text(report) << std::endl;
}

void run_in_a_row(CommandLine& line, const DrillAsked& asked) {
  named_faults(asked.name);
  const drill::DrillReport report = drill::run_in_a_row(asked.name, asked.faults, settings_of(line, asked));
  say(line, report);
  if (report.skipped.empty() && !drill::all_held(report)) line.exit_code = exit_differs;
}

void run(CommandLine& line, const DrillAsked& asked) {
  if (std::ranges::count(drill::laptop_drills, asked.name, &drill::LaptopDrill::name) > 0) {
    if (asked.faults > 0 || line.where.profile || (asked.settings.nodes != 1 && asked.settings.nodes != 3))
      throw CommandFailed(exit_usage, asked.name + " sets up three nodes by itself. Omit --nodes, --faults and --profile.");
    if (asked.settings.records_tree) throw CommandFailed(exit_usage, asked.name + " cannot record the tree. Omit --tree.");
    drill::run_laptop_drill(asked.name, asked.settings.seed, asked.laptops, line.where.data, line.json);
  }
  if (asked.laptops != drill::LaptopDrillOptions{})
    throw CommandFailed(exit_usage,
                        "--broker, --inject, --seeds, --jobs and --exit-within apply only to laptop-lost and laptop-frozen");
  if (asked.faults > 0) return run_in_a_row(line, asked);
  const drill::DrillSettings settings = settings_of(line, asked);
  std::size_t held = 0, broken = 0, skipped = 0;
  for (const drill::Fault* fault : named_faults(asked.name)) {
    if (!line.json) std::cout << fault->name << ": " << fault->what << std::endl;
    const drill::DrillReport report = drill::run_drill(*fault, settings);
    say(line, report);
    ++(!report.skipped.empty() ? skipped : drill::all_held(report) ? held : broken);
  }
  if (!line.json) std::cout << "Drills: " << held << " passed, " << broken << " failed, " << skipped << " skipped\n";
  if (broken > 0) line.exit_code = exit_differs;
}

void report(CommandLine& line) {
  const auto file = drill_directory(line) / "report.json";
  if (!std::filesystem::exists(file))
    throw CommandFailed(exit_not_found,
                        "no drill report in " + drill_directory(line).string() + ". Run `tally drill run` first.");
  const drill::DrillReport last = drill::report_of(read_file(file));
  if (line.json) std::cout << drill::report_json(last) << '\n';
  else std::cout << drill::report_text(last);
  if (last.skipped.empty() && !drill::all_held(last)) line.exit_code = exit_differs;
}

}  // namespace

void add_drill_commands(Command app, CommandLine& line) {
  Command group =
      add_group(app, "drill", "Rehearse a strategy against a mock broker, or inject faults into a test cluster");
  group.example("tally drill run leader-killed --nodes 3");
  const auto asked = std::make_shared<DrillAsked>();
  asked->settings.nodes = 1;
  add_command(group, "list", "List the drills and show which ones can run on this machine", line)
      .example("tally drill list")
      .callback([&line] { list_drills(line); });

  Command held = add_command(
      group, "run", "Start test nodes and a simulated venue, inject a fault under load, recover, and check the invariants",
      line);
  held.example("tally drill run leader-killed --nodes 3").example("tally drill run all --nodes 3 --faults 20");
  held.add_option("NAME", asked->name, "Drill name (see `tally drill list`), or all").required();
  held.add_option("--nodes", asked->settings.nodes, "Number of nodes").within(1, 9).shows_default();
  held.add_option("--faults", asked->faults,
                  "Inject this many faults in a row into one cluster. If the drill's name is 'all', each fault is picked at "
                      "random.")
      .within(1, 10'000);
  held.add_option("--seed", asked->settings.seed, "Random seed for the bars and for the timing of the fault").shows_default();
  held.add_flag("--tree", asked->settings.records_tree, "Record the supervision tree in tree.json, as the console does");
  held.example("tally drill run laptop-lost --broker all --seeds 10 --jobs 4");
  Command laptops = held.add_option_group("Options of laptop-lost and laptop-frozen");
  laptops.add_option("--broker", asked->laptops.broker, "Whether the broker refuses a late order by its deadline or by its id")
      .one_of({"deadline", "unique-id", "neither", "all"})
      .shows_default();
  laptops
      .add_option("--inject", asked->laptops.inject,
                  "Faults of laptop-lost: loss (of each machine), random (one or two partial failures), all (both), or names "
                  "such as no-broker,wrong-date")
      .shows_default();
  laptops.add_option("--seeds", asked->laptops.seeds, "Number of runs, with consecutive seeds").within(1, 10'000).shows_default();
  laptops.add_option("--jobs", asked->laptops.jobs, "Number of runs at a time").within(1, 64).shows_default();
  laptops.add_option("--exit-within", asked->laptops.exit_within_s, "Seconds after the fault in which an exit must reach the broker")
      .within(1, 60)
      .shows_default();
  held.callback([asked, &line] { run(line, *asked); });

  add_rehearse_command(group, line);

  add_command(group, "report", "Print the report of the last drill in a directory", line)
      .example("tally drill report --data drill")
      .callback([&line] { report(line); });
}

}  // namespace tally

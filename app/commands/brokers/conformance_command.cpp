#include "app/commands/brokers/conformance_command.hpp"

#include <spdlog/spdlog.h>

#include <array>
#include <boost/json.hpp>
#include <iomanip>
#include <iostream>
#include <random>

#include "node/broker/external/conformance.hpp"

namespace tally {
namespace {

struct ConformanceArguments {
  std::string config, mock, only;
  std::optional<std::int64_t> kills, seed;
  bool verbose = false;
};

void run_conformance_command(const CommandLine& line, const ConformanceArguments& arguments) {
  ConformanceOptions options{{"sh", "-c", arguments.mock}, arguments.only};
  options.kills = arguments.kills.value_or(options.kills);
  options.seed = arguments.seed ? static_cast<std::uint64_t>(*arguments.seed) : std::random_device()();
  spdlog::set_level(arguments.verbose ? spdlog::level::info : spdlog::level::off);
  boost::json::array rows;
  std::size_t failed = 0;
  const auto report = [&](const ConformanceResult& result) {
    const bool is_failure = result.verdict == ConformanceResult::Verdict::failed;
    const char* verdict = std::array{"passed", "failed", "skipped"}.at(static_cast<std::size_t>(result.verdict));
    failed += is_failure;
    rows.push_back(boost::json::object{{"scenario", result.scenario}, {"result", verdict}, {"text", result.text}});
    if (line.json) return;
    std::cout << std::left << std::setw(15) << result.scenario << std::setw(9) << (is_failure ? "FAILED" : verdict) << result.text
              << '\n'
              << std::flush;
  };
  try {
    run_conformance(read_broker_config(arguments.config), options, report);
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  if (line.json) print_json(rows);
  if (failed > 0)
    throw CommandFailed(exit_differs, std::to_string(failed) + " of " + std::to_string(rows.size()) +
                                          " scenarios failed. To see the log of one, add: --only NAME --verbose --seed " +
                                          std::to_string(options.seed));
}

}  // namespace

void add_conformance_command(Command group, CommandLine& line) {
  const auto arguments = std::make_shared<ConformanceArguments>();
  Command command =
      add_command(group, "conformance",
                  "Test an external adapter against a mock of its broker. The scenarios include partial, repeated and "
                  "late fills, lost responses and random kills. Exits with code 6 if one fails.",
                  line);
  command.example("tally broker conformance --config broker.yaml --mock 'python3 mock_broker.py' --kills 100");
  command.add_option("--config", arguments->config, "Broker configuration file (YAML). Its key file is not read.").required();
  command.add_option("--mock", arguments->mock, "Shell command that starts the mock; see docs/reference/adapter-protocol.md")
      .required();
  command.add_option("--only", arguments->only, "Run only this scenario").one_of(conformance_scenarios());
  command.add_option("--kills", arguments->kills, "Number of random kills (default: 10)").within(0, 100'000);
  command.add_option("--seed", arguments->seed, "Seed of the random actions (default: random)").not_negative();
  command.add_flag("--verbose", arguments->verbose, "Print the logs of the host, the adapter and the mock");
  command.callback([arguments, &line] { run_conformance_command(line, *arguments); });
}

}  // namespace tally

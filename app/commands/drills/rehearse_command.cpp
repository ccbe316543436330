// `tally drill rehearse`: trades a strategy live against a mock broker, and compares the result with its backtest. This file
// prepares the inputs, and then hands over to the Python package.
#include "app/commands/drills/rehearse_command.hpp"

#include <cstdlib>
#include <fstream>
#include <system_error>

#include "app/commands/strategies/backtest_command.hpp"
#include "app/commands/table_options.hpp"
#include "app/drill/python_module.hpp"
#include "app/drill/rehearsal_plan.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"
#include "node/core/child_process.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

struct RehearseOptions {
  backtest::Asked backtest;
  std::optional<std::filesystem::path> out;
  std::uint64_t seed = 1;
  int seeds = 1, faults = 0;
  std::string closed_market = "queue";
  bool no_quotes = false, prepare_only = false;
  bool life = false;  // a scripted investor joins, deposits, pays fees and leaves during the run
};

std::filesystem::path rehearsal_directory(const RehearseOptions& options) {
  if (!options.out) {
    if (options.prepare_only) throw CommandFailed(exit_usage, "--prepare-only requires --out");
    std::string name = (std::filesystem::temp_directory_path() / "tally-rehearsal-XXXXXX").string();
    if (!::mkdtemp(name.data())) throw std::system_error(errno, std::generic_category(), "cannot create " + name);
    return name;
  }
  if (std::filesystem::exists(*options.out) && !std::filesystem::is_empty(*options.out))
    throw CommandFailed(exit_refused, "--out: " + options.out->string() + " is not empty. Choose a new directory.");
  make_private_directory(*options.out);  // it may hold a copy of an account's investors
  return *options.out;
}

std::filesystem::path rehearsal_profile(const CommandLine& line) try {
  std::filesystem::path file = profile_file(line.where.profile, std::nullopt);
  read_profile(file);
  return file;
} catch (const ProfileError& error) {
  throw CommandFailed(exit_usage, error.what());
}

void run_rehearsal(const CommandLine& line, const RehearseOptions& options) {
  const std::filesystem::path python = drill::required_python("a rehearsal");
  if (options.backtest.account && line.where.profile)
    throw CommandFailed(exit_usage, "--profile cannot be combined with --data, which takes the account's own profile. Omit one.");
  const std::filesystem::path profile = rehearsal_profile(line);
  const std::filesystem::path directory = rehearsal_directory(options);
  try {
    drill::prepare_rehearsal(options.backtest, {options.closed_market == "queue", !options.no_quotes}, profile, options.life,
                             directory);
  } catch (const std::exception&) {
    if (!options.out) std::filesystem::remove_all(directory);
    throw;
  }
  if (options.prepare_only) return;
  std::vector<std::string> command{python.string(),
                                   "-Bm",
                                   "tallystick.rehearsal",
                                   "--directory=" + directory.string(),
                                   "--programs=" + program_directory().string(),
                                   "--seed=" + std::to_string(options.seed),
                                   "--seeds=" + std::to_string(options.seeds),
                                   "--faults=" + std::to_string(options.faults),
                                   "--closed-market=" + options.closed_market};
  if (line.json) command.emplace_back("--json");
  if (options.out) command.emplace_back("--keep");
  std::ifstream invocation("/proc/self/cmdline");  // lets the script print the command that reproduces a seed
  for (std::string word; std::getline(invocation, word, '\0');) command.push_back("--invocation=" + word);
  drill::exec_python(std::move(command));
}

}  // namespace

void add_rehearse_command(Command drills, CommandLine& line) {
  Command command = drills.add_subcommand(
      "rehearse",
      "Trade a strategy live against a mock broker, and compare the result with its backtest. A node, a broker process and an "
      "adapter run on a shifted clock. Exits with code 6 if anything differs. See docs/reference/rehearsal.md.");
  command.example("tally drill rehearse --data data --bars SPY=spy.csv --from 2024-01-01 --life")
      .example("tally drill rehearse --bars SPY=spy.csv --strategy breakout")
      .example("tally drill rehearse --config my.yaml --from 2024-03-01 --until 2024-05-01 --faults 3 --seeds 10");
  const auto options = std::make_shared<RehearseOptions>();
  backtest::Asked& inputs = options->backtest;
  command.add_option("--data", inputs.account,
                     "Rehearse a copy of this account, with its strategies, limits, subscriptions and broker terms. Its keys "
                     "are not used, and it is not changed.");
  command.add_option("--account", inputs.account_name, "Account to copy, if that node hosts several");
  command.add_option("--bars", inputs.bars, "Price data as in a backtest, e.g. PRODUCT=FILE.csv. Repeatable.");
  command.add_option("--strategy", inputs.strategy, "Strategy file, or the name of a bundled example");
  command.add_option("--config", inputs.config, "Backtest configuration file (YAML). Replaces --bars and --strategy.");
  command.add_option("--from", inputs.from,
                     "UTC time at which the account starts. Earlier bars are the broker's history (default: the last 22 bars)");
  command.add_option("--until", inputs.until, "Use only bars that close at or before this UTC time");
  command.add_option("--param", inputs.params, "Set a strategy parameter as NAME=VALUE or STRATEGY.NAME=VALUE. Repeatable.");
  add_market_settings(command, inputs.settings);
  command.add_option("--profile", line.where.profile, "Profile whose limits the live account gets (default: cfg/default.yaml)");
  command.add_flag("--life", options->life, "Another investor joins, deposits more, pays fees and leaves during the run");
  command.add_option("--faults", options->faults, "Number of faults to inject into each run").within(0, 1'000).shows_default();
  command.add_option("--seed", options->seed, "Random seed for the faults and the delays of bars").shows_default();
  command.add_option("--seeds", options->seeds, "Number of runs, with consecutive seeds").within(1, 10'000).shows_default();
  command.add_option("--closed-market", options->closed_market, "Whether the broker queues or refuses orders outside its hours")
      .one_of({"queue", "refuse"})
      .shows_default();
  command.add_flag("--no-quotes", options->no_quotes, "The broker has no quotes, so only completed bars give prices");
  command.add_option("--out", options->out, "Keep journals and logs in this new directory (default: only those of failed runs)");
  command.add_flag("--prepare-only", options->prepare_only, "Write the backtest and plan.json to --out, and start nothing");
  add_table_options(command, inputs.words);
  command.add_flag("--json", line.json, "Print one JSON object per run");
  command.callback([options, &line] { run_rehearsal(line, *options); });
}

}  // namespace tally

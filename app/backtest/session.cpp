#include "app/backtest/session.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <cmath>
#include <iostream>
#include <mutex>
#include <thread>

#include "app/backtest/config/account_copy.hpp"
#include "app/backtest/advised.hpp"
#include "app/backtest/config/assumptions.hpp"
#include "app/backtest/config/plan_argument.hpp"
#include "app/backtest/interrupt.hpp"
#include "app/backtest/config/default_config.hpp"
#include "app/backtest/prices/price_files.hpp"
#include "app/backtest/config/python_strategy.hpp"
#include "app/backtest/prices/read_ahead.hpp"
#include "app/backtest/output/run_files.hpp"
#include "app/backtest/run_progress.hpp"
#include "app/backtest/inputs/scheduled_facts.hpp"
#include "app/backtest/inputs/scheduled_inputs.hpp"
#include "app/backtest/output/summary_text.hpp"
#include "app/backtest/sweeps/sweep_batches.hpp"
#include "app/backtest/sweeps/trial_files.hpp"
#include "files/staged_file.hpp"
#include "files/text_lines.hpp"
#include "files/time_text.hpp"
#include "app/commands/table_dialog.hpp"
#include "app/exit_code.hpp"
#include "messages/hex.hpp"
#include "messages/money_text.hpp"
#include "node/config/models/model_files.hpp"

namespace tally::backtest {
namespace {

namespace fs = std::filesystem;

template <class Read>
auto option(const char* name, Read read) {
  try {
    return read();
  } catch (const std::exception& error) {
    throw CommandFailed(exit_usage, std::string(name) + ": " + error.what());
  }
}

Time time_of(const std::string& text) { return time_of_iso(text.size() == 10 ? text + "T00:00:00Z" : text); }

// NAME=VALUE or STRATEGY.NAME=VALUE: a sweep of one value that changes the strategies themselves.
void set_parameter(Config& config, const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos) throw CommandFailed(exit_usage, "--param: '" + text + "' is not in the form NAME=VALUE");
  const std::string value = text.substr(equals + 1);
  const SweepAxis axis = option("--param", [&] { return axis_of(text.substr(0, equals) + '=' + value + ':' + value + ":1"); });
  check_axes(config, {axis}, "set");
  for (StrategyChoice& choice : config.strategies) {
    if (!axis.strategy.empty() && axis.strategy != choice.source().text()) continue;
    const auto& known = choice.program->definition.parameters;
    if (std::none_of(known.begin(), known.end(), [&](const auto& p) { return p.name == axis.parameter; })) continue;
    choice.parameters[axis.parameter] = axis.values.front();
    choice.program = option("--param", [&] {
      return with_parameters(*choice.program, {{axis.parameter, axis.values.front()}});
    });
  }
}

WalkForward walk_of(const std::string& text) {
  const std::size_t first = text.find(':'), second = first == std::string::npos ? first : text.find(':', first + 1);
  if (first == std::string::npos)
    throw std::invalid_argument("'" + text + "' is not in the form TRAIN:TEST[:STEP], e.g. 30d:7d");
  WalkForward walk;
  walk.train_ns = window_of(text.substr(0, first));
  walk.test_ns = window_of(text.substr(first + 1, second == std::string::npos ? second : second - first - 1));
  walk.step_ns = second == std::string::npos ? walk.test_ns : window_of(text.substr(second + 1));
  walk.statistic = "sharpe";
  return walk;
}

// A file that somebody may have changed is not written over.
void keep(const std::string& text, const fs::path& file) {
  if (fs::exists(file))
    throw CommandFailed(exit_refused,
                        "--write-config: " + file.string() + " already exists. Run it with `tally backtest --config " +
                            file.string() + "`, or choose another file name.");
  StagedFile out(file);
  out.stream() << text;
  out.finish();
  out.commit();
}

// The options that change the result but are not written to the configuration, each after a space.
std::string unsaved_options(const Asked& asked) {
  std::string text;
  const auto add = [&](const char* name, const std::string& value) {
    if (!value.empty()) text.append(" ").append(name).append(" ").append(value);
  };
  add("--from", asked.from);
  add("--until", asked.until);
  add("--seed", asked.seed ? std::to_string(*asked.seed) : "");
  add("--resume-after", asked.resume_after);
  add("--mode", asked.mode);
  for (const std::string& value : asked.params) add("--param", value);
  for (const std::string& value : asked.sweep) add("--sweep", value);
  add("--omit", asked.omit);
  add("--walk-forward", asked.walk_forward);
  add("--statistic", asked.statistic);
  for (const std::string& value : asked.models) add("--model", value);
  return text;
}

// Each parameter of --param and --sweep, with its first value.
std::map<std::string, std::string> named_parameters(const Asked& asked) {
  std::map<std::string, std::string> values;
  for (const std::vector<std::string>* texts : {&asked.sweep, &asked.params})
    for (const std::string& text : *texts)
      if (const std::size_t equals = text.find('='); equals != std::string::npos)
        values[text.substr(0, equals)] = text.substr(equals + 1, text.find_first_of(":,") - equals - 1);
  return values;
}

// An error does not name a line, because the user has no such file.
Config read_default_config(const std::string& text, const fs::path& file) try {
  Config config = read_config_text(text, file);
  config.made_up = text;
  config.has_default_costs = true;
  return config;
} catch (const ProfileError& error) {
  const std::string message = error.what(), name = file.string() + ':';
  if (!message.starts_with(name)) throw;
  throw ProfileError("the options give an invalid configuration:" + message.substr(message.find(' ', name.size())));
}

bool runs_program_with_stops(Config config, const Asked& asked, PriceFiles& prices) {
  if (config.strategies.empty() || !config.strategies.front().program->extensions.program) return false;
  for (const std::string& text : asked.params) set_parameter(config, text);
  if (!asked.until.empty()) config.until = option("--until", [&] { return time_of(asked.until); });
  prices.attach_to(config);
  if (std::ranges::any_of(config.bars, [](const BarSource& bars) { return !bars.problems.empty(); }))
    load_facts(config);  // throws the problems of all files
  return entries_have_stops(config);
}

// The default configuration for --bars with --strategy or --signals.
Config config_of_strategy(const Asked& asked, PriceFiles& prices) {
  if (asked.config)
    throw CommandFailed(exit_usage, "--config cannot be combined with --bars or --strategy. Set both in the file.");
  if (asked.bars.empty())
    throw CommandFailed(exit_usage, "--bars is missing. Pass PRODUCT=FILE.csv, or BTC-USD=generate for synthetic bars.");
  if (asked.strategy.empty() && asked.settings.signals.empty())
    throw CommandFailed(exit_usage,
                        "--strategy is missing. Pass a strategy file, an example such as crossing, or --signals FILE.");
  if (!asked.strategy.empty() && !asked.settings.signals.empty())
    throw CommandFailed(exit_usage, "--signals cannot be combined with --strategy. To test both, list them in a --config file.");
  const fs::path file = asked.write_config.value_or("made-up.yaml");
  DefaultSettings settings = asked.settings;
  settings.parameters = named_parameters(asked);
  const auto read = [&] {
    const std::string text =
        made_up_config(asked.bars, asked.strategy, asked.words, asked.entry, file.parent_path(), settings, &prices);
    return read_default_config(text, file);
  };
  Config config = read();
  if (settings.risk.empty() && settings.slots.empty() && runs_program_with_stops(config, asked, prices)) {
    settings.program_has_stops = true;
    config = read();
  }
  if (asked.write_config) keep(std::exchange(config.made_up, {}), file);
  return config;
}

Config config_of_plan(const Asked& asked, PriceFiles& prices) {
  if (asked.config) throw CommandFailed(exit_usage, "--plan cannot be combined with --config. Set 'plan' in the file.");
  const fs::path file = asked.write_config.value_or("made-up.yaml");
  DefaultSettings settings = asked.settings;
  settings.parameters = named_parameters(asked);
  Config config =
      read_default_config(plan_config_text(asked.bars, asked.strategy, asked.words, file.parent_path(), settings, &prices), file);
  if (asked.write_config) keep(std::exchange(config.made_up, {}), file);
  return config;
}

Config config_of_account(const Asked& asked, PriceFiles& prices) {
  if (asked.config) throw CommandFailed(exit_usage, "--data cannot be combined with --config. Set 'data' in the file.");
  if (!asked.strategy.empty() || asked.entry)
    throw CommandFailed(exit_usage, "--data takes the account's strategies and order types. Omit --strategy and --order-type.");
  if (asked.bars.empty())
    throw CommandFailed(exit_usage, "--bars is missing. Pass PRODUCT=FILE.csv for each product of the account's strategies. "
                                    "`tally data download` fetches such files.");
  const fs::path file = asked.write_config.value_or("made-up.yaml");
  Config config = read_default_config(account_config_text(*asked.account, asked.account_name, asked.bars, asked.words,
                                                          file.parent_path(), asked.settings, &prices),
                                      file);
  if (asked.write_config) keep(std::exchange(config.made_up, {}), file);
  return config;
}

// Follows the result.
void print_assumptions(const Asked& asked, const Config& config, const OutputDirectory& directory) {
  if (!asked.json && !config.plan_file.empty()) {
    print_table_reading(config.plan_reading, std::cout);
    std::cout << "Weights: " << plan_parts_text(config.plans.front().plan) << ".\n";
  }
  if (asked.config || asked.json) return;
  std::cout << assumptions_text(config) << "\nTo change any setting, edit the configuration and run: tally backtest --config "
            << asked.write_config.value_or(directory.path() / "config.yaml").string() << unsaved_options(asked) << '\n';
}

// The options that apply to a configuration file, too.
void amend(Config& config, const DefaultSettings& settings) {
  if (const char* option = settings.first_option_of_defaults())
    throw CommandFailed(exit_usage, std::string(option) + " cannot be combined with --config. Set it in the file. See "
                                                          "docs/reference/backtest-reference.md.");
  for (const std::string& file : settings.facts) config.fact_files.push_back(fact_source_of(file));
  PriceAdjustment adjusted{};
  if (!boost::describe::enum_from_string(settings.adjusted.c_str(), adjusted)) return;
  for (BarSource& bars : config.bars) bars.adjusted = bars.adjusted.value_or(adjusted);
}

Config config_of(const Asked& asked) {
  if (asked.config && asked.entry)
    throw CommandFailed(exit_usage, "--order-type cannot be combined with --config. Set 'entry' in the file's subscriptions.");
  if (asked.account_name && !asked.account) throw CommandFailed(exit_usage, "--account requires --data");
  if (!asked.config) check_plan_options(asked.settings, asked.account.has_value(), asked.entry.has_value());
  PriceFiles prices(asked.mode == "matches-only" ? PriceFiles::matches_only_budget : PriceFiles::full_budget);
  Config config;
  try {
    if (asked.account) config = config_of_account(asked, prices);
    else if (!asked.settings.plan.empty()) config = config_of_plan(asked, prices);
    else if (!asked.bars.empty() || !asked.strategy.empty() || (!asked.config && !asked.settings.signals.empty()))
      config = config_of_strategy(asked, prices);
    else if (asked.config && asked.write_config)
      throw CommandFailed(exit_usage, "--write-config cannot be combined with --config. Use it with --bars and --strategy.");
    else if (asked.config) config = read_config(*asked.config, asked.files_below);
    else
      throw CommandFailed(exit_usage,
                          "nothing to test. Pass --bars PRODUCT=FILE.csv and --strategy FILE.yaml, or --config FILE.");
  } catch (const ProfileError& error) {
    throw CommandFailed(exit_usage, error.what());
  }
  if (asked.config) amend(config, asked.settings);
  share_table_options(config, asked.words);
  for (BarSource& bars : config.bars) {
    for (const auto word : {&TableOptions::columns, &TableOptions::time, &TableOptions::file_zone, &TableOptions::symbol,
                            &TableOptions::bad_bars})
      if ((bars.words.*word).empty()) bars.words.*word = asked.words.*word;
    bars.words.say = asked.words.say;
  }
  config.fast_path = !asked.no_fast_path;
  config.broker = asked.broker;
  if (!asked.resume_after.empty())
    config.resume_after_ns = option("--resume-after", [&] { return resume_delay_of(asked.resume_after); });
  if (asked.seed) config.seed = config.profile.venue.seed = *asked.seed;
  if (asked.run_id) config.run_id = option("--run-id", [&] { return run_id_of_text(*asked.run_id); });
  if (!asked.mode.empty()) config.mode = asked.mode == "full" ? Mode::full : Mode::matches_only;
  if (!asked.from.empty()) config.from = option("--from", [&] { return time_of(asked.from); });
  if (!asked.until.empty()) config.until = option("--until", [&] { return time_of(asked.until); });
  if (config.from && config.until && *config.from >= *config.until)
    throw CommandFailed(exit_usage, "--until must be later than --from");
  for (const std::string& text : asked.params) set_parameter(config, text);
  if (!asked.sweep.empty()) config.sweep.clear();
  for (const std::string& text : asked.sweep) config.sweep.push_back(option("--sweep", [&] { return axis_of(text); }));
  if (!asked.walk_forward.empty()) config.walk_forward = option("--walk-forward", [&] { return walk_of(asked.walk_forward); });
  if (!asked.statistic.empty()) {
    if (!config.walk_forward && config.sweep.empty())
      throw CommandFailed(exit_usage, "--statistic requires --sweep or --walk-forward");
    const std::string statistic = option("--statistic", [&] { return check_statistic(asked.statistic); });
    if (config.walk_forward) config.walk_forward->statistic = statistic;
  }
  if ((!asked.batch.empty() || !asked.merge.empty()) && (config.sweep.empty() || config.walk_forward))
    throw CommandFailed(exit_usage, "--batch and --merge apply to a sweep without --walk-forward");
  if (!asked.omit.empty() && config.sweep.empty()) throw CommandFailed(exit_usage, "--omit requires --sweep");
  if (!asked.models.empty() && (!config.sweep.empty() || config.walk_forward))
    throw CommandFailed(exit_usage, "--model cannot be combined with a sweep or a walk-forward test. Use it on a single run.");
  prices.attach_to(config);
  if (asked.amend) asked.amend(config);
  return config;
}

RunProgress::Options progress_options(const Asked& asked) {
  return {stderr, isatty(STDERR_FILENO) != 0, asked.progress, asked.json};
}

fs::path directory_of(const Asked& asked, const Config& config, const std::string& run_id) {
  if (asked.out) return *asked.out;
  if (config.output) return *config.output;
  return fs::path("backtests") / (config.name + '-' + run_id);
}

// The default directory is named after the hash of all inputs, so an earlier run in it is the same run and may be replaced.
bool may_replace_output(const Asked& asked, const Config& config) {
  return asked.overwrite || (!asked.out && !config.output && !config.run_id);
}

// The readers' notes also go into the summary and the report. A file that is read several times gives its note once.
std::shared_ptr<std::vector<std::string>> collect_reader_notes(Config& config) {
  auto notes = std::make_shared<std::vector<std::string>>();
  for (BarSource& bars : config.bars)
    bars.words.say = [notes, print = bars.words.say](const std::string& note) {
      if (std::ranges::count(*notes, note) != 0) return;
      notes->push_back(note);
      if (print) print(note);
    };
  return notes;
}

// Whether standard output and standard error go to the same terminal, file or pipe.
bool has_one_output() {
  struct stat out {}, error {};
  return fstat(STDOUT_FILENO, &out) == 0 && fstat(STDERR_FILENO, &error) == 0 && out.st_dev == error.st_dev &&
         out.st_ino == error.st_ino;
}

// The comparisons that follow the summary of a run.
struct Supplements {
  std::string json, text;

  void add(const std::string& name, const boost::json::object& figures, const std::string& table, OutputDirectory& directory) {
    directory.write(name + ".json", boost::json::serialize(figures) + '\n');
    json += ",\"" + name + "\":" + boost::json::serialize(figures);
    text += '\n' + table;
  }
};

void add_cost_of_terms(const Config& config, const RunOutcome& without, const RunOutcome& with, OutputDirectory& directory,
                       Supplements& supplements) {
  const AccountConfigured& account = config.profile.account;
  const Money cost = without.earned - with.earned;
  supplements.add("account_terms", {{"without", outcome_json(without)}, {"with", outcome_json(with)}, {"cost", cost.text()}},
                  outcomes_text("LIMITS AND BROKER TERMS", account.currency, without, with) + "The limits and broker terms " +
                      (cost < Money{} ? "saved " : "cost ") + money_text(abs(cost), account.minimum_unit) + ' ' +
                      account.currency + ".\n",
                  directory);
}

int run_one(const Asked& asked, Config config) {
  const auto warnings = collect_reader_notes(config);
  load_scheduled_inputs(config);
  std::vector<StepBack> steps_back;
  if (!asked.models.empty()) steps_back = be_advised(config, asked.models, models_directory);
  ReadAhead feed(config, asked.chunk);  // while the inputs are hashed
  const std::vector<Input> inputs = inputs_of(config);
  const std::string run_id = run_id_of(config, inputs);
  OutputDirectory directory(directory_of(asked, config, run_id), may_replace_output(asked, config), config.account.has_value());
  RunFiles files(config, run_id, inputs, directory);
  Run::Listeners listeners = files.listeners();
  const Interrupt interrupt;
  listeners.stop = Interrupt::asked;
  listeners.warm_up = true;
  std::optional<Comparison> comparison;
  if (config.advice) comparison.emplace(config, std::move(steps_back), run_id, asked.chunk, Interrupt::asked);
  std::vector<strategy::ProgramPtr> programs;
  for (const StrategyChoice& choice : config.strategies) programs.push_back(choice.program);
  Run run(config, std::move(programs), run_id, std::move(listeners));
  run.warm_up(*feed.history());
  RunProgress progress(progress_options(asked), [&] { return estimated_bars_of(config); }, "bars");
  bool complete = true;
  for (MarketChunk chunk; complete && feed.next(chunk);) {
    complete = run.take(chunk);
    progress.reached(run.engine().bars());
  }
  const std::uint64_t left_out = feed.finish();
  progress.finish();
  if (run.engine().bars() == 0 && complete)
    throw CommandFailed(exit_failed, "no bars in the selected period. Check --from and --until.");
  run.count_left_out(left_out);
  Supplements supplements;
  if (comparison) {
    comparison->take(run);
    supplements.add("advice", comparison->json(), comparison->text(), directory);
  }
  if (config.account && complete && !asked.amend) {
    Run::Listeners silent;
    silent.stop = Interrupt::asked;
    const RunOutcome plain = outcome_of(without_account_terms(config), run_id, asked.chunk, std::move(silent));
    if (!Interrupt::asked()) add_cost_of_terms(config, plain, outcome_of(run), directory, supplements);
  }
  const auto printed = std::ssize(*warnings);
  for (std::string& warning : run.warnings()) warnings->push_back(std::move(warning));
  Summary summary = files.finish(run, complete, *warnings);
  if (!asked.json && asked.words.say && has_one_output())
    summary.warnings.erase(summary.warnings.begin(), summary.warnings.begin() + printed);
  if (!config.made_up.empty()) save_default_config(config, directory);
  directory.commit();
  if (!supplements.json.empty() && asked.json) {
    std::string text = summary_json(summary, directory.path().string());
    text.pop_back();
    std::cout << text << supplements.json << "}\n";
  } else {
    print_summary(summary, directory.path(), config.profile.account.minimum_unit, asked.json);
    std::cout << supplements.text;
  }
  print_assumptions(asked, config, directory);
  return complete ? exit_done : exit_interrupted;
}

std::string statistic_key(const Asked& asked) { return asked.statistic.empty() ? "" : check_statistic(asked.statistic); }

Crew crew_of(const Asked& asked, RunProgress& progress) {
  Crew crew;
  crew.statistic = statistic_key(asked);
  crew.threads = asked.jobs != 0 ? asked.jobs : std::max(1u, std::thread::hardware_concurrency());
  crew.omitted = omitted_of(asked.omit);
  crew.stop = Interrupt::asked;
  crew.done = [&progress](std::size_t done) { progress.reached(done); };
  return crew;
}

int run_batch(const Asked& asked, const Config& config, const Market& market, const std::string& fingerprint, std::size_t runs) {
  const SweepBatch batch = option("--batch", [&] { return sweep_batch_of(asked.batch); });
  const auto count = [&] { return (runs + batch.count - 1 - batch.index) / batch.count; };
  RunProgress progress({.requested = asked.progress, .json = true}, count, "runs");
  Crew crew = crew_of(asked, progress);
  crew.batch = batch;
  std::cout << batch_result(config, sweep(config, config.sweep, market, crew), batch, fingerprint) << '\n';
  return exit_done;
}

int run_trials(const Asked& asked, Config config) {
  load_scheduled_inputs(config);
  check_axes(config, config.sweep);
  const std::vector<Trial> pending = pending_trials(config.sweep, option("--omit", [&] { return omitted_of(asked.omit); }));
  if (pending.empty()) throw CommandFailed(exit_usage, "--omit leaves no combination to run. Omit fewer.");
  std::optional<Market> generated;
  std::vector<Input> inputs = inputs_of(config, asked.chunk, generated);
  if (!asked.omit.empty()) inputs.push_back({"omitted", "--omit", to_hex(sha256(std::as_bytes(std::span(asked.omit))))});
  const std::string run_id = run_id_of(config, inputs), fingerprint = sweep_fingerprint(config, inputs, statistic_key(asked));
  if (!asked.batch.empty())
    return run_batch(asked, config, generated ? std::move(*generated) : market_of(config, asked.chunk), fingerprint,
                     pending.size());
  const char* kind = config.walk_forward ? "-walk-forward-" : "-sweep-";
  OutputDirectory directory(
      asked.out || config.output ? directory_of(asked, config, run_id) : fs::path("backtests") / (config.name + kind + run_id),
      may_replace_output(asked, config), config.account.has_value());
  const Interrupt interrupt;
  const Market market = generated ? std::move(*generated) : market_of(config, asked.chunk);
  std::size_t count = pending.size();
  if (config.walk_forward) count *= steps_of(*config.walk_forward, market);
  RunProgress progress(progress_options(asked), [count] { return count; }, "runs");
  const Crew crew = crew_of(asked, progress);
  TrialFiles files(config, run_id, inputs, directory);
  std::vector<Trial> trials;
  if (!asked.merge.empty()) trials = option("--merge", [&] { return merge_batches(asked.merge, pending, fingerprint); });
  else if (!config.walk_forward) trials = sweep(config, config.sweep, market, crew);
  if (config.walk_forward) files.write(walk_forward(config, config.sweep, *config.walk_forward, market, crew));
  else files.write(trials, asked.statistic);
  progress.finish();
  const bool complete = !Interrupt::asked() && std::ranges::all_of(trials, &Trial::complete);
  files.finish(complete);
  if (!config.made_up.empty()) save_default_config(config, directory);
  directory.commit();
  for (const std::string& warning : input_warnings(config, market.chunks)) std::cerr << "warning: " << warning << '\n';
  files.print(std::cout, asked.json, directory.path().string(), isatty(STDOUT_FILENO) != 0);
  print_assumptions(asked, config, directory);
  return complete ? exit_done : exit_interrupted;
}

}  // namespace

Config resolved_config(const Asked& asked) { return config_of(asked); }

int run_backtest(const Asked& asked) {
  try {
    const Config config = config_of(asked);
    return config.sweep.empty() && !config.walk_forward ? run_one(asked, config) : run_trials(asked, config);
  } catch (const TextFileError& error) {
    throw CommandFailed(exit_failed, error.what());
  } catch (const strategy::ProgramFailed& error) {
    throw CommandFailed(exit_failed, error.what());
  }
}

}  // namespace tally::backtest

// `tally model train`, `import` and `show`, for the models that filter a strategy's entry signals.
#include "app/commands/strategies/model_commands.hpp"

#include <boost/json.hpp>
#include <iostream>

#include "actors/host/live/build_version.hpp"
#include "app/commands/strategies/feature_bars.hpp"
#include "app/commands/parser/parsed.hpp"
#include "files/time_text.hpp"
#include "messages/json_codec.hpp"
#include "node/config/models/model_files.hpp"
#include "node/strategies/strategy_file.hpp"
#include "persistence/atomic_file.hpp"
#include "app/training/attempts.hpp"
#include "app/feature_store.hpp"
#include "app/training/report.hpp"
#include "app/training/training.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using advice::Label;
using advice::ModelError;

struct TrainingOptions {
  std::string features, label = "barrier(60m,1.25)", strategy, cost = "0.001", embargo, models = models_directory;
  std::string store = training::feature_store_directory;
  std::uint64_t every = 0, seed = 1;
  std::string xgboost, trained_until;  // used only by `tally model import`
  FeatureBarsOptions bars;
};

Label label_of(const std::string& text) {
  try {
    return Label::parse(text);
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string("--label: ") + error.what());
  }
}

std::int64_t embargo_of(const std::string& text) {
  try {
    return advice::horizon_of(text);
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string("--embargo: ") + error.what());
  }
}

strategy::ProgramPtr strategy_of(const TrainingOptions& options, const advice::FeatureSet& features) {
  if (options.strategy.empty())
    throw CommandFailed(exit_usage, "--label trade requires --strategy FILE, the strategy whose entry signals are labelled");
  strategy::ProgramPtr program;
  try {
    program = load_strategy_file(options.strategy);
  } catch (const StrategyFileError& error) {
    throw CommandFailed(exit_usage, error.text(error.found.front()));
  }
  if (program->definition.roles.size() != 1 || program->anchor_ns != features.anchor_ns())
    throw CommandFailed(exit_usage,
                        "--strategy: the strategy must use exactly one product (role) and the same base (anchor) timeframe as "
                        "the features: " +
                            features.definition().anchor);
  return program;
}

// About twelve samples per barrier horizon. More would overlap and add little information.
std::size_t sample_interval_of(const TrainingOptions& options, const Label& label, std::int64_t anchor_ns) {
  return options.every > 0 ? options.every
                           : static_cast<std::size_t>(std::max<std::int64_t>(1, label.horizon_ns / anchor_ns / 12));
}

// The samples, and everything that distinguishes this training attempt from earlier ones.
struct TrainingInputs {
  advice::FeatureSetPtr features;
  training::Samples samples;
  std::string bars_hash;
  training::TrainingSettings terms;
};

TrainingInputs prepare_training_inputs(const TrainingOptions& options) {
  TrainingInputs out;
  out.features = training::FeatureStore(options.store).load(options.features);
  training::TrainingSettings& terms = out.terms;
  terms.program = std::string("tally ") + build_version;
  terms.label = label_of(options.label);
  terms.embargo_ns =
      options.embargo.empty() ? std::max(terms.label.horizon_ns, out.features->anchor_ns()) : embargo_of(options.embargo);
  terms.seed = options.seed;
  if (options.bars.bars.empty()) return out;
  const bool trades = terms.label.kind == Label::Kind::trade;
  const strategy::ProgramPtr program = trades ? strategy_of(options, *out.features) : nullptr;
  const FeatureBars input = read_feature_bars(options.bars, out.features);
  std::string attempt_key = std::string(out.features->hash().text()) + ' ' + terms.label.text();
  if (trades) {
    const auto cost = parsed<Ratio>(options.cost, "--cost");
    terms.strategy = program->definition.strategy.text();
    out.samples =
        training::entry_samples(out.features, *program, static_cast<double>(cost.units()) / 1e9, input.bars, input.columns);
    attempt_key += ' ' + program->definition_hash + ' ' + cost.text();
  } else {
    const std::size_t every = sample_interval_of(options, terms.label, out.features->anchor_ns());
    out.samples = training::barrier_samples(out.features, terms.label, input.bars, input.columns, every);
    attempt_key += ' ' + std::to_string(every);
  }
  out.bars_hash = training::bars_hash_of(input.bars);
  attempt_key += ' ' + std::to_string(terms.embargo_ns) + ' ' + std::to_string(terms.seed) + ' ' + options.xgboost;
  terms.attempts = training::count_attempt(options.models, training::series_of(input.bars), attempt_key);
  return out;
}

json::object json_of(const ModelHash& hash, const advice::ModelFacts& facts) {
  json::object out{{"model", hash.text()}};
  json_codec::write_members(facts, out);
  return out;
}

void print_model_evaluation(const CommandLine& line, const ModelHash& hash, const advice::ModelFacts& facts) {
  if (line.json) return print_json(json_of(hash, facts));
  training::print_report(std::cout, facts, on_terminal());
}

void save_and_print_model(CommandLine& line, const TrainingOptions& options, const training::TrainedModel& written) {
  const ModelHash hash = keep_model(options.models, written.bytes);
  print_model_evaluation(line, hash, written.facts);
  if (!line.json) std::cout << '\n' << options.models << '/' << hash.text() << ".model\n";
  if (written.facts.verdict != advice::Verdict::edge) line.exit_code = exit_differs;
}

void train(CommandLine& line, const TrainingOptions& options) {
  const training::XgBoost xgboost;  // loaded first, so that a missing library fails before data is read or an attempt is counted
  const TrainingInputs inputs = prepare_training_inputs(options);
  save_and_print_model(line, options, training::train(xgboost, inputs.features, inputs.samples, inputs.bars_hash, inputs.terms));
}

std::int64_t trained_until_of(const TrainingOptions& options) {
  if (options.bars.bars.empty()) return 0;
  if (options.trained_until.empty())
    throw CommandFailed(
        exit_usage, "--trained-until is required with --bars, so that the model is evaluated only on bars it was not trained on");
  try {
    return time_of_iso(options.trained_until).ns;
  } catch (const TimeError& error) {
    throw CommandFailed(exit_usage, std::string("--trained-until: ") + error.what());
  }
}

void import(CommandLine& line, const TrainingOptions& options) {
  const std::int64_t trained_until = trained_until_of(options);
  const auto model = read_if_there(options.xgboost);
  if (!model)
    throw CommandFailed(exit_usage, "--xgboost: cannot read " + options.xgboost + ". Check that the file exists and is readable");
  const TrainingInputs inputs = prepare_training_inputs(options);
  try {
    save_and_print_model(
        line, options, training::import(*model, inputs.features, inputs.samples, inputs.bars_hash, trained_until, inputs.terms));
  } catch (const ModelError& error) {
    throw CommandFailed(exit_usage, options.xgboost + ": " + error.what());
  }
}

void show(const CommandLine& line, const std::string& models, const std::string& hash_prefix) {
  const std::vector<ModelHash> found = models_like(models, hash_prefix);
  if (found.empty())
    throw CommandFailed(exit_not_found, "no model in " + models + " has a hash that starts with '" + hash_prefix +
                                            "'. Use the "
                                            "hash that `tally model train` printed");
  if (found.size() > 1)
    throw CommandFailed(exit_usage, std::to_string(found.size()) + " models in " + models + " have a hash that starts with '" +
                                        hash_prefix + "'. Specify a longer prefix");
  const advice::ModelPtr model = load_model(models, found.front());
  if (!model)
    throw CommandFailed(exit_not_found,
                        "the model file was removed while it was being read. Train or import the "
                        "model again");
  print_model_evaluation(line, model->hash(), model->facts());
}

void add_common_options(Command command, CommandLine& line, TrainingOptions& options) {
  command
      .add_option("--features", options.features,
                  "Feature file that defines the model's inputs, or a stored feature set as NAME@VERSION")
      .required();
  command.add_option("--store", options.store, "Directory of stored feature sets").shows_default();
  add_feature_bar_options(command, options.bars);
  command
      .add_option("--label", options.label,
                  "What the model predicts: barrier(HORIZON,WIDTH) for the direction in which the price first moves WIDTH "
                  "average true ranges within HORIZON (such as 60m or 5d), or trade for the outcome of each trade of --strategy")
      .shows_default();
  command.add_option("--every", options.every, "Take one sample every N bars (default: 12 samples per barrier horizon)");
  command.add_option("--strategy", options.strategy, "With --label trade: the strategy file whose entry signals are labelled");
  command.add_option("--cost", options.cost, "With --label trade: round-trip cost as a fraction of the price").shows_default();
  command.add_option("--embargo", options.embargo, "Gap between training and test data (default: the barrier horizon)");
  command.add_option("--models", options.models, "Directory of model files").shows_default();
  command.add_flag("--json", line.json, "Print JSON instead of the report");
}

}  // namespace

Command add_model_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "model",
                            "Train, evaluate and deploy models that filter a strategy's entry signals "
                            "(docs/reference/models.md)");
  group.example("tally model train --features features.yaml --bars main=bars.csv");
  group.example("tally model adopt calm=a1b2c3 --shadow");
  const auto to_train = std::make_shared<TrainingOptions>(), to_import = std::make_shared<TrainingOptions>();

  Command trained = group.add_subcommand(
      "train",
      "Train a model and evaluate it out of sample. Exits with code 6 if the model shows no predictive edge, which is "
      "the usual result");
  add_common_options(trained, line, *to_train);
  trained.add_option("--seed", to_train->seed, "Random seed for training and evaluation").shows_default();
  trained.example("tally model train --features features.yaml --bars main=bars.csv --label 'barrier(60m,1.25)'");
  trained.callback([to_train, &line] {
    if (to_train->bars.bars.empty()) throw CommandFailed(exit_usage, "--bars is required, e.g. --bars main=bars.csv");
    train(line, *to_train);
  });

  Command imported = group.add_subcommand("import", "Import and evaluate an XGBoost model that was trained elsewhere");
  imported.add_option("--xgboost", to_import->xgboost, "XGBoost model file in JSON format").required();
  add_common_options(imported, line, *to_import);
  imported.add_option("--trained-until", to_import->trained_until,
                      "Time of the last bar in the training data, e.g. 2024-01-31T00:00:00Z");
  imported.example(
      "tally model import --xgboost model.json --features features.yaml --bars main=bars.csv --trained-until "
      "2024-01-31T00:00:00Z");
  imported.callback([to_import, &line] { import(line, *to_import); });

  struct ShowModelOptions {
    std::string model, models = models_directory;
  };
  const auto to_show = std::make_shared<ShowModelOptions>();
  Command shown = group.add_subcommand("show", "Print a model's evaluation report");
  shown.add_option("MODEL", to_show->model, "Model hash, or a unique prefix of it").required();
  shown.add_option("--models", to_show->models, "Directory of model files").shows_default();
  shown.add_flag("--json", line.json, "Print JSON instead of the report");
  shown.example("tally model show a1b2c3");
  shown.callback([to_show, &line] { show(line, to_show->models, to_show->model); });
  return group;
}

}  // namespace tally

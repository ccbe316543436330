// Runs of a parameter sweep (trials) can be divided into batches for other processes. This file serializes a batch's results as
// one line of JSON, and merges such lines.
#include "app/backtest/sweeps/sweep_batches.hpp"

#include <boost/json.hpp>
#include <fstream>
#include <sstream>

#include "files/shortest_text.hpp"

namespace tally::backtest {
namespace {

// Counts are written as JSON numbers. Doubles are written as strings, because JSON has neither NaN nor infinity.
boost::json::object exact_figures(const std::vector<Figure>& figures) {
  boost::json::object exact;
  for (const Figure& figure : figures) {
    if (const auto* count = std::get_if<std::uint64_t>(&figure.value)) exact[figure.name] = *count;
    if (const auto* number = std::get_if<double>(&figure.value)) exact[figure.name] = shortest_text(*number);
  }
  return exact;
}

void read_batch_run(const boost::json::value& run, Trial& trial) {
  trial.complete = run.at("complete").as_bool();
  trial.fills = run.at("fills").to_number<std::uint64_t>();
  trial.fees = std::string(run.at("fees").as_string());
  trial.final_equity = std::string(run.at("final_equity").as_string());
  for (const auto& [name, value] : run.at("figures").as_object())
    trial.figures.push_back(value.is_string() ? Figure{std::string(name), std::strtod(value.as_string().c_str(), nullptr)}
                                              : Figure{std::string(name), value.to_number<std::uint64_t>()});
}

}  // namespace

SweepBatch sweep_batch_of(const std::string& text) {
  std::istringstream in(text);
  std::size_t number = 0, count = 0;
  char slash = 0;
  if (!(in >> number >> slash >> count) || !in.eof() || slash != '/' || number < 1 || number > count || count > trials_max)
    throw std::invalid_argument("'" + text + "' is not a batch. Write 2/5 for the second of five");
  return {number - 1, count};
}

std::string sweep_fingerprint(const Config& config, std::vector<Input> inputs, const std::string& statistic) {
  std::erase_if(inputs, [](const Input& input) { return input.what == "configuration"; });  // it has this machine's paths
  const std::string extra = statistic.empty() || is_in_every_trial(statistic) ? "" : ' ' + statistic;
  // The oldest version that computes the same results. Raise it when they change, so that older batches no longer merge.
  const std::string results_version =
      config.plans.empty() && config.strategies.size() + config.signal_files.size() < 2 ? "0.1.0" : "0.6.0";
  return results_version + ' ' + run_id_of(config, inputs) + extra;
}

std::string batch_result(const Config& config, const std::vector<Trial>& trials, SweepBatch batch,
                         const std::string& fingerprint) {
  boost::json::array runs;
  for (std::size_t i = batch.index; i < trials.size(); i += batch.count) {
    const Trial& trial = trials[i];
    runs.push_back(boost::json::object{{"run", i + 1},
                                       {"complete", trial.complete},
                                       {"error", trial.error},
                                       {"fills", trial.fills},
                                       {"fees", trial.fees},
                                       {"final_equity", trial.final_equity},
                                       {"figures", exact_figures(trial.figures)}});
  }
  boost::json::array parameters;
  for (const StrategyChoice& choice : config.strategies)
    for (const StrategyParameter& parameter : choice.program->definition.parameters)
      parameters.push_back(boost::json::object{{"name", parameter.name}, {"value", parameter.value.text()}});
  return boost::json::serialize(
      boost::json::object{{"fingerprint", fingerprint}, {"runs", std::move(runs)}, {"parameters", std::move(parameters)}});
}

std::vector<Trial> merge_batches(const std::filesystem::path& file, std::vector<Trial> trials, const std::string& fingerprint) {
  std::ifstream in(file);
  if (!in) throw std::invalid_argument("cannot open " + file.string());
  for (std::string line; std::getline(in, line);) {
    const boost::json::value batch = boost::json::parse(line);
    if (std::string(batch.at("fingerprint").as_string()) != fingerprint)
      throw std::invalid_argument(
          "a batch was run on other inputs, with another --statistic or by another version of tally. Use the same options and "
          "version on every worker");
    for (const boost::json::value& run : batch.at("runs").as_array())
      read_batch_run(run, trials.at(run.at("run").to_number<std::size_t>() - 1));
  }
  return trials;
}

}  // namespace tally::backtest

#include "app/backtest/sweeps/trial_files.hpp"

#include <boost/json.hpp>
#include <cmath>
#include <numeric>

#include "actors/host/live/build_version.hpp"
#include "app/backtest/output/summary_text.hpp"
#include "app/noun_count.hpp"
#include "strategy/statistics/deflated_sharpe.hpp"
#include "strategy/statistics/sum.hpp"
#include "files/csv_text.hpp"
#include "files/shortest_text.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {

namespace json = boost::json;

namespace {

std::string head_of(const SweepAxis& axis) { return (axis.strategy.empty() ? "" : axis.strategy + '.') + axis.parameter; }

std::string figure_text(const std::vector<Figure>& figures, const std::string& name) {
  for (const Figure& figure : figures)
    if (figure.name == name) {
      if (const double* value = std::get_if<double>(&figure.value)) return shortest_text(*value);
      if (const std::uint64_t* value = std::get_if<std::uint64_t>(&figure.value)) return std::to_string(*value);
    }
  return "nan";
}

// "sharpe" for the walk-forward columns train_sharpe and test_sharpe.
std::string without_window(const std::string& column) {
  return column.starts_with("train_") || column.starts_with("test_") ? column.substr(column.find('_') + 1) : column;
}

// The heading in the printed table. CSV and JSON keep the column's key.
std::string trial_heading(const std::string& column) {
  if (column == "max_drawdown_daily_close") return "max drawdown";
  const std::string key = without_window(column);
  return (key == column ? "" : column.substr(0, column.find('_')) + ' ') + statistic_label(key);
}

// The cell in the printed table. CSV and JSON keep the exact value.
std::string trial_cell(const std::string& column, const std::string& cell) {
  if (column == "complete") return cell == "1" ? "yes" : "no";
  char* end = nullptr;
  const double value = std::strtod(cell.c_str(), &end);
  if (end == cell.c_str() || *end != '\0' || column == "run" || column == "step") return cell;
  return statistic_text(Figure{without_window(column), value});
}

// The Sharpe ratios of a sweep, as those of one day.
struct SharpesOfTrials {
  std::vector<double> deflated;  // one a trial
  double best = std::numeric_limits<double>::quiet_NaN(), best_deflated = best;
  double luck = 0;
  std::uint64_t tries = 0;
};

SharpesOfTrials sharpes_of(const std::vector<Trial>& trials, double periods_per_year) {
  SharpesOfTrials all;
  const auto daily = [&](const Trial& trial) { return figure_named(trial.figures, "sharpe") / std::sqrt(periods_per_year); };
  std::vector<double> known;
  for (const Trial& trial : trials)
    if (const double sharpe = daily(trial); !std::isnan(sharpe)) known.push_back(sharpe);
  all.tries = known.size();
  all.luck = statistics::sharpe_of_luck(statistics::deviation_of(known), all.tries);
  for (const Trial& trial : trials) {
    const auto figure = [&](const char* name) { return figure_named(trial.figures, name); };
    const double sharpe = daily(trial), days = figure("days");
    const statistics::SharpeRecord record{sharpe, std::isnan(days) ? 0 : static_cast<std::uint64_t>(days), figure("skewness"),
                                          figure("excess_kurtosis")};
    all.deflated.push_back(statistics::deflated_sharpe(record, all.luck));
    if (std::isnan(sharpe) || all.best >= sharpe) continue;
    all.best = sharpe;
    all.best_deflated = all.deflated.back();
  }
  return all;
}

}  // namespace

TrialFiles::TrialFiles(const Config& config, std::string run_id, std::vector<Input> inputs, OutputDirectory& directory)
    : config_(config), run_id_(std::move(run_id)), inputs_(std::move(inputs)), directory_(directory) {}

void TrialFiles::write(const std::vector<Trial>& trials, const std::string& statistic) {
  columns_ = {"run"};
  for (const SweepAxis& axis : config_.sweep) columns_.push_back(head_of(axis));
  for (const char* name : {"complete", "fills", "fees", "final_equity"}) columns_.emplace_back(name);
  for (const char* name : shown_figures) columns_.emplace_back(name);
  columns_.emplace_back("deflated_sharpe");
  const double periods = config_.statistics.periods_per_year;
  const SharpesOfTrials sharpes = sharpes_of(trials, periods);
  for (const Trial& trial : trials) {
    std::vector<std::string> cells{std::to_string(rows_.size() + 1)};
    for (const ParameterValue& value : trial.values) cells.push_back(value.text());
    cells.insert(cells.end(), {trial.complete ? "1" : "0", std::to_string(trial.fills), trial.fees, trial.final_equity});
    for (const char* name : shown_figures) cells.push_back(figure_text(trial.figures, name));
    cells.push_back(shortest_text(sharpes.deflated[rows_.size()]));
    rows_.push_back(std::move(cells));
  }
  if (!statistic.empty()) rank(trials, check_statistic(statistic));
  if (sharpes.tries == 0) return;
  const auto of_year = [&](double sharpe) { return statistic_text(Figure{"sharpe", sharpe * std::sqrt(periods)}); };
  if (!note_.empty()) note_ += ". ";
  note_ += "Best Sharpe ratio of " + noun_count(sharpes.tries, "run") + ": " + of_year(sharpes.best) +
          ". Expected best by chance: " + of_year(sharpes.luck) +
          ". Deflated Sharpe ratio (probability of a real edge): " +
          statistic_text(Figure{"deflated_sharpe", sharpes.best_deflated});
}

void TrialFiles::rank(const std::vector<Trial>& trials, const std::string& statistic) {
  if (std::ranges::find(columns_, statistic) == columns_.end()) {
    columns_.push_back(statistic);
    for (std::size_t i = 0; i < trials.size(); ++i) rows_[i].push_back(figure_text(trials[i].figures, statistic));
  }
  std::vector<double> values;
  values.reserve(trials.size());
  for (const Trial& trial : trials) values.push_back(ranking_value(trial.figures, statistic));
  ranking_.resize(trials.size());
  std::iota(ranking_.begin(), ranking_.end(), std::size_t{0});
  std::ranges::stable_sort(ranking_, [&](std::size_t a, std::size_t b) { return is_better(statistic, values[a], values[b]); });
  if (ranking_.empty() || std::isnan(values[ranking_.front()])) return;
  note_ = "Best " + statistic_label(statistic) + (is_minimized(statistic) ? " (lowest): " : " (highest): ") +
          statistic_text(Figure{statistic, values[ranking_.front()]}) + " in run " + std::to_string(ranking_.front() + 1);
}

void TrialFiles::write(const std::vector<WalkStep>& steps) {
  const std::string& statistic = config_.walk_forward->statistic;
  columns_ = {"step", "train_from", "test_from", "test_until"};
  for (const SweepAxis& axis : config_.sweep) columns_.push_back(head_of(axis));
  for (const std::string& name : {"train_" + statistic, "test_" + statistic, std::string("test_total_return"),
                                  std::string("test_trades"), std::string("test_fees"), std::string("test_final_equity")})
    columns_.push_back(name);
  double train = 0, test = 0, growth = 1;
  std::size_t judged = 0;
  for (const WalkStep& step : steps) {
    std::vector<std::string> cells{std::to_string(rows_.size() + 1), iso_time(step.train_from), iso_time(step.test_from),
                                   iso_time(step.test_until)};
    for (std::size_t i = 0; i < config_.sweep.size(); ++i) cells.push_back(step.values.empty() ? "" : step.values[i].text());
    const double gained = figure_named(step.tested.figures, "total_return");
    cells.insert(cells.end(), {shortest_text(step.train), shortest_text(step.test), shortest_text(gained),
                               figure_text(step.tested.figures, "trades"), step.tested.fees, step.tested.final_equity});
    rows_.push_back(std::move(cells));
    if (!std::isnan(gained)) growth *= 1 + gained;
    if (std::isnan(step.train) || std::isnan(step.test)) continue;
    ++judged;
    train += step.train;
    test += step.test;
  }
  const double n = static_cast<double>(judged);
  note_ = "Mean " + statistic_label(statistic) + ": " + statistic_text(Figure{statistic, train / n}) + " in sample, " +
          statistic_text(Figure{statistic, test / n}) + " out of sample, over " + std::to_string(judged) + " of " +
          noun_count(steps.size(), "step") + ". Compounded out-of-sample return: " + percent(growth - 1);
}

void TrialFiles::finish(bool complete) {
  complete_ = complete;
  LineFile file(directory_.at(config_.walk_forward ? "walk_forward.csv" : "sweep.csv"));
  const auto line = [&](const std::vector<std::string>& cells) {
    std::string text;
    for (const std::string& cell : cells) text.append(csv_cell(cell)) += ',';
    text.pop_back();
    file.line(text);
  };
  line(columns_);
  for (const auto& cells : rows_) line(cells);
  file.finish();
  json::array inputs;
  for (const Input& input : inputs_)
    inputs.push_back(json::object{{"what", input.what}, {"name", input.name}, {"sha256", input.sha256}});
  const json::object manifest{{"backtest", config_.name},
                              {"run_id", run_id_},
                              {"kind", config_.walk_forward ? "walk-forward" : "sweep"},
                              {"complete", complete},
                              {"runs", rows_.size()},
                              {"note", note_},
                              {"versions", json::object{{"tally", build_version}}},
                              {"inputs", std::move(inputs)}};
  directory_.write(manifest_name, json::serialize(manifest) + '\n');
}

void TrialFiles::print(std::ostream& out, bool as_json, const std::string& directory, bool bold) const {
  if (as_json) {
    json::array rows;
    for (const auto& cells : rows_) {
      json::object object;
      for (std::size_t i = 0; i < cells.size(); ++i) object[columns_[i]] = cells[i];
      rows.push_back(std::move(object));
    }
    out << json::serialize(json::object{{"backtest", config_.name},
                                        {"run_id", run_id_},
                                        {"complete", complete_},
                                        {"directory", directory},
                                        {"note", note_},
                                        {"rows", std::move(rows)}})
        << '\n';
    return;
  }
  std::vector<Column> columns;
  const std::size_t first_axis = config_.walk_forward ? 4 : 1;
  const auto is_parameter = [&](std::size_t i) { return i >= first_axis && i < first_axis + config_.sweep.size(); };
  for (std::size_t i = 0; i < columns_.size(); ++i)
    columns.push_back({is_parameter(i) ? columns_[i] : trial_heading(columns_[i]), true});
  Table table(columns);
  for (std::size_t place = 0; place < rows_.size(); ++place) {
    const std::vector<std::string>& cells = rows_[ranking_.empty() ? place : ranking_[place]];
    std::vector<std::string> texts;
    for (std::size_t i = 0; i < cells.size(); ++i)
      texts.push_back(is_parameter(i) ? cells[i] : trial_cell(columns_[i], cells[i]));
    table.row(std::move(texts));
  }
  table.print(out, bold);
  if (!note_.empty()) out << note_ << '\n';
  out << (complete_ ? "" : "INCOMPLETE: stopped before the last run\n") << "Results are in " << directory << '\n';
}

}  // namespace tally::backtest

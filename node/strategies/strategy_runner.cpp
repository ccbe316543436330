// The division of an account's strategies among workers, and the routing of requests to them.
#include "node/strategies/strategy_runner.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "node/strategies/strategy_worker.hpp"

namespace tally {

StrategyRunner::StrategyRunner(const std::vector<StrategySetting>& settings, Ports ports) : ports_(std::move(ports)) {
  std::map<std::string, std::vector<StrategySetting>> groups;
  for (const StrategySetting& setting : settings) {
    const strategy::ProgramPtr program = StrategyWatch(setting.file, setting.parameters).program();
    const std::string name(program->definition.strategy.text());
    if (const auto other = std::ranges::find(names_, program->definition.strategy); other != names_.end())
      throw std::invalid_argument(setting.file + ": strategy '" + name + "' is already loaded from " +
                                  settings[static_cast<std::size_t>(other - names_.begin())].file +
                                  ". To run it on several products, bind its role to a list, as in bind: {main: [SPY, QQQ]}");
    names_.push_back(program->definition.strategy);
    groups[!ports_.live ? "" : program->damper ? "model " + program->damper->model : "strategy " + name].push_back(setting);
  }
  if (groups.empty()) groups[""];
  for (const auto& [key, group] : groups) workers_.push_back(std::make_unique<StrategyWorker>(group, ports_, gathering_, groups.size() == 1));
  for (const auto& worker : workers_) worker->start();
  ports_.bars->listen([this] {
    for (const auto& worker : workers_) worker->wake();
  });
  ports_.bars->more();
}

StrategyRunner::~StrategyRunner() {
  ports_.bars->listen(nullptr);
  for (const auto& worker : workers_) worker->request_stop();
  ports_.bars->stop();
}

void StrategyRunner::settle() {
  if (ports_.live) ports_.bars->more();  // so that their timeouts run side by side
  for (const auto& worker : workers_) worker->settle();
}

std::optional<Time> StrategyRunner::next_period_end() const {
  return ports_.live ? std::nullopt : workers_.front()->next_period_end();
}

void StrategyRunner::close_periods(Time end) {
  if (!ports_.live) workers_.front()->close_periods(end);
  settle();
}

Offset StrategyRunner::judged() const {
  Offset judged = ports_.bars->end().value_or(0);
  for (const auto& worker : workers_)
    if (!worker->is_overdue()) judged = std::min(judged, worker->report()->judged);
  return judged;
}

bool StrategyRunner::switch_strategy(SignalSourceId strategy, bool running, const IdempotencyKey& key, OperatorId by) {
  return std::ranges::any_of(workers_, [&](const auto& worker) { return worker->switch_strategy(strategy, running, key, by); });
}

// Any worker can serve a model that no strategy uses. One without a program is the least likely to be busy.
StrategyWorker& StrategyRunner::worker_of_model(const std::string& model) const {
  return **std::ranges::min_element(workers_, {}, [&](const auto& worker) {
    const auto report = worker->report();
    return std::tuple(!report->used_models.contains(model), worker->is_overdue(), report->runs_program);
  });
}

void StrategyRunner::change_model(ModelChange change, const ModelRequest& wish) {
  worker_of_model(wish.model).change_model(change, wish);
  ports_.bars->more();  // the other workers read it in the journal
}

boost::json::array StrategyRunner::models() const {
  std::map<std::string, boost::json::value> by_name;
  for (const auto& worker : workers_)
    for (const auto report = worker->report(); const boost::json::value& row : report->models) {
      const std::string model(row.at("model").as_string());
      if (!by_name.contains(model) || &worker_of_model(model) == worker.get()) by_name[model] = row;
    }
  boost::json::array rows;
  for (auto& [model, row] : by_name) rows.push_back(std::move(row));
  return rows;
}

// Waits briefly, so that the response usually shows the new version.
void StrategyRunner::reload() {
  const auto deadline = StrategyWorker::Clock::now() + std::chrono::seconds(4);
  std::vector<StrategyWorker*> awaited;
  for (const auto& worker : workers_) {
    if (ports_.live && !worker->is_overdue()) awaited.push_back(worker.get());
    worker->request_reload();
  }
  for (StrategyWorker* worker : awaited) worker->await_reload(deadline);
}

std::vector<StrategyStatus> StrategyRunner::status() const {
  std::vector<StrategyStatus> all;
  for (const auto& worker : workers_)
    for (const auto report = worker->report(); const StrategyStatus& status : report->strategies) {
      StrategyProgress& progress = all.emplace_back(status).progress;
      if (!worker->is_silent()) continue;
      progress.state = StrategyProgress::State::stalled;
      progress.text = "the evaluation has made no progress for 30 s. Check the node's log and its disk";
      progress.down_since = StrategyWorker::Clock::now() - WorkerOptions{}.silence_limit;
    }
  std::ranges::sort(all, {}, [this](const StrategyStatus& status) { return std::ranges::find(names_, status.strategy); });
  return all;
}

std::vector<StrategyProgress> StrategyRunner::progress() const {
  std::vector<StrategyProgress> all;
  for (StrategyStatus& one : status()) all.push_back(std::move(one.progress));
  return all;
}

std::vector<SignalSourceId> StrategyRunner::names() const { return names_; }

std::string StrategyRunner::trouble() const {
  for (const auto& worker : workers_)
    if (const auto report = worker->report(); !report->trouble.empty()) return report->trouble;
  return {};
}

}  // namespace tally

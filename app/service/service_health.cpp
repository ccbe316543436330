// The service's health reports, and the alerts that it raises for lasting problems.
#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <set>

#include "app/service/service.hpp"
#include "node/core/failure.hpp"
#include "node/core/remedies.hpp"
#include "node/core/worker.hpp"
#include "node/core/worker_supervision.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds service_alert_after{2};  // an unready leader transfers leadership before this
constexpr std::chrono::milliseconds service_alert_check_every{1'000};

}  // namespace

// The status of tallyd's own workers is added here, on the caller's thread, because a hung worker cannot report itself.
std::map<Symbol, ServiceReport> Service::current_reports() const {
  std::unique_lock lock(mutex_);
  auto reports = reports_;
  const std::string node = node_;
  lock.unlock();
  for (const WorkerHealth& worker : worker_statuses())
    reports[worker.account.empty() ? Symbol() : Symbol(worker.account)].workers.push_back(worker);
  for (auto& [account, report] : reports) {
    for (ProcessHealth& process : report.processes) process.node = node;
    for (WorkerHealth& worker : report.workers) {
      worker.node = node;
      if (auto problem = problem_of_worker(worker)) report.problems.push_back(*std::move(problem));
    }
    for (HealthProblem& problem : report.problems) {
      problem.subject = node;
      problem.remedy = with_own_directory(problem.code, problem.remedy, std::filesystem::absolute(data_.path).string());
      problem.text = "Node " + node + ": " + problem.text;
    }
  }
  return reports;
}

// The deduplication key omits a problem's text, because the cause that it quotes may differ between two failures.
void Service::raise_alerts(const Host& host, Worker& caller) {
  const std::unique_lock lock(alerts_mutex_, std::try_to_lock);
  if (!lock) return;
  const auto reports = current_reports();
  std::set<std::string> present;
  std::set<Symbol> unreachable;
  for (const Symbol account : host.all_accounts ? host.all_accounts() : host.accounts())
    for (const auto& [owner, report] : reports)
      for (const HealthProblem& problem : report.problems) {
        if (owner != account && !owner.empty()) continue;
        const std::string key = fmt::format("{} {} {} {}", account.text(), problem.code, problem.severity, problem.remedy);
        Problem& state = problems_[*present.insert(key).first];
        if (caller.stopping() || unreachable.contains(account)) continue;
        if (state.alerted || std::chrono::steady_clock::now() - state.since < service_alert_after) continue;
        const std::string text = problem.text + (problem.text.ends_with('.') ? " " : ". ") + problem.remedy;
        try {
          host.operations.at("service_alert")({{"op", "service_alert"},
                                               {"account", account.text()},
                                               {"wait_for_leader", false},
                                               {"rule", problem.code},
                                               {"critical", problem.is_critical()},
                                               {"node", host.name},
                                               {"text", text}});
          state.alerted = true;
          spdlog::warn("{}", text);
        } catch (const Failure& failure) {
          spdlog::debug("cannot record {} yet: {}", problem.code, failure.what());
          unreachable.insert(account);
        }
        caller.beat();
      }
  if (!present.empty()) caller.wake_after(service_alert_check_every);
  std::erase_if(problems_, [&](const auto& tracked) { return !present.contains(tracked.first); });
}

std::string Service::unready(Symbol account) const {
  const std::lock_guard lock(mutex_);
  const auto found = reports_.find(account);
  return found == reports_.end() ? "" : found->second.unready;
}

bool Service::lacks_only_programs(Symbol account) const {
  const std::lock_guard lock(mutex_);
  return reports_.contains(account) && reports_.at(account).lacks_only_programs;
}

Service::BrokerReach Service::broker_reach(Symbol account) const {
  const std::lock_guard lock(mutex_);
  const auto found = reports_.find(account);
  return found == reports_.end() ? BrokerReach::unknown : found->second.broker_reach;
}

void Service::report(NodeHealth& health) const {
  deliveries_.report_to(health);
  backups_.report_to(health);
  for (const auto& [account, own] : current_reports()) {
    health.workers.insert(health.workers.end(), own.workers.begin(), own.workers.end());
    health.processes.insert(health.processes.end(), own.processes.begin(), own.processes.end());
    health.problems.insert(health.problems.end(), own.problems.begin(), own.problems.end());
  }
}

}  // namespace tally

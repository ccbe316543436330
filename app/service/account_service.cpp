// Runs one account's child processes (broker, feed recorders and notifier) on this node. Reports their health, and whether the
// node is ready to trade the account.
#include "app/service/account_service.hpp"

#include <spdlog/spdlog.h>

#include "messages/codes.hpp"
#include "node/core/piped_process.hpp"
#include "node/strategies/strategy_file.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {
namespace {

std::map<std::string, ProcessPlan> feed_and_notifier_plans(const DataDirectory& data, const Profile& profile) {
  const std::filesystem::path home = std::filesystem::absolute(data.path);
  const auto content = [&](const std::string& file) { return read_if_there(home / file).value_or(""); };
  std::map<std::string, ProcessPlan> plans;
  for (const FeedSetting& feed : profile.feeds)
    if (const auto file = profile.service.feed_files.find(feed.feed); file != profile.service.feed_files.end())
      plans["feed." + feed.feed] = {
          {"feed", "run", "--config", file->second, "--tape", feed.tape, "--every", "10m"}, content(file->second), home};
  if (const std::string& file = profile.service.notifier_file; !file.empty())
    plans["notifier"] = {{"notify", "run", "--config", file, "--only-on-leader", "--supervised", "--data", ".", "--account",
                          std::string(profile.account.account.text())},
                         content(file),
                         home,
                         true};
  return plans;
}

}  // namespace

void ServiceReport::add(std::string_view account, const std::string& name, const SupervisedProcess::Status& process) {
  const bool is_down = process.pid == 0 && process.failures > 0;
  const char* state = process.pid != 0 ? (process.is_silent ? "silent" : "running") : is_down ? "restarting" : "waiting";
  processes.push_back(
      {"", std::string(account), name, state, is_down ? process.last_failure : "", process.pid, process.restarts});
  for (WorkerHealth worker : process.workers) {
    worker.process = name;
    worker.account = account;
    workers.push_back(std::move(worker));
  }
  if (process.is_silent)
    problems.push_back(
        problem_of(Code::PROCESS_DOWN, "The " + name + " process has stopped responding.", "",
                   "tallyd restarts the " + name + " process. If this recurs, check that machine's memory and load."));
  if (!process.is_failing()) return;
  const std::string log =
      account.empty() ? "the output of tallyd" : fmt::format("log/{}.{}.log in that node's data directory", account, name);
  problems.push_back(problem_of(Code::PROCESS_DOWN, "The " + name + " process has failed repeatedly: " + process.last_failure, "",
                                "Read " + log + ", and fix the cause. tallyd restarts the process at least every 30 s."));
}

void AccountService::configure(const Profile& profile) {
  broker_.configure(profile);
  runs_broker_ = profile.service.runs_broker();
  interpreter_error_ = missing_interpreter(profile);
  const auto plans = feed_and_notifier_plans(data_, profile);
  std::erase_if(feeds_and_notifier_, [&](const auto& process) { return !plans.contains(process.first); });
  for (const auto& [name, plan] : plans)
    feeds_and_notifier_
        .try_emplace(name, fmt::format("the {} process of {}", name, account_.text()),
                     data_.log().replace_filename(fmt::format("{}.{}.log", account_.text(), name)))
        .first->second.plan(plan);
}

std::string AccountService::missing_interpreter(const Profile& profile) {
  const auto cached = std::exchange(interpreters_, {});
  std::string missing;
  for (const StrategySetting& strategy : profile.strategies) {
    const std::string text = strategy_file_text(strategy.file).value_or("");
    try {
      if (cached.contains(text)) {
        interpreters_[text] = cached.at(text);
      } else {
        const auto program = load_strategy(text, strategy.file, strategy.parameters)->extensions.program;
        interpreters_[text] = program ? program->run.at(0) : "";
      }
    } catch (const StrategyFileError&) {
      continue;  // the leader reports an invalid strategy
    }
    const std::string& name = interpreters_[text];
    // StandbyCheck resolves relative paths.
    const bool is_relative = name.find('/') != std::string::npos && !name.starts_with('/');
    if (!name.empty() && !is_relative && find_executable(name).empty())
      missing = fmt::format("the strategy {} needs the program '{}', which is not installed",
                            std::filesystem::path(strategy.file).filename().string(), name);
  }
  return missing;
}

ServiceReport AccountService::update(const Journal& journal, const std::function<bool()>& leads) {
  const BrokerSupervisor::Condition broker = broker_.update(journal, leads);
  const auto standby_result = standby_.verdict();
  ServiceReport report{.unready = broker.unready.empty() ? interpreter_error_ : broker.unready};
  if (report.unready.empty()) report.unready = standby_result->keys.empty() ? standby_result->programs : standby_result->keys;
  report.lacks_only_programs =
      !report.unready.empty() && broker.unready.empty() && standby_result->keys.empty() && !broker.is_pinned_elsewhere;
  if (standby_result->reaches_broker_while_leader_cannot) report.broker_reach = ServiceHooks::BrokerReach::proven;
  if (broker.may_affect_all_nodes) report.broker_reach = ServiceHooks::BrokerReach::lost;
  if (runs_broker_) report_broker(broker, report);
  for (const auto& [name, process] : feeds_and_notifier_) report.add(account_.text(), name, process.status());
  if (!report.unready.empty())
    report.problems.push_back(problem_of(Code::NODE_NOT_READY, critical_if(broker.leads),
                                         fmt::format("It is not ready to trade {}: {}", account_.text(), report.unready), "",
                                         broker.is_broker_unreachable || report.unready == standby_result->keys
                                             ? "Run `tally broker check` on that machine, and check its network and keys."
                                             : "Supply what is missing on that machine. tallyd needs no restart."));
  if (!broker.outdated_adapter.empty())
    report.problems.push_back(problem_of(
        Code::ADAPTER_OUTDATED,
        "The " + broker.outdated_adapter + " adapter is from another release, so it may lack safeguards for orders in doubt.", "",
        "Run `tally broker install " + broker.outdated_adapter +
            "` on that machine, as the user of tallyd. The broker process then restarts."));
  if (broker.is_pinned_elsewhere) report.unready = broker.pinning_description;
  return report;
}

void AccountService::report_broker(const BrokerSupervisor::Condition& broker, ServiceReport& report) const {
  report.add(account_.text(), "broker", broker.process);
  ProcessHealth& row = report.processes.back();
  if (!broker.leads && row.pid == 0) row.state = "standby";
  for (const std::string* detail : {&broker.start_blocker, &broker.unready, &broker.pinning_description})
    if (row.detail.empty()) row.detail = *detail;
  if (broker.leads && broker.shares_keys && broker.start_blocker.empty())
    report.problems.push_back(problem_of(
        Code::KEYS_NOT_REPLACED,
        fmt::format("{} was restored, but has the same broker keys as before. If the old machine starts again, both will trade.",
                    account_.text()),
        "",
        phrase("Revoke the keys at the broker, and put new ones in the key file. If the old machine can never start again, {}.",
               suggest(ActionKind::CONFIRM_GONE, "machine wiped"))));
  if (!broker.leads || broker.start_blocker.empty()) return;
  const std::string text = fmt::format("No broker process runs for {}: {}.", account_.text(), broker.start_blocker);
  report.problems.push_back(problem_of(
      Code::CONFIRMATION_NEEDED, text, "",
      broker.is_pinned_elsewhere
          ? phrase("Start that node. If it is lost, {}, and set the sequence numbers as in `tally broker repair --help`.",
                   suggest(ActionKind::CONFIRM_TAKEOVER, "node lost"))
          : phrase("Stop the original on every machine{}, then {}.", broker.shares_keys ? ", replace its keys at the broker" : "",
                   suggest(ActionKind::CONFIRM_TAKEOVER, "original stopped"))));
}

}  // namespace tally

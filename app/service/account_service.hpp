// One account's child processes on one node, and whether that node is ready to lead it. Feed recorders and the notifier also run
// on a follower, so that it has the recent bars when it takes over.
#pragma once

#include <map>

#include "app/service/broker_supervisor.hpp"
#include "app/service/standby_check.hpp"
#include "node/core/health.hpp"

namespace tally {

// The health of the child processes. Service fills in the node's name later.
struct ServiceReport {
  std::vector<ProcessHealth> processes{};
  std::vector<HealthProblem> problems{};
  std::string unready{};                     // why this node cannot trade the account; empty if it can
  ServiceHooks::BrokerReach broker_reach{};  // whether this node can reach the broker
  bool lacks_only_programs = false;          // the node is unready only because a strategy's program cannot run
  std::vector<WorkerHealth> workers{};       // the worker threads of the child processes

  void add(std::string_view account, const std::string& name, const SupervisedProcess::Status& process);
};

class AccountService {
 public:
  AccountService(const DataDirectory& data, Symbol account) : data_(data), account_(account), broker_(data, account) {}

  BrokerSupervisor& broker() { return broker_; }
  StandbyCheck& standby() { return standby_; }

  // Only one thread may call these two.
  void configure(const Profile& profile);
  ServiceReport update(const Journal& journal, const std::function<bool()>& leads);

 private:
  std::string missing_interpreter(const Profile& profile);
  void report_broker(const BrokerSupervisor::Condition& broker, ServiceReport& report) const;

  const DataDirectory data_;
  const Symbol account_;
  BrokerSupervisor broker_;
  StandbyCheck standby_{data_, account_};
  bool runs_broker_ = false;
  std::map<std::string, SupervisedProcess> feeds_and_notifier_;
  std::map<std::string, std::string> interpreters_;  // by the text of a strategy file; empty if it runs no program
  std::string interpreter_error_;
};

}  // namespace tally

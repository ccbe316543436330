// A worker that verifies that a standby node could trade an account. It starts each strategy program and tests the broker keys.
//
// A test is repeated when its inputs change, and every ten minutes. A failed test is repeated sooner. A leader already uses its
// programs and keys for trading, so it only repeats failed program tests. Thread-safe.
//
// A failed program is tested every 35 s. The keys fail if the broker refuses them or is silent twice in a row. They are then
// tested each minute, and every 15 s while the leader is disconnected.
#pragma once

#include <list>

#include "app/service/key_check.hpp"
#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/worker.hpp"
#include "node/strategies/strategy_watch.hpp"

namespace tally {

class StandbyCheck {
 public:
  struct Verdict {
    std::string programs{};                           // why a strategy program does not start; empty if all do
    std::string keys{};                               // why the key test fails; empty if it does not
    bool reaches_broker_while_leader_cannot = false;  // this node reached the broker while the leader could not
  };

  StandbyCheck(DataDirectory data, Symbol account) : data_(std::move(data)), account_(account) {}

  // Only the first call counts. Both functions must stay valid until stop().
  void start(std::function<bool()> leads, ControlServer::Operation broker_status);
  void stop();
  // Ends a running test of the keys, because this node's broker process is about to use them.
  void cancel_key_test();
  std::shared_ptr<const Verdict> verdict() const { return verdict_.get(); }

 private:
  using Clock = std::chrono::steady_clock;

  struct Test {
    std::optional<Clock::time_point> ran_at{};
    int failures = 0;  // in a row
    std::string failure{};

    bool is_due(Clock::duration interval_max) const;
    void record(std::string reason);
  };
  struct Program {
    StrategySetting setting;
    std::optional<StrategyWatch> watch{};
    Test test{};
  };
  struct Leader {
    bool connected = false;
    KeyMarks keys{};
  };

  bool reload_profile();
  void test_programs(bool leads);
  void test_keys(const std::function<bool()>& leads, const ControlServer::Operation& broker_status);
  std::optional<Leader> query_leader(const ControlServer::Operation& broker_status) const;
  void publish();

  const DataDirectory data_;
  const Symbol account_;
  std::string profile_text_;
  Profile profile_;
  std::list<Program> programs_;
  std::pair<std::string, KeyMarks> key_inputs_;  // this node's broker setup and the leader's key fingerprints
  Test key_test_state_;
  bool leader_was_connected_ = false;
  bool reached_broker_ = false;
  bool reaches_broker_while_leader_cannot_ = false;
  Published<std::stop_source> key_test_stop_;
  Published<Verdict> verdict_;
  Worker worker_;
};

}  // namespace tally

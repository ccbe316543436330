// The node's view of its notifiers, which report to it every second. It is kept in memory, so it works with a full disk.
// Any thread may call it.
#pragma once

#include <chrono>
#include <condition_variable>
#include <map>
#include <mutex>

#include "messages/symbol.hpp"
#include "node/core/health.hpp"

namespace tally {

class Journal;

struct ShutdownNotice {
  std::string text{};       // empty if the account has no position and no open order
  bool is_routine = false;  // no order is open, and each position is simply held or has a stop at the broker
};

class DeliveryWatch {
 public:
  explicit DeliveryWatch(std::chrono::milliseconds silence_limit = std::chrono::seconds(30)) : silence_limit_(silence_limit) {}

  // Sets whether tallyd runs a notifier for the account. If it does, missing reports are a health problem.
  void expect(Symbol account, bool is_configured);
  // Handles the control operation `notifier_report`. The response contains the shutdown warning, if there is one.
  boost::json::object take_report(const boost::json::object& request);

  std::vector<HealthProblem> problems(Symbol account) const;
  // Adds the delivery states to `health`. Also adds an operator task to each real-money account that notifies no operator.
  void report_to(NodeHealth& health) const;

  // Makes each notifier warn the operators about open positions, and waits up to 10 s for that. `node` is empty outside a
  // cluster.
  void announce_shutdown(const Journal& journal, const std::string& node);

 private:
  using Clock = std::chrono::steady_clock;
  struct Key {
    std::string account;
    std::string cursor;  // the name of the notifier's journal cursor

    bool is_run_by_tallyd() const { return cursor.empty(); }
    auto operator<=>(const Key&) const = default;
  };
  struct Report {
    Clock::time_point at = Clock::now();
    std::map<std::string, std::string> failures{};  // by destination
    bool notifies_operator = true;
    bool has_announced = false;                            // the notifier has finished sending the shutdown warning
    std::map<std::string, std::vector<SentAlert>> sent{};  // by destination, for the standbys
  };

  bool is_silent(const Report& report) const { return Clock::now() - report.at >= silence_limit_; }
  std::vector<DeliveryHealth> deliveries(const std::string& node) const;

  const std::chrono::milliseconds silence_limit_;
  mutable std::mutex mutex_;
  std::condition_variable reported_;
  std::map<Key, Report> reports_;
  std::map<std::string, ShutdownNotice> notices_;  // by account
};

// The health problem for low disk space. It is critical if this node `leads` an account.
HealthProblem disk_low_problem(bool leads);

}  // namespace tally

// The account of a tallyd without a cluster. A configuration change can replace the account while the process, its journal and
// its control socket stay. Requests wait during that time.
#pragma once

#include "node/account/bundle/account_configuration.hpp"
#include "node/storage/journal_scrubber.hpp"
#include "node/views/topics/cursor_keeper.hpp"
#include "node/views/topics/topic_server.hpp"

namespace tally {

class ServiceHooks;

class StandaloneNode {
 public:
  // Starts the account. `service` must outlive this object. `stop` requests the shutdown of the process. Throws Failure.
  StandaloneNode(AccountConfiguration::Ports ports, ServiceHooks& service, std::function<void()> stop);
  ~StandaloneNode();

  ControlServer::Operations operations();

  // Only the thread that constructed it may use these two.
  const AccountNode& account() const;
  AccountConfiguration& configuration() { return configuration_; }

 private:
  struct RunningAccount;

  AccountConfiguration::Ports with_own_ports(AccountConfiguration::Ports ports);
  AccountNode& build(Profile profile);
  void tear_down();
  void serve_metrics(RunningAccount& running) const;
  void with_account(const std::function<void(RunningAccount&)>& use);
  boost::json::object run(const std::string& operation, const boost::json::object& request);

  const DataDirectory data_;
  const std::shared_ptr<Journal> journal_;
  ServiceHooks& service_;
  const std::function<void()> stop_;
  CursorKeeper cursors_;
  std::optional<TopicServer> topics_;
  bool publishes_indicators_ = false;

  std::mutex mutex_;  // guards the next four members
  std::condition_variable changed_;
  bool accepts_requests_ = false;
  bool has_ended_ = false;
  std::size_t active_requests_ = 0;

  std::optional<JournalScrubber> scrubber_;
  AccountConfiguration configuration_;
  std::unique_ptr<RunningAccount> running_;
};

}  // namespace tally

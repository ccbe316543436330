// The supervisor of tallyd's child processes: the console, and the processes that its accounts' profiles name. It has five
// workers:
// - `processes` starts and stops processes to match the current configuration. It never blocks on another process.
// - `alerts` raises one alert for each lasting problem of the node.
// - `broker-watch` checks the broker connections.
// - `bar-archive` archives the brokers' bars.
// - `backups` starts the automatic backups.
#pragma once

#include "app/notify/delivery_watch.hpp"
#include "app/service/account_service.hpp"
#include "app/service/automatic_backups.hpp"
#include "app/service/bar_archiver.hpp"
#include "node/core/worker.hpp"

namespace tally {

class Service final : public ServiceHooks {
 public:
  struct Host {
    std::string name{};
    std::shared_ptr<const Journal> journal{};
    std::function<std::vector<Symbol>()> accounts{};  // the accounts for which this node may become the leader
    std::function<bool(Symbol)> leads{};
    ControlServer::Operations operations{};
    std::optional<ConsoleHabits> console{};  // a cluster node's command-line settings; if unset, the profile applies
    // These two are set only in a cluster.
    std::function<std::vector<HealthProblem>()> problems{};
    std::function<std::vector<Symbol>()> all_accounts{};  // includes accounts for which this node is only a witness
  };

  explicit Service(DataDirectory data) : data_(std::move(data)) {}

  // Supervises until the returned handle is destroyed, which must happen before the node shuts down. That also stops the console.
  // The other processes stop with this object, so that the node can finish the requests that are in flight.
  [[nodiscard]] std::shared_ptr<void> supervise(Host host);

  DeliveryWatch& deliveries() { return deliveries_; }
  AutomaticBackups& backups() { return backups_; }

  void check_change(const Profile& before, const Profile& after, const Journal& journal, bool contacts_broker) const override;
  void validate(const Profile& profile) const override;
  std::string complete_products(const std::string& profile, const std::string& broker_file) const override;
  void prepare(Profile& profile, const std::shared_ptr<const Journal>& journal, NodeKind kind) override;
  std::shared_ptr<void> attach(AccountNode& node, ControlServer::Operations& operations) override;
  std::string unready(Symbol account) const override;
  bool lacks_only_programs(Symbol account) const override;
  BrokerReach broker_reach(Symbol account) const override;
  void report(NodeHealth& health) const override;

 private:
  class Workers;
  struct Problem {
    std::chrono::steady_clock::time_point since = std::chrono::steady_clock::now();
    bool alerted = false;
  };
  struct ParsedProfile {
    std::string text;
    Profile profile;
  };

  AccountService& service_of(Symbol account);
  const Profile& current_profile(Symbol account);
  void configure(const Host& host);
  void plan_console(ConsoleHabits settings, bool wanted);
  void update(const Host& host);
  std::map<Symbol, ServiceReport> current_reports() const;
  void stop_standby_checks();
  void watch_brokers(const Host& host, Worker& caller);
  void raise_alerts(const Host& host, Worker& caller);
  void archive_bars(const Host& host, Symbol account);

  const DataDirectory data_;
  mutable std::mutex mutex_;  // guards the next three members
  std::string node_;
  std::map<Symbol, AccountService> accounts_;
  std::map<Symbol, ServiceReport> reports_;  // by account; the empty key holds the console and node-wide problems
  std::map<Symbol, ParsedProfile> profiles_;
  std::map<Symbol, BarArchiver> archivers_;
  DeliveryWatch deliveries_;
  AutomaticBackups backups_{data_};
  std::mutex alerts_mutex_;  // guards problems_
  std::map<std::string, Problem> problems_;
  std::optional<PortReservation> console_port_;
  SupervisedProcess console_{"the console", {}};
};

}  // namespace tally

// The child processes of one tallyd: the console, and those that its accounts' profiles name. Four workers serve them.
// `processes` compares them with the configuration in force, and waits for no other process. `alerts` raises one alert for each
// lasting problem of the node, `broker-watch` checks the broker connections, and `bar-archive` copies their bars.
#pragma once

#include "app/notify/delivery_watch.hpp"
#include "app/service/account_service.hpp"
#include "app/service/bar_archiver.hpp"
#include "node/core/worker.hpp"

namespace tally {

class Service final : public ServiceHooks {
 public:
  struct Host {
    std::string name{};
    std::shared_ptr<const Journal> journal{};
    std::function<std::vector<Symbol>()> accounts{};  // that this node may lead
    std::function<bool(Symbol)> leads{};
    ControlServer::Operations operations{};
    std::optional<ConsoleHabits> console{};  // from a cluster node's command line; none: from the profile
    // These two are set only in a cluster.
    std::function<std::vector<HealthProblem>()> problems{};
    std::function<std::vector<Symbol>()> all_accounts{};  // also those of which it is a witness
  };

  explicit Service(DataDirectory data) : data_(std::move(data)) {}

  // Supervises until the result is destroyed, which must happen before the node's end. The console ends then. The others end with
  // this object, so that the node can finish the requests that are in flight.
  [[nodiscard]] std::shared_ptr<void> supervise(Host host);

  DeliveryWatch& deliveries() { return deliveries_; }

  void check_change(const Profile& before, const Profile& after, const Journal& journal, bool contacts_broker) const override;
  void validate(const Profile& profile) const override;
  std::string complete_products(const std::string& profile, const std::string& broker_file) const override;
  void prepare(Profile& profile, const std::shared_ptr<const Journal>& journal, const Format& format) override;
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
  mutable std::mutex mutex_;  // of the next three
  std::string node_;
  std::map<Symbol, AccountService> accounts_;
  std::map<Symbol, ServiceReport> reports_;  // the console's has an empty name
  std::map<Symbol, ParsedProfile> profiles_;
  std::map<Symbol, BarArchiver> archivers_;
  DeliveryWatch deliveries_;
  std::mutex alerts_mutex_;  // of problems_
  std::map<std::string, Problem> problems_;
  std::optional<PortReservation> console_port_;
  SupervisedProcess console_{"the console", {}};
};

}  // namespace tally

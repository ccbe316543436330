// tallyd's supervisor of child processes (console, brokers, feed recorders and notifiers). Its background workers keep the
// processes in line with the configuration, raise alerts and archive bars.
#include "app/service/service.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "app/broker/change_checks.hpp"
#include "app/notify/settings.hpp"
#include "app/service/service_operations.hpp"
#include "files/yaml_document.hpp"
#include "app/gateway/console/console.hpp"
#include "node/account/account_node.hpp"
#include "node/config/feed_config.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/clock_problems.hpp"
#include "node/core/failure.hpp"
#include "node/core/remedies.hpp"
#include "node/core/worker_supervision.hpp"
#include "node/broker/external/broker_products.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds service_update_every{100}, service_configure_every{1'000}, service_quiet_every{10'000};

// One account's failure must not affect the others, so it is thrown at the end.
void for_each_account(const Service::Host& host, const std::function<void(Symbol)>& visit) {
  std::exception_ptr failure;
  for (const Symbol account : host.accounts()) {
    try {
      visit(account);
    } catch (const std::exception&) {
      failure = std::current_exception();
    }
  }
  if (failure) std::rethrow_exception(failure);
}

}  // namespace

// The service's background workers. They run more often on a cluster node, because failover depends on them.
class Service::Workers {
 public:
  Workers(Service& service, Host host) : service_(service), host_(std::move(host)) {
    const bool in_cluster = host_.all_accounts != nullptr;
    processes_.start({.name = "processes",
                      .step = [this] { update_processes(); },
                      .interval = in_cluster ? service_update_every : service_configure_every,
                      .consequence = "the child processes do not follow changes of the configuration or the leader"});
    alerts_.start({.name = "alerts",
                   .step = [this] { service_.raise_alerts(host_, alerts_); },
                   .interval = (in_cluster ? 1 : 2) * service_configure_every,
                   .consequence = "the node's alerts may be late"});
    brokers_.start({.name = "broker-watch",
                    .step = [this] { service_.watch_brokers(host_, brokers_); },
                    .interval = (in_cluster ? 1 : 2) * service_configure_every,
                    .consequence = "a broker outage causes no restart or leadership transfer"});
    archive_.start({.name = "bar-archive",
                    .step = [this] { archive(); },
                    .interval = in_cluster ? service_configure_every : service_quiet_every,
                    .silence_limit = std::chrono::minutes(10),  // a new standby copies a long archive
                    .consequence = "reports and charts lack the newest bars"});
    backups_.start({.name = backup_worker,
                    .step = [this] { back_up(); },
                    .interval = service_quiet_every,
                    .consequence = "no automatic backup is made"});
  }
  ~Workers() {
    const auto all = {&backups_, &archive_, &brokers_, &alerts_, &processes_};
    for (Worker* worker : all) worker->request_stop();
    for (Worker* worker : all) worker->stop();
    service_.stop_standby_checks();
    service_.console_.plan(std::nullopt);
    service_.console_.wait_for_old_process_exit();
  }
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

 private:
  using Clock = std::chrono::steady_clock;

  // A failure is rethrown from a separate task. Throwing it here would trigger the worker's back-off, and so delay the failover
  // of all other accounts.
  void update_processes() {
    const bool configures = Clock::now() - configured_at_ > service_configure_every - 2 * service_update_every;
    std::exception_ptr failure;
    for (const auto part : {&Service::configure, &Service::update}) {
      try {
        if (configures || part == &Service::update) (service_.*part)(host_);
      } catch (const std::exception&) {
        failure = std::current_exception();
      }
    }
    if (!configures) return;
    configured_at_ = Clock::now();
    processes_.post([failure] {
      if (failure) std::rethrow_exception(failure);
    });
  }

  // Every bar wakes the archive worker, but it copies at most once a second.
  void archive() {
    if (Clock::now() < next_archive_) return archive_.wake_after(next_archive_ - Clock::now());
    for_each_account(host_, [this](Symbol account) { service_.archive_bars(host_, account); });
    next_archive_ = Clock::now() + service_configure_every - service_update_every;
  }

  void back_up() {
    if (service_.backups_.step(*host_.journal, host_.accounts())) backups_.wake_after(service_update_every);
  }

  Service& service_;
  const Host host_;
  Clock::time_point configured_at_, next_archive_;
  Worker processes_, alerts_, brokers_, archive_, backups_;
};

std::shared_ptr<void> Service::supervise(Host host) {
  {
    const std::lock_guard lock(mutex_);
    node_ = host.name;
  }
  if (host.console) plan_console(*host.console, false);
  return std::make_shared<Workers>(*this, std::move(host));
}

void Service::stop_standby_checks() {
  std::vector<AccountService*> services;
  std::unique_lock lock(mutex_);
  for (auto& [account, service] : accounts_) services.push_back(&service);
  lock.unlock();
  for (AccountService* service : services) service->standby().stop();
}

// Also raises the alerts if the `alerts` worker has failed, because that worker cannot report its own failure.
void Service::watch_brokers(const Host& host, Worker& caller) {
  for_each_account(host, [this](Symbol account) { service_of(account).broker().restart_if_hung(); });
  for (const WorkerHealth& worker : worker_statuses())
    if (worker.name == "alerts" && worker.state != "running") raise_alerts(host, caller);
  for_each_account(host, [&](Symbol account) { service_of(account).broker().check_connection(); });
}

void Service::check_change(const Profile& before, const Profile& after, const Journal& journal, bool contacts_broker) const {
  check_broker_change(data_, before, after, journal, contacts_broker);
}

AccountService& Service::service_of(Symbol account) {
  const std::lock_guard lock(mutex_);
  return accounts_.try_emplace(account, data_, account).first->second;
}

void Service::validate(const Profile& profile) const {
  validate_service_broker(data_, profile);
  for (const auto& [feed, file] : profile.service.feed_files) read_feed_config(data_.path / file);
  if (!profile.service.notifier_file.empty()) read_notify_settings(data_.path / profile.service.notifier_file, true);
}

std::string Service::complete_products(const std::string& profile, const std::string& broker_file) const {
  return with_broker_products(profile, broker_file, std::filesystem::absolute(data_.path));
}

void Service::prepare(Profile& profile, const std::shared_ptr<const Journal>& journal, NodeKind kind) {
  BrokerSupervisor& broker = service_of(profile.account.account.symbol()).broker();
  service_of(profile.account.account.symbol()).standby().cancel_key_test();
  broker.configure(profile);
  broker.lead(*journal, kind);
  locate_service(profile, data_);
}

std::shared_ptr<void> Service::attach(AccountNode& node, ControlServer::Operations& operations) {
  BrokerSupervisor& broker = service_of(node.account()).broker();
  add_service_operations(operations, node, broker);
  operations["archived_bars"] = std::bind_front(archived_bars, ServiceDirectory(data_, node.account()));
  operations["health"] = [this, of_account = operations.at("health")](const boost::json::object& request) {
    NodeHealth health = health_in(of_account(request));
    report(health);
    return health_json(health);
  };
  broker.attach(&node);
  wake_workers("processes");
  return {nullptr, [&broker](void*) { broker.attach(nullptr); }};
}

// The parsed profile is cached. It is needed every second, and parsing thousands of products takes about that long.
const Profile& Service::current_profile(Symbol account) {
  const std::filesystem::path file = unpacked_file(ConfigDirectory(data_, account).current(), bundled_profile);
  if (std::error_code missing; !std::filesystem::exists(file, missing))
    return profiles_.insert_or_assign(account, ParsedProfile{"", profile_in_force(data_, account)}).first->second.profile;
  std::string text = yaml_text_of(file);
  auto cached = profiles_.find(account);
  if (cached == profiles_.end() || cached->second.text != text)
    cached = profiles_.insert_or_assign(account, ParsedProfile{std::move(text), profile_in_force(data_, account)}).first;
  return cached->second.profile;
}

void Service::configure(const Host& host) {
  ConsoleHabits console = host.console.value_or(ConsoleHabits{});
  bool has_console = false;
  for_each_account(host, [&](Symbol account) {
    const Profile& profile = current_profile(account);
    if (console.listen.empty() && console.public_origin.empty() && (!host.console || profile.service.console))
      console = profile.console;
    if (!profile.console.certificate.empty()) {  // also if the address is from the command line
      console.certificate = profile.console.certificate;
      console.certificate_key = profile.console.certificate_key;
      console.names = profile.console.names;
    }
    has_console = has_console || profile.service.console;
    deliveries_.expect(account, !profile.service.notifier_file.empty());
    service_of(account).configure(profile);
    if (host.all_accounts)
      service_of(account).standby().start([&host, account] { return host.leads(account); }, host.operations.at("broker_status"));
  });
  plan_console(console, has_console);
}

void Service::plan_console(ConsoleHabits settings, bool wanted) {
  if (settings.listen.empty()) {
    if (!wanted) return console_.plan(std::nullopt);
    if (!console_port_) console_port_.emplace(ConsoleSettings{}.listen);
    settings.listen = console_port_->address();
  }
  std::vector<std::string> arguments{"console", "--data", data_.path.string(), "--listen", settings.listen};
  for (const std::string& name : settings.names) arguments.insert(arguments.end(), {"--name", name});
  if (!settings.public_origin.empty()) arguments.insert(arguments.end(), {"--public-origin", settings.public_origin});
  std::string renewed_at;
  for (const auto& [option, file] :
       {std::pair{"--certificate", settings.certificate}, {"--certificate-key", settings.certificate_key}}) {
    if (file.empty()) continue;
    arguments.insert(arguments.end(), {option, (data_.path / file).string()});
    std::error_code missing;  // the console reports it
    renewed_at += std::to_string(std::filesystem::last_write_time(data_.path / file, missing).time_since_epoch().count());
  }
  console_.plan(ProcessPlan{arguments, renewed_at});
}

void Service::update(const Host& host) {
  const auto publish = [&](Symbol account, ServiceReport report) {
    const std::lock_guard lock(mutex_);
    reports_[account] = std::move(report);
  };
  ServiceReport machine;
  if (host.problems) machine.problems = host.problems();
  std::ranges::copy(clock_problems(), std::back_inserter(machine.problems));
  std::ranges::copy(backups_.problems(), std::back_inserter(machine.problems));
  if (!host.journal->accepts_commands())
    machine.problems.push_back(disk_low_problem(std::ranges::any_of(host.accounts(), host.leads)));
  if (const auto process = console_.status(); process.planned) machine.add("", "console", process);
  publish({}, std::move(machine));
  for_each_account(host, [&](Symbol account) {
    ServiceReport report = service_of(account).update(*host.journal, [&] { return host.leads(account); });
    std::ranges::copy(deliveries_.problems(account), std::back_inserter(report.problems));
    publish(account, std::move(report));
  });
}

void Service::archive_bars(const Host& host, Symbol account) {
  std::unique_lock lock(mutex_);
  const std::vector<ProcessHealth> processes = reports_[account].processes;
  lock.unlock();
  const auto broker = std::ranges::find(processes, "broker", &ProcessHealth::name);
  if (broker == processes.end() || !host.journal->accepts_commands()) return;
  BarArchiver& archiver = archivers_.try_emplace(account, data_, account).first->second;
  try {
    if (broker->pid != 0) {
      if (archiver.copy_from_broker(static_cast<int>(broker->pid), *host.journal))
        service_of(account).broker().rotate_broker_journal();
    } else if (!host.leads(account)) {
      archiver.copy_from_leader(host.operations.at("archived_bars"), *host.journal);
    }
  } catch (const TapeUnavailable& error) {
    spdlog::debug("cannot archive the broker's bars yet: {}", error.what());
  } catch (const Failure& error) {
    spdlog::debug("cannot archive the leader's bars yet: {}", error.what());
  }
}

}  // namespace tally

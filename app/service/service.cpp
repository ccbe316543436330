#include "app/service/service.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "app/notify/settings.hpp"
#include "app/service/service_operations.hpp"
#include "files/yaml_document.hpp"
#include "gateway/console/console.hpp"
#include "node/account/account_node.hpp"
#include "node/config/feed_config.hpp"
#include "node/config/profile_in_force.hpp"
#include "node/core/failure.hpp"
#include "node/external/broker_products.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds service_update_every{100}, service_configure_every{1'000};
constexpr std::chrono::seconds service_alert_after{2};  // a leader that is not ready hands over sooner

std::jthread repeat_every(std::chrono::milliseconds interval, std::function<void()> step) {
  return std::jthread([interval, step = std::move(step)](const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any stopped;
    std::string logged;
    for (std::unique_lock lock(mutex); !stop.stop_requested(); stopped.wait_for(lock, stop, interval, [] { return false; })) {
      try {
        step();
      } catch (const std::exception& error) {
        if (std::exchange(logged, error.what()) != error.what())
          spdlog::error("cannot supervise the child processes: {}", logged);
      }
    }
  });
}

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

bool leader_reaches_broker(const Service::Host& host, Symbol account) {
  const boost::json::object request{{"op", "broker_status"}, {"account", account.text()}, {"wait_for_leader", false}};
  return host.operations.at("broker_status")(request).at("status").at("connected").as_bool();
}

}  // namespace

std::shared_ptr<void> Service::supervise(Host host) {
  struct Threads {
    Host host;
    std::jthread processes{}, alerts{};
  };
  const auto threads = std::make_shared<Threads>(Threads{std::move(host)});
  const Host& kept = threads->host;
  if (kept.console) plan_console(*kept.console, false);
  threads->processes = repeat_every(service_update_every, [this, &kept, round = std::int64_t{0}]() mutable {
    if (round++ % (service_configure_every / service_update_every) == 0) configure(kept);
    update(kept);
  });
  threads->alerts = repeat_every(service_configure_every, [this, &kept] {
    raise_alerts(kept);
    for_each_account(kept, [this](Symbol account) { service_of(account).broker().restart_if_hung(); });
    for_each_account(kept, [&](Symbol account) {
      service_of(account).broker().check_connection([&] { return leader_reaches_broker(kept, account); });
    });
    for_each_account(kept, [&](Symbol account) { archive_bars(kept, account); });
  });
  return {nullptr, [this, threads](void*) {
            threads->alerts = {};
            threads->processes = {};
            console_.plan(std::nullopt);
            console_.await_replacement();
          }};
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

void Service::prepare(Profile& profile, const std::shared_ptr<const Journal>& journal, const Format& format) {
  BrokerSupervisor& broker = service_of(profile.account.account.symbol()).broker();
  broker.configure(profile);
  broker.lead(*journal, format);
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
  return {nullptr, [&broker](void*) { broker.attach(nullptr); }};
}

// It is needed every second, and parsing one with thousands of products takes about as long.
Profile Service::current_profile(Symbol account) {
  const std::filesystem::path file = unpacked_file(ConfigDirectory(data_, account).current(), bundled_profile);
  if (std::error_code missing; !std::filesystem::exists(file, missing)) return profile_in_force(data_, account);
  std::string text = yaml_text_of(file);
  auto known = profiles_.find(account);
  if (known == profiles_.end() || known->second.text != text)
    known = profiles_.insert_or_assign(account, ParsedProfile{std::move(text), profile_in_force(data_, account)}).first;
  return known->second.profile;
}

void Service::configure(const Host& host) {
  ConsoleHabits console = host.console.value_or(ConsoleHabits{});
  bool has_console = false;
  for_each_account(host, [&](Symbol account) {
    const Profile profile = current_profile(account);
    if (console.listen.empty() && console.public_origin.empty() && (!host.console || profile.service.console))
      console = profile.console;
    has_console = has_console || profile.service.console;
    service_of(account).configure(profile);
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
  console_.plan(ProcessPlan{arguments});
}

void Service::update(const Host& host) {
  const auto publish = [&](Symbol account, ServiceReport report) {
    for (ProcessHealth& process : report.processes) process.node = host.name;
    for (HealthProblem& problem : report.problems) {
      problem.subject = host.name;
      problem.text = "Node " + host.name + ": " + problem.text;
    }
    const std::lock_guard lock(mutex_);
    reports_[account] = std::move(report);
  };
  ServiceReport console;
  if (const auto process = console_.status(); process.planned) console.add("", "console", process);
  publish({}, std::move(console));
  for_each_account(host, [&](Symbol account) {
    publish(account, service_of(account).update(*host.journal, [&] { return host.leads(account); }));
  });
}

// A problem is identified without the cause at the end of its text, which may differ between two failures.
void Service::raise_alerts(const Host& host) {
  std::unique_lock lock(mutex_);
  const auto reports = reports_;
  lock.unlock();
  auto known = std::exchange(problems_, {});
  for (const Symbol account : host.accounts())
    for (const auto& [owner, report] : reports)
      for (const HealthProblem& problem : report.problems) {
        if (owner != account && !owner.empty()) continue;
        const std::string key = fmt::format("{} {} {} {}", account.text(), problem.code, problem.severity, problem.remedy);
        Problem& state = problems_[key] = known[key];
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
        }
      }
}

void Service::archive_bars(const Host& host, Symbol account) {
  std::unique_lock lock(mutex_);
  const std::vector<ProcessHealth> processes = reports_[account].processes;
  lock.unlock();
  const auto broker = std::ranges::find(processes, "broker", &ProcessHealth::name);
  if (broker == processes.end() || !host.journal->accepts_commands()) return;
  BarArchiver& archiver = archivers_.try_emplace(account, data_, account).first->second;
  try {
    if (broker->pid != 0)
      archiver.copy_from_broker(static_cast<int>(broker->pid));
    else if (!host.leads(account))
      archiver.copy_from_leader(host.operations.at("archived_bars"));
  } catch (const TapeUnavailable& error) {
    spdlog::debug("cannot archive the broker's bars yet: {}", error.what());
  } catch (const Failure& error) {
    spdlog::debug("cannot archive the leader's bars yet: {}", error.what());
  }
}

std::string Service::unready(Symbol account) const {
  const std::lock_guard lock(mutex_);
  const auto found = reports_.find(account);
  return found == reports_.end() ? "" : found->second.unready;
}

void Service::report(NodeHealth& health) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [account, own] : reports_) {
    health.processes.insert(health.processes.end(), own.processes.begin(), own.processes.end());
    health.problems.insert(health.problems.end(), own.problems.begin(), own.problems.end());
  }
}

}  // namespace tally

// tallyd: runs a node on a data directory until SIGTERM or SIGINT.
#include <signal.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_color_sinks.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <csignal>
#include <exception>
#include <iostream>
#include <new>
#include <optional>

#include "actors/host/live/build_version.hpp"
#include "actors/host/live/process_clock.hpp"
#include "actors/host/live/shifted_clock.hpp"
#include "actors/host/live/time_authority.hpp"
#include "app/cluster/conversion.hpp"
#include "app/commands/account_notice.hpp"
#include "app/commands/parser/command.hpp"
#include "app/installation/default_account.hpp"
#include "app/service/escalation.hpp"
#include "app/service/heartbeat.hpp"
#include "app/service/service.hpp"
#include "app/gateway/metrics/account_metrics.hpp"
#include "app/gateway/metrics/led_accounts.hpp"
#include "app/gateway/metrics/retrying_metrics_server.hpp"
#include "node/cluster/cluster_node.hpp"
#include "node/cluster/sleep_notice.hpp"
#include "node/config/public_origin.hpp"
#include "node/config/rehearsal_guard.hpp"
#include "node/core/control/control_client.hpp"
#include "app/exit_code.hpp"
#include "app/standalone_node.hpp"
#include "node/operations/cache_keeper.hpp"
#include "node/storage/journal_scrubber.hpp"
#include "node/account/access/node_access.hpp"
#include "node/account/access/standalone_ports.hpp"
#include "node/account/account_node.hpp"
#include "node/storage/directory_lock.hpp"
#include "persistence/private_directory.hpp"

namespace {

using namespace tally;

constexpr std::size_t log_bytes = std::size_t{8} << 20;
constexpr std::size_t log_files = 5;
constexpr int configuration_signal = SIGURG;   // wakes the main thread to apply a configuration change
constexpr int exit_out_of_memory = 72;   // beside 70 (a write failed) and 71 (a shard failed too often)

int failed(int code, const std::string& why) {
  std::cerr << "tallyd: " << why << '\n';
  return code;
}

void log_to(const std::filesystem::path& file, const std::string& name = "tallyd") {
  make_private_directory(file.parent_path());
  auto rotating = std::make_shared<spdlog::sinks::rotating_file_sink_mt>(file.string(), log_bytes, log_files);
  auto terminal = std::make_shared<spdlog::sinks::stderr_color_sink_mt>();
  auto logger = std::make_shared<spdlog::logger>(name, spdlog::sinks_init_list{rotating, terminal});
  logger->flush_on(spdlog::level::info);
  spdlog::set_default_logger(logger);
  if (!is_optimized_build())
    spdlog::warn("this program is unoptimized. Before you trade with money, let ./run finish and start build/release/tallyd");
}

// Signals are waited for, never handled: blocked in every thread, taken by the first one.
sigset_t block_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

MetricsEndpoint::Health health_of(const ControlServer::Operations& operations) {
  return [operation = operations.at("health")] { return health_in(operation({})); };
}

constexpr std::size_t top_symbols = 10;   // of each account, in a cluster

std::unique_ptr<RetryingMetricsServer> serve_metrics(const std::optional<std::string>& address, const ClusterNode& node,
                                                     const JournalScrubber& check, MetricsEndpoint::Health health) {
  if (!address) return nullptr;
  const auto accounts = std::make_shared<LedAccounts>(node.shared_journal(), top_symbols,
                                                      [&node](Symbol account) { return node.prices(account); });
  return std::make_unique<RetryingMetricsServer>(
      *address,
      std::vector<MetricsEndpoint::Source>{[&node] { return node.metrics(); }, [&check] { return check.metrics(); },
                                           [&node, accounts] { return accounts->at(node.hosted_accounts(), wall_clock()); }},
      nullptr, std::move(health));
}

// A node of a cluster: it hosts its account only while it leads.
int run_in_cluster(ClusterSettings settings, const DataDirectory& data, const std::optional<std::string>& metrics_address,
                   const ConsoleHabits& console_settings,
                   std::optional<DirectoryLock>& turn) {
  log_to(data.log(), settings.name);
  const sigset_t signals = block_signals();
  const pthread_t self = pthread_self();
  const auto stop = [self] { pthread_kill(self, SIGTERM); };
  const std::string name = settings.name;
  const auto service = std::make_shared<Service>(data);
  ClusterNode node(std::move(settings), data, stop, {system_time, {}, service});
  const JournalScrubber check(node.shared_journal(), nullptr);   // other nodes have what is damaged here
  const CacheKeeper caches(node.shared_journal(), data, metrics_address ? update_metrics_cache : nullptr);
  ControlServer::Operations operations = node.operations();
  operations["notifier_report"] = std::bind_front(&DeliveryWatch::take_report, &service->deliveries());
  operations["backup"] = [&service](const boost::json::object&) { return service->backups().request(); };
  const auto metrics = serve_metrics(metrics_address, node, check, health_of(operations));
  ControlServer control(data.socket(), operations);
  const auto children = service->supervise({name, node.shared_journal(), [&node] { return node.eligible_accounts(); },
                                            [&node](Symbol account) { return node.leads(account); }, operations,
                                            console_settings, [&node] { return node.problems(); },
                                            [&node] { return node.accounts(); }});
  turn.reset();
  std::optional<SleepNotice> sleep;
  sleep.emplace(SleepNotice::Calls{[&node] { node.step_aside(); }, [&node] { node.step_back(); }});
  spdlog::info("cluster node runs in {}, socket {}", data.path.string(), data.socket().string());
  int signal = 0;
  sigwait(&signals, &signal);
  spdlog::info("stopping on signal: {}", strsignal(signal));
  exit_on_unstoppable_worker();
  service->deliveries().announce_shutdown(*node.shared_journal(), name);
  sleep.reset();   // it would have the node step back
  node.step_aside();
  return exit_done;
}

// A node that `tally cluster invite` converted keeps the start command, the console and the metrics that it had before.
int run_converted(ClusterSettings settings, const Where& where, const DataDirectory& data,
                  std::optional<std::string> metrics_address, ConsoleHabits console, std::optional<DirectoryLock>& turn) {
  if (const std::optional<Profile> profile = finish_conversion(data, settings)) {
    if (!metrics_address && profile->monitoring.serves_metrics()) metrics_address = profile->monitoring.listen;
    if (console.listen.empty()) console = profile->console;
  }
  if (where.profile) spdlog::warn("a cluster node ignores --profile. To change the profile, use `tally config apply`");
  return run_in_cluster(std::move(settings), data, metrics_address, console, turn);
}

// A disk that was not mounted leaves an empty directory, and a node that began anew there would know of no position and no money.
// Without a profile, it would be the default demo account, which looks healthy.
void require_account(const DataDirectory& data, const Where& where, bool existing) {
  if (data.has_journal()) return;
  if (!existing && (where.profile || std::filesystem::exists(data.profile()) || std::filesystem::exists(cluster_file(data))))
    return;
  throw CommandFailed(exit_not_found, full_path(data) +
                                          " holds no account. To create one, run `tally init`. To run an existing one, pass its "
                                          "directory as --data. Check that its disk is mounted.");
}

int run(const Where& where, const std::optional<std::string>& metrics_address, const ConsoleHabits& console_settings,
        bool existing) {
  const DataDirectory data = data_directory(where);
  require_account(data, where, existing);
  make_directory(data);
  std::optional<DirectoryLock> turn(data);
  await_end_of_node(data);
  if (auto cluster = read_cluster_settings(data)) {
    if (clock_is_shifted()) throw CommandFailed(exit_usage, shifted_clock_refusal("this node belongs to a cluster"));
    if (cluster->converted) return run_converted(std::move(*cluster), where, data, metrics_address, console_settings, turn);
    if (where.profile)
      throw CommandFailed(exit_usage,
                          "--profile cannot be used on a cluster node. Add the account with `tally cluster account add`.");
    return run_in_cluster(std::move(*cluster), data, metrics_address, console_settings, turn);
  }
  if (metrics_address)
    throw CommandFailed(exit_usage,
                        "--metrics is only for cluster nodes. On a single node, set monitoring.listen in the profile.");
  if (!console_settings.public_origin.empty())
    throw CommandFailed(exit_usage,
                        "--public-origin is only for cluster nodes. On a single node, set console.publicOrigin in the profile.");
  if (!console_settings.listen.empty())
    throw CommandFailed(exit_usage, "--console is only for cluster nodes. On a single node, set console.listen in the profile.");
  log_to(data.log());
  sigset_t signals = block_signals();
  sigaddset(&signals, configuration_signal);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  Service service(data);
  const auto stop = [self = pthread_self()] { pthread_kill(self, SIGTERM); };
  AccountConfiguration::Ports ports = standalone_ports(where);
  ports.wake = [self = pthread_self()] { pthread_kill(self, configuration_signal); };
  StandaloneNode node(std::move(ports), service, stop);
  ControlServer::Operations operations = node.operations();
  operations["cluster_create"] = cluster_conversion(data, stop);
  operations["notifier_report"] = std::bind_front(&DeliveryWatch::take_report, &service.deliveries());
  operations["backup"] = [&service](const boost::json::object&) { return service.backups().request(); };
  const std::shared_ptr<const Journal> journal = node.account().shared_journal();
  const CacheKeeper caches(journal, data, node.account().profile().monitoring.serves_metrics() ? update_metrics_cache : nullptr);
  const ControlServer control(data.socket(), operations);
  turn.reset();
  const Symbol account = node.account().account();
  const auto children = service.supervise({node.account().name(), journal,
                                           [account] { return std::vector{account}; }, [](Symbol) { return true; }, operations});
  spdlog::info("account {} runs in {} (venue shard {}, socket {})", account.text(), data.path.string(),
               node.account().venue().text(), data.socket().string());
  if (const std::string demo = where.profile ? "" : demo_account_warning(data); !demo.empty()) spdlog::warn("{}", demo);
  int signal = configuration_signal;
  for (; signal == configuration_signal; sigwait(&signals, &signal)) node.configuration().serve();
  node.configuration().stop();
  spdlog::info("stopping on signal: {}", strsignal(signal));
  if (std::filesystem::exists(cluster_file(data))) return exit_done;   // it goes on as a cluster node
  exit_on_unstoppable_worker();
  service.deliveries().announce_shutdown(*journal, "");
  return exit_done;
}

// A node that goes on after it was refused memory would go on with half of something. Whoever runs it starts it again.
[[noreturn]] void out_of_memory() {
  constexpr std::string_view line =
      "tallyd: out of memory, exiting. Every acknowledged command is in the journal. Restart the node.\n";
  [[maybe_unused]] const auto written = ::write(STDERR_FILENO, line.data(), line.size());
  std::_Exit(exit_out_of_memory);
}

// What no thread caught ends the process; why stands in its log, too.
[[noreturn]] void out_of_luck() {
  try {
    if (const std::exception_ptr thrown = std::current_exception()) std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    spdlog::critical("terminating after an uncaught exception: {}", error.what());
  } catch (...) {
    spdlog::critical("terminating after an uncaught exception of unknown type");
  }
  std::abort();
}

}  // namespace

int main(int argc, char** argv) {
  std::set_new_handler(out_of_memory);
  std::set_terminate(out_of_luck);
  std::signal(SIGPIPE, SIG_IGN);   // its log may go through a pipe whose reader ends: the account does not end with it
  ArgumentParser parser("Run a Tallystick trading node. The node hosts an account, connects to its venue, writes the "
                        "journal and accepts commands from tally on a local socket. It also runs the broker process, the "
                        "feeds, the console and the notifier that the profile's `service` section names.", "tallyd");
  Where where;
  std::optional<std::string> metrics_address;
  ConsoleHabits console;
  bool existing = false;
  parser.add_section("Notes", "Stop the node with SIGTERM or Ctrl-C. Run `tally --help-all` for the list of exit codes.");
  Command app = parser.root();
  app.example("tallyd");
  app.example("tallyd --data data --profile profile.yaml").example("tallyd --data /var/lib/tallystick --existing");
  app.add_option("--data", where.data, "Data directory of the node (default: your service's, or else the profile's)");
  app.add_option("--profile", where.profile,
                 "Profile, a YAML configuration file (default: the copy in the data directory)");
  app.add_option("--metrics", metrics_address,
                 "HOST:PORT on which a cluster node serves Prometheus metrics at /metrics (default: off)");
  app.add_option("--console", console.listen, "HOST:PORT on which a cluster node serves the web console (default: off)");
  app.add_option("--public-origin", console.public_origin,
                 "Address that users type into their browser if a reverse proxy serves a cluster node's console");
  app.add_flag("--existing", existing,
               "Never start a new journal, not even from a profile or for a new cluster node");
  try {
    if (!parser.parse(argc, argv)) return exit_done;
    choose_default_account({"tallyd"}, where);
    enable_clock_check();
    share_clock_with_children();
    try {
      if (!console.public_origin.empty()) console.public_origin = canonical_origin(console.public_origin);
    } catch (const std::invalid_argument& error) {
      throw CommandFailed(exit_usage, std::string("--public-origin ") + error.what());
    }
    restart_on_unstoppable_worker(argv);
    const auto watchdog = start_watchdog();
    const auto in_cluster = [file = cluster_file(data_directory(where))] { return std::filesystem::exists(file); };
    const bool began_alone = !in_cluster();
    int code = run(where, metrics_address, console, existing);
    if (began_alone && in_cluster()) code = run(where, metrics_address, console, existing);   // `tally cluster invite`
    spdlog::info("stopped");
    return code;
  } catch (const std::exception& error) {
    return failed(exit_code_of(error), error.what());
  }
}

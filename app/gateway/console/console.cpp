// Assembles the web console's server: read-only copies of the accounts (mirrors), users, WebSocket subscriptions (watches),
// background jobs (runs), the API router and the HTTP listener.
#include "app/gateway/console/console.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "actors/host/live/time_authority.hpp"
#include "app/gateway/api/refusal_audit.hpp"
#include "app/gateway/console/page_files.hpp"
#include "app/gateway/api/api_router.hpp"
#include "files/wall_time.hpp"
#include "app/gateway/api/signal_deliveries.hpp"
#include "app/gateway/api/user_policy.hpp"
#include "app/gateway/users/console_certificate.hpp"
#include "messages/codes.hpp"
#include "node/core/control/line_socket.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

std::vector<std::string> accepted_host_names(const ConsoleSettings& settings) {
  std::vector<std::string> names = machine_names();
  for (const char* own : {"localhost", "127.0.0.1", "[::1]"}) names.emplace_back(own);
  names.push_back(settings.listen.substr(0, settings.listen.rfind(':')));
  names.insert(names.end(), settings.names.begin(), settings.names.end());
  for (std::string& name : names)
    std::ranges::transform(name, name.begin(), [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return names;
}

std::optional<TlsFiles> tls_of(const DataDirectory& data, const ConsoleSettings& settings) {
  if (!settings.certificate.empty()) return user_supplied_certificate(settings.certificate, settings.key, wall_clock());
  if (is_loopback(settings.listen)) return std::nullopt;
  std::vector<std::string> names = machine_names();
  names.insert(names.end(), settings.names.begin(), settings.names.end());
  return console_certificate(data, names, wall_clock());
}

}  // namespace

class Console::Components {
 public:
  Components(const DataDirectory& data, const ConsoleSettings& settings)
      : node_(cluster_node_name(data)),
        proxy_(data, settings.public_origin),
        mirrors_(data.socket()),
        users_(data,
               {.record = [this](const AlertTriggered& alert) { record_alert(alert); },
                .candidate_accounts =
                    [this, data](Role role, const std::string& of) { return candidate_accounts(mirrors_, data, role, of); }}),
        watches_(mirrors_, [this](const Principal& who) { return users_.is_still_authorized(who); }),
        runs_(data, {.data_files = settings.data_files,
                     .on_failure = [this](const Run& run) { audit_refusal(users_, run.by, "Run " + run.id, run.outcome); }}),
        router_(data, mirrors_, users_, watches_, runs_, {accepted_host_names(settings), page_file, proxy_}),
        tls_(tls_of(data, settings)),
        server_(std::make_unique<HttpServer>(
            settings.listen, tls_, HttpServer::Bounds{},
            [this](HttpRequest request, HttpServer::Respond respond) { router_.answer(std::move(request), std::move(respond)); },
            [this](const HttpRequest& request, HttpServer::Wake wake) { return router_.upgrade(request, std::move(wake)); })) {
    own_url_ = url_for_other_nodes(settings);
    mirrors_.node().announce_console(own_url_);
    run_and_log_failure([&] { save_url(data); });
    run_and_log_failure([this] { proxy_.update(*users_.directory(), *server_); });
    users_.on_maintenance([this] {
      run_and_log_failure([this] { update_proxy_listener(); });
      run_and_log_failure([this] { report_refused_signals(); });
    });
  }

  // Components that can still write to a socket stop before the server does.
  ~Components() {
    users_.on_maintenance(nullptr);
    watches_.stop();
    router_.stop();
    server_.reset();
  }

  std::string url() const { return (tls_ ? "https://" : "http://") + server_->address() + '/'; }
  std::string first_url() {
    const std::string token = users_.create_setup_token();
    return token.empty() ? token : url() + "#first=" + token;
  }

 private:
  // Runs `work` and only logs a failure. The node, its leader or the disk may be unavailable, which the status already reports.
  static void run_and_log_failure(const std::function<void()>& work) {
    try {
      work();
    } catch (const std::exception& error) {
      spdlog::debug("console: {}", error.what());
    }
  }

  void save_url(const DataDirectory& data) const {
    if (!std::filesystem::exists(data.path)) return;
    const AsOwnerOf owner(data.path);
    make_private_directory(console_url_file(data).parent_path());
    write_private_file_atomically(console_url_file(data), own_url_);
  }

  void update_proxy_listener() {
    const std::string problem = proxy_.update(*users_.directory(), *server_), origin = proxy_.origin();
    mirrors_.node().announce_console(origin.empty() ? own_url_ : origin + '/');
    if (!problem.empty() && problem != proxy_problem_)
      record_alert({Code::PROXY_LOST,
                    Severity::warning,
                    node_.empty() ? "console" : node_,
                    fmt::format("{} does not lead to {}, so webhooks may be lost. {}", origin,
                                node_.empty() ? "the console" : "node " + node_, problem),
                    {}});
    proxy_problem_ = problem;
  }

  void report_refused_signals() {
    const Users::Directory users = users_.directory();
    if (users != last_fully_alerted_users_ && !raise_delivery_alerts(users_, mirrors_, node_, wall_time()))
      last_fully_alerted_users_ = users;
  }

  // The address that the consoles of other nodes offer to their users.
  std::string url_for_other_nodes(const ConsoleSettings& settings) const {
    if (!settings.public_origin.empty()) return settings.public_origin + '/';
    std::string host = settings.listen.substr(0, settings.listen.rfind(':'));
    if (!settings.names.empty()) host = settings.names.front();
    if (const auto own = machine_names(); (host == "0.0.0.0" || host == "[::]") && own.size() > 1) host = own[1];  // host name
    return (tls_ ? "https://" : "http://") + host + ':' + std::to_string(server_->port()) + '/';
  }

  // Records an alert in every account of the node, because a logged-in user may act on any of them. Throws if no account accepts
  // it, so that the caller retries later.
  void record_alert(const AlertTriggered& alert) {
    const std::vector<Symbol> accounts = mirrors_.accounts();
    if (accounts.empty()) throw Unreachable("no account has been loaded from the node yet. Try again in a moment");
    std::size_t failed = 0;
    for (const Symbol account : accounts) {
      try {
        mirrors_.journal().ask({{"op", "note"},
                                {"rule", "CONSOLE_" + std::string(alert.rule.text())},
                                {"severity", shape::enumerator_name(alert.severity)},
                                {"subject", alert.subject},
                                {"text", alert.text}},
                               std::string(account.text()));
      } catch (const std::exception& error) {
        if (++failed == accounts.size()) throw;
        spdlog::warn("console: cannot record an audit event in account {}: {} ({})", account.text(), alert.text, error.what());
      }
    }
  }

  const std::string node_;
  std::string own_url_;
  std::string proxy_problem_;                  // the last problem for which an alert was raised
  Users::Directory last_fully_alerted_users_;  // the last user directory in which no signal delivery was waiting for an alert
  ProxyEndpoint proxy_;
  Mirrors mirrors_;
  Users users_;
  Watches watches_;
  Runs runs_;
  ApiRouter router_;
  const std::optional<TlsFiles> tls_;
  std::unique_ptr<HttpServer> server_;
};

Console::Console(const DataDirectory& data, const ConsoleSettings& settings)
    : components_(std::make_unique<Components>(data, settings)) {}
Console::~Console() = default;
std::string Console::url() const { return components_->url(); }
std::string Console::first_url() const { return components_->first_url(); }

}  // namespace tally

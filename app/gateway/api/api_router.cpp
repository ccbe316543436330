// Routes HTTP requests. It checks the Host and Origin headers, authenticates the caller, and runs the handler on one of three
// worker pools: urgent, historical and general. Reads are served from read-only copies of the accounts (Mirrors).
#include "app/gateway/api/api_router.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>

#include "app/gateway/api/api_description.hpp"
#include "app/gateway/api/refusal_audit.hpp"
#include "app/gateway/api/session_cookie.hpp"
#include "app/gateway/api/signal_deliveries.hpp"
#include "app/gateway/reads/notice_writers.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "app/gateway/status/console_status.hpp"
#include "app/gateway/status/readiness.hpp"
#include "app/gateway/wire/problem.hpp"
#include "messages/codes.hpp"
#include "messages/json_text.hpp"
#include "messages/utf8.hpp"
#include "node/client/unreadable_ratio.hpp"

namespace tally {
namespace {

constexpr const char* login_needed = "log in, or send a token (Authorization: Bearer TOKEN)";
constexpr const char* no_webhook_here = "this is not a webhook's address. Use /v1/hooks/ACCOUNT";
constexpr std::string_view bearer = "Bearer ";
constexpr std::string_view accounts_prefix = "/v1/accounts/";
constexpr std::string_view webhook_prefix = "/v1/hooks/";

// "console.lan:8443" becomes "console.lan", and "[::1]:8443" becomes "[::1]".
std::string without_port(std::string host) {
  const std::size_t colon = host.rfind(':');
  if (colon != std::string::npos && host.find(']', colon) == std::string::npos) host.resize(colon);
  std::ranges::transform(host, host.begin(),
                         [](unsigned char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : static_cast<char>(c); });
  return host;
}

// Matches a path against a pattern and stores each {placeholder} in `named`.
bool matches(std::string_view pattern, std::string_view path, RequestParameters& named) {
  while (!pattern.empty() || !path.empty()) {
    const std::string_view pattern_segment = pattern.substr(0, pattern.find('/', 1)),
                           path_segment = path.substr(0, path.find('/', 1));
    pattern.remove_prefix(pattern_segment.size());
    path.remove_prefix(path_segment.size());
    if (pattern_segment.starts_with("/{") && path_segment.size() > 1)
      named.set(std::string(pattern_segment.substr(2, pattern_segment.size() - 3)), unescaped(path_segment.substr(1)));
    else if (pattern_segment != path_segment)
      return false;
  }
  return true;
}

// If an account requires a second factor, a session without one can only set it up.
void refuse_without_second_factor(const std::optional<Principal>& who, std::string_view path) {
  constexpr auto allowed = std::to_array<std::string_view>(
      {"/v1/me", "/v1/login", "/v1/logout", "/v1/link", "/v1/link/password", "/v1/second-factor", "/v1/second-factor/key"});
  if (who && who->needs_second_factor && std::ranges::count(allowed, path) == 0)
    throw Forbidden("your account requires a second factor. Reload the console to set it up");
}

Problem problem_for_api_error(const std::exception& error) {
  if (dynamic_cast<const Forbidden*>(&error)) return {403, "Forbidden", error.what()};
  Problem problem = problem_of(error);
  if (problem.status == 500) spdlog::warn("console: {}", error.what());
  return problem;
}

// The readiness probe for a reverse proxy. Returns the reason if no account is current, and otherwise an empty string. Unlike the
// plain probe, it ignores the broker, and one unhosted account does not take the others out of service.
std::string proxy_not_ready_reason(const Mirrors& mirrors) {
  const ConsoleStatus status = console_status(mirrors, Principal{});
  return std::ranges::any_of(status.accounts, &AccountStatus::current) ? "" : std::string(text_of(Code::NO_LEADER));
}

}  // namespace

ApiRouter::ApiRouter(const DataDirectory& data, Mirrors& mirrors, Users& users, Watches& watches, Runs& runs, Settings settings)
    : data_(data), mirrors_(mirrors), users_(users), watches_(watches), runs_(runs), settings_(std::move(settings)) {}

ApiRouter::~ApiRouter() { stop(); }

void ApiRouter::stop() {
  for (WorkerPool* workers : {&urgent_, &historical_, &general_}) workers->pool.stop();
  for (WorkerPool* workers : {&urgent_, &historical_, &general_}) workers->pool.join();
}

ApiRouter::WorkerPool& ApiRouter::workers_for(const HttpRequest& request) {
  const std::string& path = request.path;
  if (path == "/healthz" || path == "/readyz" || path == "/v1/status") return urgent_;
  if (request.method != "POST")
    return request.query.starts_with("at=") || request.query.find("&at=") != std::string::npos ? historical_ : general_;
  const bool is_account_endpoint = path.starts_with(accounts_prefix) && std::ranges::count(path, '/') == 4;
  return is_account_endpoint && (path.ends_with("/stop") || path.ends_with("/flatten")) ? urgent_ : general_;
}

// Adds the node's name, and the leader and data age of the account in the path (or of the node's only account).
void ApiRouter::add_status_headers(const HttpRequest& request, HttpAnswer& answer) const {
  if (!request.path.starts_with("/v1/") || answer.status == 401) return;
  const ConsoleStatus status = console_status(mirrors_, Principal{});
  answer.headers.emplace_back("Tally-Node", status.node);
  if (status.accounts.size() > 1 && (answer.status == 403 || answer.status == 404)) return;  // it may be someone else's account
  for (const AccountStatus& account : status.accounts) {
    const std::string prefix = std::string(accounts_prefix).append(account.account.text()).append("/");
    if (status.accounts.size() > 1 && !(request.path + '/').starts_with(prefix)) continue;
    answer.headers.emplace_back("Tally-Leader", account.leader);
    if (account.age_ms) answer.headers.emplace_back("Tally-Data-Age-Ms", std::to_string(*account.age_ms));
  }
}

void ApiRouter::admit(HttpRequest& request) const {
  if (!settings_.proxy.admit(request))
    throw Forbidden("this port serves only the proxy. Use the public address, or install the current output of `tally proxy`");
}

HttpAnswer ApiRouter::error_response(const HttpRequest& request, const std::exception& error) {
  Problem problem = problem_for_api_error(error);
  const bool is_temporary = problem.status > 500;
  record_delivery(users_, mirrors_, request, problem.status >= 500 ? DeliveryOutcome::failed : DeliveryOutcome::refused,
                  problem.detail);
  if (is_temporary && request.relayed_at_ms != 0) return {HttpAnswer::hang_up, "", ""};  // Caddy retries only without a response
  try {
    if (const auto caller = authenticate(request)) {
      NoticeWriter writer(nullptr, *caller);
      for (const Symbol account : mirrors_.accounts())
        if ((request.path + '/').starts_with(std::string(accounts_prefix).append(account.text()) + '/') &&
            may_access(*caller, account.text()))
          writer = notice_writer(mirrors_, account, *caller);
      word_for_reader(problem, error, writer, *caller);
    }
  } catch (const std::exception& unreadable) {
    spdlog::debug("console: the caller of a failed request is unknown: {}", unreadable.what());
  }
  return problem.answer();
}

void ApiRouter::answer(HttpRequest request, HttpServer::Respond respond) {
  try {
    admit(request);
  } catch (const Failure& error) {
    return respond(problem_for_api_error(error).answer());
  }
  WorkerPool& workers = workers_for(request);
  // Senders do not retry webhooks, so their queue is bounded only by the connection limit.
  const bool webhook = request.path.starts_with(webhook_prefix);
  if (workers.waiting >= waiting_max && !webhook)
    return respond(Problem{503, "Server is busy", "too many requests are queued. Retry in a second", {}, "again", 1}.answer());
  if (!webhook) ++workers.waiting;
  auto handle = [this, &workers, webhook, request = std::move(request), respond = std::move(respond)] {
    const auto in_use = watches_.use();
    HttpAnswer answer;
    try {
      answer = route_request(request);
    } catch (const std::exception& error) {
      answer = error_response(request, error);
    }
    if (!webhook) --workers.waiting;
    add_status_headers(request, answer);
    answer.headers.emplace_back("X-Content-Type-Options", "nosniff");
    respond(std::move(answer));
  };
  if (webhook)
    boost::asio::post(webhooks_, std::move(handle));
  else
    boost::asio::post(workers.pool, std::move(handle));
}

// DNS rebinding protection: only the configured host names are served.
void ApiRouter::refuse_unknown_host(const HttpRequest& request) const {
  if (request.via_proxy_listener) return;
  const std::string host = without_port(request.host);
  const std::string& origin = settings_.proxy.own_origin();
  if (!origin.empty() && host == without_port(origin.substr(origin.find("//") + 2))) return;
  if (std::ranges::find(settings_.hosts, host) == settings_.hosts.end())
    throw BadRequest("the console does not accept the host name '" + request.host.substr(0, 80) +
                     "'. Allow the name with tally console --name, or with --public-origin behind a reverse proxy");
}

// CSRF protection. Browsers send Origin with every state-changing request, so a missing or foreign Origin is refused.
void ApiRouter::refuse_foreign_origin(const HttpRequest& request) const {
  if (request.origin.empty())
    throw Forbidden(
        "the request has no Origin header, which is required without a token. From a script, send a token (Authorization: "
        "Bearer TOKEN). To get one, run `tally user add`, then `tally user token NAME --description TEXT`");
  const std::string own = (request.secure ? "https://" : "http://") + request.host;
  if (request.origin == own || request.origin == request.public_origin || request.origin == settings_.proxy.own_origin()) return;
  throw Forbidden("cross-origin requests from " + request.origin.substr(0, 120) + " are not allowed. Open the console at " +
                  (request.public_origin.empty() ? own : request.public_origin) +
                  ". If a reverse proxy serves the console, pass the proxy's address to tally console --public-origin");
}

std::optional<Principal> ApiRouter::authenticate(const HttpRequest& request) const {
  if (request.authorization.starts_with(bearer))
    return users_.by_token(std::string_view(request.authorization).substr(bearer.size()));
  const std::string secret = session_secret_from_cookies(request.cookie);
  return secret.empty() ? std::nullopt : users_.by_session(secret);
}

HttpAnswer ApiRouter::route_request(const HttpRequest& request) {
  // A load balancer's probe often names no host.
  if (request.path == "/readyz" && request.query == "for=proxy") return readiness_response(proxy_not_ready_reason(mirrors_));
  if (request.path == "/readyz") return readiness_response(console_not_ready(mirrors_, probed_account(request)));
  refuse_unknown_host(request);
  if (request.path == "/healthz")
    return mirrors_.connected() ? HttpAnswer{200, "text/plain", "ok\n"}
                                : HttpAnswer{503, "text/plain", "the node is unreachable\n"};
  if (!request.path.starts_with("/v1/")) {
    if (is_meant_as_webhook(request)) throw AuthenticationFailed(no_webhook_here);
    if (request.method != "GET" && request.method != "HEAD")
      return Problem{405, "Method not allowed", "the console's pages support only GET and HEAD. API paths start with /v1/"}
          .answer();
    if (auto file = settings_.page(request.path)) return std::move(*file);
    return Problem{
        404, "Not found",
        "no such file: " + as_utf8(request.path.substr(0, 120)) + ". The console is at /, and API paths start with /v1/"}
        .answer();
  }
  if (request.path == "/v1/openapi.json") return json_answer(openapi());
  const std::optional<Principal> caller = authenticate(request);
  refuse_without_second_factor(caller, request.path);
  bool path_known = false;
  for (const Action& action : actions()) {
    RequestParameters named;
    if (!matches(action.path, request.path, named)) continue;
    path_known = true;
    if (action.verb == request.method) return dispatch_action(action, request, named, caller);
  }
  if (!caller && is_meant_as_webhook(request)) throw AuthenticationFailed(no_webhook_here);
  if (!caller) throw AuthenticationFailed(login_needed);
  if (request.method == "GET" || request.method == "HEAD") return read(request, *caller);
  if (!path_known)
    throw NotFound("no such endpoint: " + request.method + ' ' + as_utf8(request.path.substr(0, 120)) +
                   ". See /v1/openapi.json for the endpoints");
  return Problem{405, "Method not allowed",
                 "this endpoint does not support " + request.method + ". See /v1/openapi.json for its methods"}
      .answer();
}

HttpAnswer ApiRouter::dispatch_action(const Action& action, const HttpRequest& request, const RequestParameters& named,
                                      const std::optional<Principal>& who) {
  if (action.access != Access::no_login) {
    if (!who) throw AuthenticationFailed(login_needed);
    const Rights& rights = rights_of(who->role);
    if ((action.access == Access::operators && rights.changes != Reach::all) ||
        (action.access == Access::operators_and_auditors && rights.sees != Reach::all) ||
        (action.access == Access::operators_and_owners && rights.changes == Reach::nothing))
      throw Forbidden("your role does not permit this request. Ask an operator to make the request for you");
  }
  const bool is_write = request.method != "GET";
  const bool by_browser = !request.authorization.starts_with(bearer);
  if (is_write && by_browser && !request.path.starts_with(webhook_prefix)) refuse_foreign_origin(request);
  boost::json::value body = boost::json::object{};
  if (!request.body.empty()) body = may_be_signal(request) ? parse_signal_text(request.body) : parse_json_text(request.body);
  static const Principal anonymous;
  RequestContext context{request, body, named, who ? *who : anonymous, mirrors_, users_, data_, runs_};
  // Throws if the caller may not access this account, so that no handler has to check.
  if (who && is_account_bound(who->role) && action.path.starts_with(accounts_prefix)) account_from_path(context);
  try {
    return run_action(action, context);
  } catch (const Failure& error) {
    if (is_write && action.access == Access::operators)
      audit_refusal(users_, {context.who, request.peer}, request.method + ' ' + request.path, error.what());
    throw;
  }
}

HttpAnswer ApiRouter::read(const HttpRequest& request, const Principal& who) {
  const Target target = target_of(request.path, request.query, who, mirrors_);
  const bool stale = target.moment.now() && mirrors_.require_loaded(target.account) == Freshness::last_known;
  const QueryResult result = execute_read(target, mirrors_);
  boost::json::object out{{"offset", std::to_string(result.offset)}, {"at", exact_iso_time(result.at)}};
  if (stale) out["stale"] = true;
  if (target.read->list) {
    boost::json::array rows;
    for (const KeyedRow& row : result.rows) rows.push_back(row.row);
    out["rows"] = std::move(rows);
    if (!result.next.empty()) out["next"] = result.next;
  } else {
    out["row"] = result.rows.at(0).row;
  }
  return json_answer(out);
}

std::variant<std::shared_ptr<WebSocketHandler>, HttpAnswer> ApiRouter::upgrade(HttpRequest request, HttpServer::Wake wake) {
  try {
    admit(request);
    refuse_unknown_host(request);
    if (request.path != "/v1/stream") throw NotFound("no WebSocket at this path. Connect to /v1/stream");
    const std::optional<Principal> caller = authenticate(request);
    if (!caller) throw AuthenticationFailed(login_needed);
    if (!request.authorization.starts_with(bearer)) refuse_foreign_origin(request);
    refuse_without_second_factor(caller, request.path);
    return watches_.begin(*caller, std::move(wake));
  } catch (const std::exception& error) {
    return problem_for_api_error(error).answer();
  }
}

}  // namespace tally

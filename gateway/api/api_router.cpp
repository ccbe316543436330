#include "gateway/api/api_router.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/json.hpp>

#include "gateway/api/api_description.hpp"
#include "gateway/api/session_cookie.hpp"
#include "gateway/wire/problem.hpp"
#include "messages/json_text.hpp"
#include "messages/utf8.hpp"

namespace tally {
namespace {

constexpr std::string_view bearer = "Bearer ";

// "console.lan:8443" is "console.lan"; of "[::1]:8443" "[::1]".
std::string without_port(std::string host) {
  const std::size_t colon = host.rfind(':');
  if (colon != std::string::npos && host.find(']', colon) == std::string::npos) host.resize(colon);
  std::ranges::transform(host, host.begin(),
                         [](unsigned char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : static_cast<char>(c); });
  return host;
}

// Names of the pattern are what the path has in their place.
bool matches(std::string_view pattern, std::string_view path, Named& named) {
  while (!pattern.empty() || !path.empty()) {
    const std::string_view wanted = pattern.substr(0, pattern.find('/', 1)), given = path.substr(0, path.find('/', 1));
    pattern.remove_prefix(wanted.size());
    path.remove_prefix(given.size());
    if (wanted.starts_with("/{") && given.size() > 1)
      named.set(std::string(wanted.substr(2, wanted.size() - 3)), unescaped(given.substr(1)));
    else if (wanted != given)
      return false;
  }
  return true;
}

// What a browser does for another site it does with that site's Origin; where there is none, no browser of today has sent it.
void refuse_foreign_origin(const HttpRequest& request) {
  const std::string own = (request.secure ? "https://" : "http://") + request.host;
  if (request.origin != own)
    throw Forbidden(request.origin.empty()
                        ? "a change by cookie needs the Origin of this page; programs send a token (Authorization: Bearer)"
                        : "this came from another site");
}

Problem problem_here(const std::exception& error) {
  if (dynamic_cast<const Forbidden*>(&error)) return {403, "Not yours to do", error.what()};
  Problem problem = problem_of(error);
  if (problem.status == 500) spdlog::warn("console: {}", error.what());
  return problem;
}

}  // namespace

ApiRouter::ApiRouter(const DataDirectory& data, Mirrors& mirrors, People& people, Watches& watches, Runs& runs, Settings settings)
    : data_(data), mirrors_(mirrors), people_(people), watches_(watches), runs_(runs), settings_(std::move(settings)) {}

ApiRouter::~ApiRouter() { stop(); }

void ApiRouter::stop() {
  pool_.stop();
  pool_.join();
}

void ApiRouter::answer(HttpRequest request, HttpServer::Respond respond) {
  if (waiting_ >= waiting_max)
    return respond(
        Problem{503, "Too much at once", "others are waiting for answers, too: come again in a second", {}, "again", 1}.answer());
  ++waiting_;
  boost::asio::post(pool_, [this, request = std::move(request), respond = std::move(respond)] {
    HttpAnswer answer;
    try {
      answer = answer_now(request);
    } catch (const std::exception& error) {
      answer = problem_here(error).answer();
    }
    --waiting_;
    answer.headers.emplace_back("X-Content-Type-Options", "nosniff");
    respond(std::move(answer));
  });
}

// A name that somebody else's name server gave this address must not open it to that one's page.
void ApiRouter::refuse_strange_host(const HttpRequest& request) const {
  if (std::ranges::find(settings_.hosts, without_port(request.host)) == settings_.hosts.end())
    throw BadRequest("this is not called '" + request.host.substr(0, 80) + "'; its names are given by --name");
}

std::optional<Principal> ApiRouter::who(const HttpRequest& request) const {
  if (request.authorization.starts_with(bearer))
    return people_.by_token(std::string_view(request.authorization).substr(bearer.size()));
  const std::string secret = secret_in(request.cookie);
  return secret.empty() ? std::nullopt : people_.by_session(secret);
}

HttpAnswer ApiRouter::answer_now(const HttpRequest& request) {
  refuse_strange_host(request);
  if (request.path == "/healthz")
    return mirrors_.connected() ? HttpAnswer{200, "text/plain", "ok\n"} : HttpAnswer{503, "text/plain", "no node answers\n"};
  if (!request.path.starts_with("/v1/")) {
    if (request.method != "GET" && request.method != "HEAD") return Problem{405, "Not so", "the page is only read"}.answer();
    if (auto file = settings_.page(request.path)) return std::move(*file);
    return Problem{404, "Not found", "there is no " + as_utf8(request.path.substr(0, 120))}.answer();
  }
  if (request.path == "/v1/openapi.json") return json_answer(openapi());
  const std::optional<Principal> asker = who(request);
  bool path_known = false;
  for (const Action& action : actions()) {
    Named named;
    if (!matches(action.path, request.path, named)) continue;
    path_known = true;
    if (action.verb == request.method) return act(action, request, named, asker);
  }
  if (!asker) return Problem{401, "Not let in", "log in, or send a token: Authorization: Bearer TOKEN"}.answer();
  if (request.method == "GET" || request.method == "HEAD") return read(request, *asker);
  if (!path_known) throw NotFound("there is nothing to do at " + as_utf8(request.path.substr(0, 120)));
  return Problem{405, "Not so", "this path does not take " + request.method}.answer();
}

HttpAnswer ApiRouter::act(const Action& action, const HttpRequest& request, const Named& named, const std::optional<Principal>& who) {
  if (action.whom != Access::anybody) {
    if (!who) return Problem{401, "Not let in", "log in, or send a token: Authorization: Bearer TOKEN"}.answer();
    const Rights& rights = rights_of(who->role);
    if ((action.whom == Access::operators && rights.changes != Reach::all) ||
        (action.whom == Access::all_seeing && rights.sees != Reach::all) ||
        (action.whom == Access::some && rights.changes == Reach::nothing))
      throw Forbidden("this is not yours to do: ask an operator");
  }
  const bool changes = request.method != "GET";
  const bool by_browser = !request.authorization.starts_with(bearer);
  if (changes && by_browser && !request.path.starts_with("/v1/hooks/")) refuse_foreign_origin(request);
  boost::json::value body = boost::json::object{};
  if (!request.body.empty()) body = parse_json_text(request.body);
  static const Principal nobody;
  RequestContext context{request, body, named, who ? *who : nobody, mirrors_, people_, data_, runs_};
  return action.handler(context);
}

HttpAnswer ApiRouter::read(const HttpRequest& request, const Principal& who) {
  const Target target = target_of(request.path, request.query, who, mirrors_);
  const QueryResult told = read_now(target, mirrors_);
  boost::json::object out{{"offset", std::to_string(told.offset)}, {"at", exact_iso_time(told.at)}};
  if (target.read->list) {
    boost::json::array rows;
    for (const KeyedRow& row : told.rows) rows.push_back(row.row);
    out["rows"] = std::move(rows);
  } else {
    out["row"] = told.rows.at(0).row;
  }
  return json_answer(out);
}

std::variant<std::shared_ptr<WebSocketHandler>, HttpAnswer> ApiRouter::upgrade(const HttpRequest& request, HttpServer::Wake wake) {
  try {
    refuse_strange_host(request);
    if (request.path != "/v1/stream") throw NotFound("WebSockets begin at /v1/stream");
    const std::optional<Principal> asker = who(request);
    if (!asker) return Problem{401, "Not let in", "log in first"}.answer();
    if (!request.authorization.starts_with(bearer)) refuse_foreign_origin(request);
    return watches_.begin(*asker, std::move(wake));
  } catch (const std::exception& error) {
    return problem_here(error).answer();
  }
}

}  // namespace tally

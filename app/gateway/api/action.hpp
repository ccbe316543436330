// Table of API actions: every endpoint except the account reads in app/gateway/reads/. Routing, OpenAPI, the API reference and
// the access-control test are all derived from this table.
#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <string>
#include <vector>

#include "app/gateway/http/http_server.hpp"
#include "app/gateway/mirror/mirrors.hpp"
#include "app/gateway/users/users.hpp"
#include "app/gateway/reads/read.hpp"
#include "app/gateway/runs/runs.hpp"
#include "app/gateway/wire/api_read.hpp"

namespace tally {

// The inputs of a handler. The references are valid only during the call.
struct RequestContext {
  const HttpRequest& request;
  const boost::json::value& body;  // an empty object if the request has no body
  const RequestParameters& named;  // the path and query parameters
  const Principal& who;            // has an empty name if the request is unauthenticated
  Mirrors& mirrors;                // read-only copies of the accounts
  Users& users;
  const DataDirectory& data;
  Runs& runs;  // background jobs, such as backtests
};

enum class Access : std::uint8_t {
  no_login,
  any_user,
  operators_and_auditors,
  operators,
  operators_and_owners  // the handler must check that an investor or provider changes only their own data
};

struct Action {
  std::string verb;
  std::string path;         // "/v1/people/{name}"
  std::string description;  // for the API reference
  Access access = Access::operators;
  api::TypePtr request_type;   // null if the request has no body
  api::TypePtr response_type;  // null if the response is an empty object
  std::function<HttpAnswer(RequestContext&)> handler;
  std::vector<Parameter> parameters{};  // query parameters, which the handler finds in RequestContext::named
  bool pages_itself = false;            // the handler applies `limit` and `cursor` itself
  int status = 200;                     // the HTTP status on success, for OpenAPI

  // A GET whose response has the array `rows`. It accepts `limit` and `cursor`. A row's first member is its key.
  bool is_list() const;
};

// Calls the handler, and selects the requested page of a list.
HttpAnswer run_action(const Action& action, const RequestContext& context);

const std::vector<Action>& actions();

// The sections of the table.
std::vector<Action> user_actions();
std::vector<Action> audit_actions();
std::vector<Action> command_actions();
std::vector<Action> webhook_actions();
std::vector<Action> stop_actions();
std::vector<Action> node_actions();
std::vector<Action> run_actions();
std::vector<Action> lifecycle_actions();
std::vector<Action> report_actions();
std::vector<Action> backup_actions();
std::vector<Action> chart_actions();
std::vector<Action> notifier_actions();

struct Forbidden : Failure {  // authenticated but not authorized (HTTP 403)
  using Failure::Failure;
};

HttpAnswer json_answer(const boost::json::value& value, int status = 200);

template <class Response>
HttpAnswer json_response(const Response& response, int status = 200) {
  return json_answer(api::json_of(response), status);
}

template <class Request>
Request parse_body(const RequestContext& context) {
  return api::value_of<Request>(context.body, "$");
}

// The account named in the path. Throws as Mirrors::account_named does.
Symbol account_from_path(const RequestContext& context);

}  // namespace tally

// What can be done through the door beside reading an account: each a row of one table, from which come the routes, OpenAPI, the
// docs and the test of who may do what.
#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <string>
#include <vector>

#include "gateway/http/http_server.hpp"
#include "gateway/mirror/mirrors.hpp"
#include "gateway/people/people.hpp"
#include "gateway/reads/read.hpp"
#include "gateway/runs/runs.hpp"
#include "gateway/wire/api_read.hpp"

namespace tally {

// What a handler works with.
struct RequestContext {
  const HttpRequest& request;
  const boost::json::value& body;  // an empty object where nothing was sent
  const Named& named;
  const Principal& who;  // nobody: an empty name
  Mirrors& mirrors;
  People& people;
  const DataDirectory& data;
  Runs& runs;
};

enum class Access : std::uint8_t {
  anybody,     // without being let in
  everybody,   // who is let in
  all_seeing,  // operators and auditors
  operators,
  some  // whoever it concerns: the handler decides, for what is asked
};

struct Action {
  std::string verb;
  std::string path;  // "/v1/people/{name}"
  std::string what;
  Access whom = Access::operators;
  api::TypePtr takes;  // null: no body
  api::TypePtr gives;  // null: {}
  std::function<HttpAnswer(RequestContext&)> handler;
};

const std::vector<Action>& actions();

// Parts of the table.
std::vector<Action> people_actions();
std::vector<Action> command_actions();
std::vector<Action> stop_actions();
std::vector<Action> node_actions();
std::vector<Action> run_actions();

struct Forbidden : Failure {  // let in, but not to this
  using Failure::Failure;
};

HttpAnswer json_answer(const boost::json::value& value, int status = 200);

template <class Gives>
HttpAnswer json_response(const Gives& gives, int status = 200) {
  return json_answer(api::json_of(gives), status);
}

template <class Takes>
Takes parse_body(const RequestContext& context) {
  return api::value_of<Takes>(context.body, "$");
}

// The account that the path names. Throws NotFound.
Symbol account_in(const RequestContext& context);

}  // namespace tally

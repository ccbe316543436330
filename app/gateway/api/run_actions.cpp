// Endpoints for background runs: backtests, drills and journal checks.
#include <algorithm>

#include "app/gateway/api/action.hpp"
#include "app/gateway/runs/runs.hpp"

namespace tally {
namespace {

struct RunList {
  std::vector<Run> rows;
};
BOOST_DESCRIBE_STRUCT(RunList, (), (rows))

HttpAnswer start_run(RequestContext& context) {
  return json_response(context.runs.start(parse_body<RunAsked>(context), context.who.name, context.request.idempotency_key), 201);
}

HttpAnswer stop_run(RequestContext& context) {
  context.runs.stop(context.named.text("id"));
  return json_answer(boost::json::object{});
}

HttpAnswer remove_run(RequestContext& context) {
  context.runs.remove(context.named.text("id"));
  return json_answer(boost::json::object{});
}

const char* type_of_file(const std::string& name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".json")) return "application/json";
  if (name.ends_with(".csv")) return "text/csv; charset=utf-8";
  return "text/plain; charset=utf-8";
}

// A report contains untrusted text, so it is served in a sandbox: no scripts, forms, cookies or external resources.
HttpAnswer run_file(RequestContext& context) {
  const std::string& name = context.named.text("name");
  return {200,
          type_of_file(name),
          context.runs.content(context.named.text("id"), name),
          {{"Content-Security-Policy",
            "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'"},
           {"Referrer-Policy", "no-referrer"},
           {"Cache-Control", "no-store"}}};
}

}  // namespace

std::vector<Action> run_actions() {
  using api::type_of;
  return {
      {"GET", "/v1/runs", "List background runs (backtests, drills and journal checks)", Access::operators_and_auditors, nullptr,
       type_of<RunList>(), [](RequestContext& context) { return json_response(RunList{context.runs.all()}); }},
      {"POST",
       "/v1/runs",
       "Queue a backtest, drill or journal check",
       Access::operators,
       type_of<RunAsked>(),
       type_of<Run>(),
       start_run,
       {},
       false,
       201},
      {"GET", "/v1/runs/choices", "List the example configurations, data files and drills", Access::operators_and_auditors,
       nullptr, type_of<RunChoices>(), [](RequestContext& context) { return json_response(context.runs.choices()); }},
      {"GET", "/v1/runs/{id}", "Get a run with its output and result", Access::operators_and_auditors, nullptr,
       type_of<RunDetail>(),
       [](RequestContext& context) { return json_response(context.runs.detail(context.named.text("id"))); }},
      {"POST", "/v1/runs/{id}/stop", "Stop a run and keep its partial results", Access::operators, nullptr, nullptr, stop_run},
      {"DELETE", "/v1/runs/{id}", "Delete a run and its files, stopping it first if needed", Access::operators, nullptr, nullptr,
       remove_run},
      {"GET", "/v1/runs/{id}/files/{name}", "Download an output file of a run", Access::operators_and_auditors, nullptr,
       type_of<boost::json::value>(), run_file},
  };
}

}  // namespace tally

// Backtests, drills and checks that are run aside.
#include <algorithm>

#include "gateway/api/action.hpp"
#include "gateway/runs/runs.hpp"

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

// A report is made of what others wrote. In a sandbox it is no page of the console: no script, no form, no cookie, nothing from
// anywhere.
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
      {"GET", "/v1/runs", "What is run aside, and what was: backtests, drills, checks", Access::all_seeing, nullptr,
       type_of<RunList>(), [](RequestContext& context) { return json_response(RunList{context.runs.all()}); }},
      {"POST", "/v1/runs", "Run a backtest, a drill or a check aside, when those before it have ended", Access::operators,
       type_of<RunAsked>(), type_of<Run>(), start_run},
      {"GET", "/v1/runs/choices", "What there is to begin with: configurations, files, drills", Access::all_seeing, nullptr,
       type_of<RunChoices>(), [](RequestContext& context) { return json_response(context.runs.choices()); }},
      {"GET", "/v1/runs/{id}", "One of them, with what it said and found", Access::all_seeing, nullptr, type_of<RunDetail>(),
       [](RequestContext& context) { return json_response(context.runs.detail(context.named.text("id"))); }},
      {"POST", "/v1/runs/{id}/stop", "Stop it, and keep what there is", Access::operators, nullptr, nullptr, stop_run},
      {"DELETE", "/v1/runs/{id}", "Delete it with all that it wrote; what runs is stopped first", Access::operators, nullptr,
       nullptr, remove_run},
      {"GET", "/v1/runs/{id}/files/{name}", "A file that it wrote, as it is", Access::all_seeing, nullptr,
       type_of<boost::json::value>(), run_file},
  };
}

}  // namespace tally

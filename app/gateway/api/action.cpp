// Assembles the table of API actions (HTTP endpoints), and runs one. A list response is paginated here unless its handler does
// so.
#include "app/gateway/api/action.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "app/gateway/api/config_actions.hpp"
#include "app/gateway/api/plan_actions.hpp"
#include "app/gateway/reads/account_access.hpp"
#include "app/gateway/reads/paging.hpp"
#include "app/gateway/reads/target.hpp"

namespace tally {

const std::vector<Action>& actions() {
  static const std::vector<Action> all = [] {
    std::vector<Action> rows;
    for (auto part :
         {user_actions, audit_actions, command_actions, webhook_actions, stop_actions, node_actions, run_actions, report_actions,
          lifecycle_actions, config_actions, chart_actions, notifier_actions, plan_actions, backup_actions})
      for (Action& action : part()) rows.push_back(std::move(action));
    return rows;
  }();
  return all;
}

bool Action::is_list() const {
  return verb == "GET" && response_type &&
         std::ranges::find(response_type->members, "rows", &api::Member::name) != response_type->members.end();
}

HttpAnswer run_action(const Action& action, const RequestContext& context) {
  RequestParameters named = context.named;
  if (action.is_list() || !action.parameters.empty()) {
    const RequestParameters query = query_parameters(context.request.query);
    for (const Parameter& parameter : action.parameters) named.set(parameter.name, query.text(parameter.name));
    for (const char* name : {"limit", "cursor"}) named.set(name, query.text(name));
  }
  RequestContext call{context.request, context.body,  named,        context.who,
                      context.mirrors, context.users, context.data, context.runs};
  HttpAnswer answer = action.handler(call);
  if (!action.is_list() || action.pages_itself || answer.status != 200) return answer;
  boost::json::value body = boost::json::parse(answer.body);
  boost::json::array& listed = body.at("rows").as_array();
  Rows rows;
  for (boost::json::value& row : listed) {
    std::string key = boost::json::serialize(row.as_object().begin()->value());
    rows.push_back({std::move(key), std::move(row)});
  }
  const std::string next = trim_to_page(rows, named, 0);
  listed.clear();
  for (KeyedRow& row : rows) listed.push_back(std::move(row.row));
  if (!next.empty()) body.as_object()["next"] = next;
  answer.body = boost::json::serialize(body);
  return answer;
}

HttpAnswer json_answer(const boost::json::value& value, int status) {
  return {status, "application/json", boost::json::serialize(value), {{"Cache-Control", "no-store"}}};
}

Symbol account_from_path(const RequestContext& context) {
  return accessible_account(context.mirrors, context.who, context.named.text("account"));
}

}  // namespace tally

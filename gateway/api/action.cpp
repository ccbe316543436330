#include "gateway/api/action.hpp"

#include <boost/json.hpp>

namespace tally {

const std::vector<Action>& actions() {
  static const std::vector<Action> all = [] {
    std::vector<Action> rows;
    for (auto part : {people_actions, command_actions, webhook_actions, stop_actions, node_actions, run_actions, report_actions})
      for (Action& action : part()) rows.push_back(std::move(action));
    return rows;
  }();
  return all;
}

HttpAnswer json_answer(const boost::json::value& value, int status) {
  return {status, "application/json", boost::json::serialize(value), {{"Cache-Control", "no-store"}}};
}

Symbol account_in(const RequestContext& context) { return context.mirrors.account_named(context.named.text("account")); }

}  // namespace tally

// The endpoint behind "Back up now". It takes no path, because only the command line may choose where a node writes.
#include <boost/json.hpp>

#include "app/gateway/api/action.hpp"

namespace tally {
namespace {

HttpAnswer start_backup(RequestContext& context) {
  account_from_path(context);
  if (!context.body.is_object() || !context.body.get_object().empty())
    throw BadRequest("a backup takes no fields. To choose its folder, run `tally backup --automatic FOLDER` on the node");
  context.mirrors.journal().ask({{"op", "backup"}});
  return json_answer(boost::json::object{});
}

}  // namespace

std::vector<Action> backup_actions() {
  return {{"POST", "/v1/accounts/{account}/backups", "Start a backup to this node's backup folder. The status shows the result",
           Access::operators, nullptr, nullptr, start_backup}};
}

}  // namespace tally

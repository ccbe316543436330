// The endpoints that start and encrypt this node's backups. They take no path, because only the command line may choose where a
// node writes.
#include <boost/json.hpp>
#include <mutex>

#include "app/gateway/api/action.hpp"
#include "node/storage/recovery_key.hpp"

namespace tally {
namespace {

struct BackupRecoveryKey {
  std::string key;
};
BOOST_DESCRIBE_STRUCT(BackupRecoveryKey, (), (key))

HttpAnswer create_recovery_key(RequestContext& context) {
  account_from_path(context);
  return json_response(BackupRecoveryKey{RecoveryKey::generate().text()});
}

// It replaces no key, because a stolen login could then make the backups unreadable for their owner.
HttpAnswer confirm_recovery_key(RequestContext& context) {
  account_from_path(context);
  if (context.who.by_token) throw Forbidden("an API token cannot set the recovery key. Log in to the console with your password");
  const RecoveryKey key(parse_body<BackupRecoveryKey>(context).key);
  static std::mutex confirming;
  const std::lock_guard lock(confirming);
  if (const RecoveryKey own = recovery_key_of(context.data); !own.empty() && own != key)
    throw Denied("this node has a recovery key already. Only its command line can replace it");
  set_recovery_key(context.data, key);
  try {
    context.mirrors.journal().ask({{"op", "backup"}});
  } catch (const Denied&) {  // the node has no backup folder yet
  }
  return json_answer(boost::json::object{});
}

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
           Access::operators, nullptr, nullptr, start_backup},
          {"POST", "/v1/accounts/{account}/backups/key", "Generate a recovery key. Nothing is stored yet", Access::operators,
           nullptr, api::type_of<BackupRecoveryKey>(), create_recovery_key},
          {"POST", "/v1/accounts/{account}/backups/encryption", "Encrypt this node's backups with a recovery key, if it has none",
           Access::operators, api::type_of<BackupRecoveryKey>(), nullptr, confirm_recovery_key}};
}

}  // namespace tally

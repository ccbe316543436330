#include "node/storage/users/pending_changes.hpp"

#include <algorithm>
#include <set>

namespace tally {

std::vector<UserRecordPtr> pending_user_changes(const UserLogContents& log, Time now) {
  std::vector<UserRecordPtr> pending;
  std::set<std::string_view> decided;
  for (const UserRecordPtr& record : log.records) {
    const UserRecordExtension& extension = record->extension;
    if (extension.decides) decided.insert(*extension.decides);
    if (extension.request && now < extension.request->expires) pending.push_back(record);
  }
  std::erase_if(pending, [&](const UserRecordPtr& record) { return decided.contains(record->id); });
  std::ranges::sort(pending, {}, &UserRecord::clock);
  return pending;
}

}  // namespace tally

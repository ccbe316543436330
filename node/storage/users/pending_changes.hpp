// User changes that await a second operator's approval.
#pragma once

#include "node/storage/users/user_log.hpp"

namespace tally {

// The change_requested records that are not approved, rejected or expired at wall time `now`, oldest first.
std::vector<UserRecordPtr> pending_user_changes(const UserLogContents& log, Time now);

}  // namespace tally

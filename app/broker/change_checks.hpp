// The checks of `tally broker check`, applied to a change of the configuration.
//
// Only a new failure counts. An account that already fails a check, or whose broker is down, can therefore still be repaired.
#pragma once

#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"
#include "persistence/journal.hpp"

namespace tally {

// The broker is contacted only if its file or the products change, and never if it allows only one session. Throws Denied.
void check_broker_change(const DataDirectory& data, const Profile& before, const Profile& after, const Journal& journal,
                         bool contacts_broker);

}  // namespace tally

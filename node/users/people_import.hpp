// Migration of people.json, in which earlier releases kept the users of one node.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "node/users/user_record.hpp"

namespace tally {

// The users, tokens, sessions and unrecorded events of the file. Ids and clocks depend only on the contents. A repeated import
// therefore adds nothing, and a late one cannot undo a removal or revocation that another node has recorded. Throws Damaged.
std::vector<UserRecord> records_of_people_file(const std::filesystem::path& file, const std::string& node);

}  // namespace tally

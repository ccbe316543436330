// Migration of people.json, in which earlier releases kept the users of one node.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "node/storage/users/user_record.hpp"

namespace tally {

// The users, tokens, sessions and unrecorded events of the file. Ids depend only on the contents and the node, so a repeated
// import adds nothing. Clocks are the times in the file, so a late import cannot undo a removal or revocation. Throws Damaged.
std::vector<UserRecord> records_of_people_file(const std::filesystem::path& file, const std::string& node);

}  // namespace tally

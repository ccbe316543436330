// Migration of people.json, in which earlier releases kept the users of one node.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "node/storage/users/user_record.hpp"

namespace tally {

// Converts the file's users, tokens, sessions and unrecorded audit events into user log records. Their ids depend only on the
// contents and the node, so a repeated import adds nothing. They are ordered by the times in the file, so a late import cannot
// undo a later removal or revocation. Throws Damaged.
std::vector<UserRecord> records_of_people_file(const std::filesystem::path& file, const std::string& node);

}  // namespace tally

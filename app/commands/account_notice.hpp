// The notices that keep a user from mistaking one account for another.
#pragma once

#include "node/config/data_directory.hpp"
#include "node/core/where.hpp"

namespace tally {

// If standard error is a terminal, prints the account, its directory and whether it trades real money, unless `command` is known
// to change nothing. `command` is a full name such as "tally risk set". It does not throw, and waits at most a few seconds for a
// node, so that it cannot prevent a halt.
void announce_account(const std::string& command, const Where& where);

// Returns a warning if `data` holds an account with the default demo profile, and otherwise an empty string.
std::string demo_account_warning(const DataDirectory& data);

// Adds the options that selected the account to each `tally ...` in the text, so that a suggested command reaches the same one.
std::string for_same_account(std::string text, const Where& where);
std::string command_for_same_account(const std::string& command, const Where& where);  // for one command without backticks

bool is_demo_account(const DataDirectory& data);  // that account, or the one of `tally demo`

bool changes_account(const std::string& command);  // false only if the command is known not to
std::string full_path(const DataDirectory& data);

}  // namespace tally

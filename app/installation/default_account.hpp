// The choice of an account for a command without --data, on a machine that runs one as a service. A change never goes silently to
// an account that the user may not mean. docs/reference/systemd.md has the rules.
#pragma once

#include "app/commands/parser/command.hpp"
#include "node/core/where.hpp"

namespace tally {

// Sets `where.data` if the command is for a service's account. It may warn, ask in a terminal, or throw CommandFailed. If root
// reaches another user's account in this way, the process continues as that user.
void choose_default_account(const SelectedCommand& command, Where& where);

// For a user with a personal service: warns if the package's service has an account too.
void warn_of_package_service();

}  // namespace tally

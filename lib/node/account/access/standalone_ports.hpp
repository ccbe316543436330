// The journal and the profile of a data directory that belongs to no cluster, opened by this process.
#pragma once

#include "node/account/bundle/account_configuration.hpp"
#include "node/core/where.hpp"

namespace tally {

// Creates the journal if there is none, and waits briefly for a command that has it open. The caller adds `build` and
// `tear_down`. Throws Failure.
AccountConfiguration::Ports standalone_ports(const Where& where);

// AccountConfiguration::start, with its errors as Failure.
void start_standalone(AccountConfiguration& configuration);

}  // namespace tally

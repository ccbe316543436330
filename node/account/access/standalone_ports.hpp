// In-process access to the journal and the profile of a data directory that is not part of a cluster.
#pragma once

#include "node/account/bundle/account_configuration.hpp"
#include "node/core/where.hpp"

namespace tally {

// Creates the journal if it does not exist, and waits briefly if another command has it open. The caller sets the `build` and
// `tear_down` ports. Throws Failure.
AccountConfiguration::Ports standalone_ports(const Where& where);

// Calls AccountConfiguration::start and rethrows its errors as Failure.
void start_standalone(AccountConfiguration& configuration);

}  // namespace tally

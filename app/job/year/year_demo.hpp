// `tally demo --year`: a year of a managed account, played through a real node with ordinary commands.
// This folder is not part of the small demo program that ./run builds first.
#pragma once

#include "app/job/job.hpp"

namespace tally {

// Returns exit_differs if a closing check fails. Throws CommandFailed, also if a command of the year is denied.
int run_year_demo(const RunOptions& options);

}  // namespace tally

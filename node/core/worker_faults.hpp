// Fault injection into workers, for rehearsals (test runs on a shifted clock). Internal.
//
// They are listed in the file "$TALLY_CLOCK_FILE.faults", which only a process on a shifted clock reads, so they cannot reach a
// real account. Each line is `crash NAME`, `hang NAME` or `deadlock NAME`, optionally followed by a process id. A name that ends
// in * is a prefix.
#pragma once

#include <string>

namespace tally {

enum class WorkerFault { none, crash, hang, deadlock };  // only a deadlock outlasts a request to stop

std::string read_worker_faults();
WorkerFault worker_fault_in(const std::string& faults, const std::string& worker);

}  // namespace tally

// tallyd's response to a hung worker that blocks a reload, a leadership transfer or shutdown. A thread cannot be killed, so the
// process re-executes itself, or exits if it was stopping anyway. As after a crash, every acknowledged command is in the journal.
#pragma once

namespace tally {

inline constexpr int exit_worker_hung = 73;

void restart_on_unstoppable_worker(char** arguments);  // pass main()'s argv
void exit_on_unstoppable_worker();

}  // namespace tally

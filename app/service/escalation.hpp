// What tallyd does if a hung worker blocks a reload, a leadership transfer or its shutdown. A thread cannot be killed, so the
// process starts afresh, or exits if it was stopping anyway. As after a crash, every acknowledged command is in the journal.
#pragma once

namespace tally {

inline constexpr int exit_worker_hung = 73;

void restart_on_unstoppable_worker(char** arguments);  // those of main()
void exit_on_unstoppable_worker();

}  // namespace tally

// tallyd's last resort for a hung worker thread. A thread cannot be killed, so the process re-executes itself or exits.
#include "app/service/escalation.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "node/core/worker_supervision.hpp"

namespace tally {

// The restart also ends the child processes, because each is signalled when the thread that started it ends.
void restart_on_unstoppable_worker(char** arguments) {
  while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;  // reap the children from before a restart
  std::error_code unknown;
  on_unstoppable_worker([arguments, program = std::filesystem::read_symlink("/proc/self/exe", unknown)](const std::string& name) {
    spdlog::critical("the worker {} hangs, so tallyd restarts", name);
    std::error_code error;
    for (const auto& file : std::filesystem::directory_iterator("/proc/self/fd", error))
      if (const int number = std::stoi(file.path().filename().string()); number > STDERR_FILENO)
        ::fcntl(number, F_SETFD, FD_CLOEXEC);
    if (!error) ::execv(program.c_str(), arguments);
    std::_Exit(exit_worker_hung);
  });
}

void exit_on_unstoppable_worker() {
  on_unstoppable_worker([](const std::string& name) {
    spdlog::critical("the worker {} hangs, so tallyd exits without it. Every acknowledged command is in the journal", name);
    std::_Exit(exit_worker_hung);
  });
}

}  // namespace tally

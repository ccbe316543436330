// Starts the child process of a console background job (a "run"), with a minimal environment and low priority.
#include "app/gateway/runs/run_process.hpp"

#include <fcntl.h>
#include <grp.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

namespace tally {
namespace {

// Only these variables are passed on, so that a run sees none of the console's secrets.
std::vector<std::string> run_environment() {
  std::vector<std::string> environment;
  for (const char* name : {"PATH", "HOME", "USER", "LANG", "LC_ALL", "TZ", "TZDIR", "TMPDIR", "LD_LIBRARY_PATH"})
    if (const char* value = std::getenv(name)) environment.push_back(std::string(name) + '=' + value);
  return environment;
}

void lower_priority() {
  constexpr int of_process = 1, best_effort_last = (2 << 13) | 7;  // from linux/ioprio.h
  ::setpriority(PRIO_PROCESS, 0, 10);
  ::syscall(SYS_ioprio_set, of_process, 0, best_effort_last);
  const int score = ::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
  if (score >= 0 && ::write(score, "1000", 4) != 4) {
    // Not fatal: the process keeps its default score.
  }
}

ChildOptions run_child_options(const std::filesystem::path& folder, const RunProcess::Output& output) {
  struct stat owner {};
  if (::stat(folder.c_str(), &owner) != 0) throw std::system_error(errno, std::generic_category(), folder.string());
  const bool changes_owner = ::geteuid() == 0 && owner.st_uid != 0;
  const auto prepare = [folder, changes_owner, user = owner.st_uid, group = owner.st_gid] {
    if (changes_owner && (::setgroups(0, nullptr) != 0 || ::setgid(group) != 0 || ::setuid(user) != 0)) return false;
    lower_priority();
    std::signal(SIGPIPE, SIG_DFL);
    return ::chdir(folder.c_str()) == 0;
  };
  return {.out = output.out,
          .error = output.error,
          .truncate = true,
          .own_process_group = true,
          .close_other_files = true,  // including the sockets of the console's server
          .environment = run_environment(),
          .prepare = prepare};
}

}  // namespace

RunProcess::RunProcess(const std::vector<std::string>& command, const std::filesystem::path& folder, const Output& output)
    : child_(command, run_child_options(folder, output)) {}

}  // namespace tally

#include "app/terminal_user.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>
#include <string>

namespace tally {
namespace {

struct ProcessStatus {
  std::string name;
  pid_t parent = 0;
  pid_t group = -1;
};

// The default values if the process is not visible, such as the one that started a command in a container.
ProcessStatus status_of(pid_t process) {
  std::string line;  // "12 (name) S parent group ...", and the name may contain anything
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), line);
  const std::size_t open = line.find('('), close = line.rfind(')');
  if (close == std::string::npos) return {};
  ProcessStatus status{line.substr(open + 1, close - open - 1)};
  char state = 0;
  std::istringstream(line.substr(close + 1)) >> state >> status.parent >> status.group;
  return status;
}

// These run one command and wait for it. Their own parent shows who gave that command.
bool is_wrapper(const ProcessStatus& process) {
  constexpr std::array names{"sudo", "doas", "su", "runuser", "time", "timeout"};
  return std::ranges::find(names, process.name) != names.end();
}

bool has_controlling_terminal() { return ::tcgetpgrp(STDIN_FILENO) >= 0; }

bool shares_standard_input(pid_t process) {
  struct stat ours {};
  struct stat theirs {};
  return ::fstat(STDIN_FILENO, &ours) == 0 && ::stat(("/proc/" + std::to_string(process) + "/fd/0").c_str(), &theirs) == 0 &&
         ours.st_rdev == theirs.st_rdev;
}

}  // namespace

bool can_prompt() { return ::isatty(STDIN_FILENO) == 1; }

bool is_in_foreground() {
  if (!can_prompt() || ::isatty(STDERR_FILENO) != 1) return false;
  return !has_controlling_terminal() || ::tcgetpgrp(STDIN_FILENO) == ::getpgrp();
}

bool is_person_typing() {
  if (!is_in_foreground()) return false;

  // An interactive shell gives each command a process group of its own. A script's commands stay in the script's group.
  ProcessStatus command{"", ::getppid(), ::getpgrp()}, caller = status_of(command.parent);
  while (is_wrapper(caller)) {
    command = caller;
    caller = status_of(command.parent);
  }
  // Without job control, groups tell nothing. A program that has opened a terminal only for this command means to type into it.
  if (!has_controlling_terminal() && !is_wrapper(command)) return !shares_standard_input(command.parent);
  return command.group != caller.group;
}

}  // namespace tally

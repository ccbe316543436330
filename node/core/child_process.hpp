// A child process, owned by this object. Internal: not part of the library's supported interface.
//
// The destructor kills and reaps the child. The kernel also signals the child when the thread that started it ends, so that
// thread must outlive it.
#pragma once

#include <sys/types.h>

#include <csignal>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace tally {

struct ChildOptions {
  // Files that standard output and standard error are appended to; they may be the same file. Standard input is then /dev/null.
  // If both are empty, the child inherits all three streams.
  std::filesystem::path out{}, error{};
  bool truncate = false;                                  // empty these files first
  int death_signal = SIGKILL;                             // sent to the child when the starting thread ends
  bool own_process_group = false;                         // the whole group is killed when the child ends
  bool close_other_files = false;                         // inherit no file descriptor above last_inherited_file
  std::optional<std::vector<std::string>> environment{};  // NAME=VALUE; inherited if unset
  // Runs first in the child, and may call only async-signal-safe functions. If it returns false, the child exits with code 126.
  std::function<bool()> prepare{};
  unsigned last_inherited_file = 2;
};

class ChildProcess {
 public:
  // Runs the program command[0] with no signal blocked. The exit code is 127 if it cannot be executed. All constructors throw
  // std::system_error.
  ChildProcess(const std::vector<std::string>& command, const ChildOptions& options);
  // Appends standard output and standard error to `output`.
  ChildProcess(const std::vector<std::string>& command, const std::filesystem::path& output);
  // Runs `body` in a copy of this process, which must have only one thread. `body` returns the exit code.
  explicit ChildProcess(const std::function<int()>& body);
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  bool running();           // also true while it is frozen
  void wait();              // until it has ended
  void signal(int number);  // does nothing after it has ended
  bool freeze();            // SIGSTOP; false if it has not stopped within a second

  // These three wait for the child to end and return ended().
  std::string kill();                     // SIGKILL
  std::string terminate(int timeout_ms);  // SIGTERM, then SIGKILL after the timeout
  std::string stop(int timeout_ms);       // like terminate(), but resumes a frozen child first

  // "exit 0" or "signal 9"; "lost" if it was reaped elsewhere; empty until its end has been observed.
  const std::string& ended() const { return ended_; }
  // The exit code, or the negated number of the signal that ended it. Zero until its end has been observed.
  int code() const { return code_; }

  std::uint64_t resident_bytes() const;  // 0 after it has ended

 private:
  void start(const ChildOptions& options, const std::function<int()>& body);
  bool reap(int wait_flags);

  pid_t pid_ = 0;
  bool own_process_group_ = false;
  std::string ended_;
  int code_ = 0;
};

// The directory of the running program, which holds both tally and tallyd.
std::filesystem::path program_directory();

}  // namespace tally

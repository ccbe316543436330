#include "node/core/child_process.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <fstream>
#include <system_error>
#include <thread>

#include "persistence/open_file.hpp"

namespace tally {
namespace {

constexpr int child_setup_failed = 126, child_exec_failed = 127;
constexpr std::chrono::milliseconds child_poll_interval{5};

std::vector<char*> exec_array_of(const std::vector<std::string>& words) {
  std::vector<char*> array;
  for (const std::string& word : words) array.push_back(const_cast<char*>(word.c_str()));  // NOLINT: exec does not write to them
  array.push_back(nullptr);
  return array;
}

bool redirect_standard_streams(const OpenFile& out, const OpenFile& error) {
  return ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO) >= 0 && ::dup2(out.number(), STDOUT_FILENO) >= 0 &&
         ::dup2(error.number(), STDERR_FILENO) >= 0;
}

}  // namespace

// Everything is allocated before the fork, because the child may call only async-signal-safe functions until it executes.
ChildProcess::ChildProcess(const std::vector<std::string>& command, const ChildOptions& options) {
  const std::vector<char*> arguments = exec_array_of(command);
  const std::vector<char*> environment = options.environment ? exec_array_of(*options.environment) : std::vector<char*>{};
  const bool redirects = !options.out.empty() || !options.error.empty();
  const int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | (options.truncate ? O_TRUNC : 0);
  const OpenFile out = redirects ? OpenFile(options.out, flags) : OpenFile();
  const OpenFile error = redirects ? OpenFile(options.error, flags) : OpenFile();
  start(options, [&] {
    sigset_t none;
    sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    if (redirects && !redirect_standard_streams(out, error)) return child_setup_failed;
    if (options.close_other_files) ::syscall(SYS_close_range, options.last_inherited_file + 1, ~0U, 0U);
    ::execve(arguments[0], arguments.data(), options.environment ? environment.data() : environ);
    return child_exec_failed;
  });
}

ChildProcess::ChildProcess(const std::vector<std::string>& command, const std::filesystem::path& output)
    : ChildProcess(command, ChildOptions{.out = output, .error = output}) {}

ChildProcess::ChildProcess(const std::function<int()>& body) { start({}, body); }

ChildProcess::~ChildProcess() { kill(); }

void ChildProcess::start(const ChildOptions& options, const std::function<int()>& body) {
  own_process_group_ = options.own_process_group;
  const pid_t parent = ::getpid();
  pid_ = ::fork();
  if (pid_ < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (own_process_group_) ::setpgid(pid_, pid_);  // in both processes, because either may run first
  if (pid_ > 0) return;

  [&]() noexcept {  // an exception must not unwind into the child's copy of the caller
    if (options.prepare && !options.prepare()) ::_exit(child_setup_failed);
    ::prctl(PR_SET_PDEATHSIG, options.death_signal);         // after prepare(), because setuid clears it
    if (::getppid() != parent) ::_exit(child_setup_failed);  // the parent ended before the signal was set
    ::_exit(body());
  }();
}

// The group is killed before the child is reaped. Until then, no other process can be given its id.
bool ChildProcess::reap(int wait_flags) {
  if (!ended_.empty()) return true;
  siginfo_t info{};
  int result = 0;
  do result = ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOWAIT | wait_flags);
  while (result < 0 && errno == EINTR);
  if (result == 0 && info.si_pid == 0) return false;
  if (own_process_group_) ::kill(-pid_, SIGKILL);
  if (result < 0) {
    ended_ = "lost";
    return true;
  }
  ::waitpid(pid_, nullptr, WNOHANG);
  const bool exited = info.si_code == CLD_EXITED;
  code_ = exited ? info.si_status : -info.si_status;
  ended_ = (exited ? "exit " : "signal ") + std::to_string(info.si_status);
  return true;
}

bool ChildProcess::running() { return !reap(WNOHANG); }

void ChildProcess::wait() { reap(0); }

void ChildProcess::signal(int number) {
  if (running()) ::kill(pid_, number);
}

std::string ChildProcess::kill() {
  signal(SIGKILL);
  wait();
  return ended_;
}

std::string ChildProcess::terminate(int timeout_ms) {
  signal(SIGTERM);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  while (running() && std::chrono::steady_clock::now() < deadline) std::this_thread::sleep_for(child_poll_interval);
  return kill();
}

std::string ChildProcess::stop(int timeout_ms) {
  signal(SIGCONT);
  return terminate(timeout_ms);
}

// In /proc/PID/stat, the state follows the program's name, which is in parentheses.
bool ChildProcess::freeze() {
  signal(SIGSTOP);
  for (int round = 0; round < 200 && running(); ++round) {
    std::ifstream in("/proc/" + std::to_string(pid_) + "/stat");
    std::string line;
    std::getline(in, line);
    if (const auto name = line.rfind(") "); name != std::string::npos && line.substr(name + 2, 1) == "T") return true;
    std::this_thread::sleep_for(child_poll_interval);
  }
  return false;
}

std::uint64_t ChildProcess::resident_bytes() const {
  if (!ended_.empty()) return 0;
  std::ifstream in("/proc/" + std::to_string(pid_) + "/statm");
  std::uint64_t total = 0, resident = 0;
  in >> total >> resident;
  return resident * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

std::filesystem::path program_directory() { return std::filesystem::read_symlink("/proc/self/exe").parent_path(); }

}  // namespace tally

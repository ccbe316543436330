// A child process that is driven through its standard streams. Internal: not part of the library's supported interface.
//
// Every call has a deadline and a bound on what it reads, so a child that hangs or floods its output cannot stop the caller.
// The destructor kills the child and its process group. Without a death signal, the child learns of the end of this process only
// by the end of its input.
#pragma once

#include <chrono>
#include <memory>
#include <stop_token>
#include <string_view>

#include "node/core/child_process.hpp"
#include "node/core/wakeup.hpp"

namespace tally {

// The executable that a shell would run for `name` in `directory`. Empty if there is none.
std::filesystem::path find_executable(const std::string& name, const std::filesystem::path& directory = ".");

inline constexpr int passed_file_number = 3;

struct PipedOptions {
  std::filesystem::path directory = ".";                  // the child's working directory
  std::optional<std::vector<std::string>> environment{};  // NAME=VALUE; inherited if unset
  std::size_t output_bytes_max = std::size_t{1} << 20;    // per call
  int death_signal = 0;                                   // as in ChildOptions
  std::stop_token stop{};                                 // a stop request makes a waiting call time out quickly
  std::function<void()> beat{};                           // heartbeat callback, called while a call waits
  int passed_file = -1;                                   // a descriptor that the child gets as passed_file_number
};

enum class PipeOutcome : std::uint8_t { done, ended, timed_out, flooded };

struct PipeResponse {
  PipeOutcome outcome = PipeOutcome::done;
  std::string output;  // standard output
  std::string errors;  // standard error, since the previous call
};

class PipedProcess {
 public:
  static constexpr std::size_t error_bytes_max = std::size_t{1} << 20;  // per call

  // Throws std::runtime_error if command[0] is not found, or the process cannot be started.
  PipedProcess(std::vector<std::string> command, PipedOptions options);
  ~PipedProcess();
  PipedProcess(const PipedProcess&) = delete;
  PipedProcess& operator=(const PipedProcess&) = delete;

  // Writes `input`, and reads until the output contains a whole line.
  PipeResponse request(std::string_view input, std::chrono::milliseconds timeout);
  // Writes `input`, closes standard input, and reads until the child exits. The outcome is `done` if its exit code is zero.
  PipeResponse finish(std::string_view input, std::chrono::milliseconds timeout);
  // Only writes, and may run while another thread is in a request() without input. Returns false if not all was written.
  bool write(std::string_view input, std::chrono::milliseconds timeout);
  // Sleeps until there may be output, `wakeup` is notified, or the timeout has passed.
  void await_output(const Wakeup& wakeup, std::chrono::milliseconds timeout) const;

  // "exit 1" or "signal 9", once a call has seen the child end.
  const std::string& ended() const { return child_->ended(); }

 private:
  struct Streams;
  PipeResponse pump(std::string_view input, std::chrono::milliseconds timeout, bool until_exit);

  std::size_t output_bytes_max_;
  std::stop_token stop_;
  std::function<void()> heartbeat_;
  std::unique_ptr<Streams> streams_;
  std::unique_ptr<ChildProcess> child_;
};

}  // namespace tally

// Runs a child process and exchanges data over its standard streams, with a deadline and a size limit on every call.
#include "node/core/piped_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <sstream>
#include <system_error>

namespace tally {
namespace {

// Both ends of one of the child's streams.
class StreamEnds {
 public:
  // Standard input is a socket, so that writing to a dead child raises no SIGPIPE. The outputs are pipes, so that the child can
  // open /dev/stdout.
  explicit StreamEnds(bool input) {
    const int result =
        input ? ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends_.data()) : ::pipe2(ends_.data(), O_CLOEXEC);
    if (result != 0) throw std::system_error(errno, std::generic_category(), "cannot create a pipe");
    ::fcntl(parent_fd(), F_SETFL, O_NONBLOCK);
  }
  ~StreamEnds() {
    close_parent_fd();
    close_child_fd();
  }
  StreamEnds(const StreamEnds&) = delete;
  StreamEnds& operator=(const StreamEnds&) = delete;

  int parent_fd() const { return ends_[0]; }
  int child_fd() const { return ends_[1]; }
  void close_parent_fd() { close(ends_[0]); }
  void close_child_fd() { close(ends_[1]); }

  // Appends what is available, up to one byte beyond `bytes_max`.
  void read_into(std::string& text, std::size_t bytes_max) {
    std::array<char, 65'536> buffer;
    while (parent_fd() >= 0 && text.size() <= bytes_max) {
      const ssize_t count = ::read(parent_fd(), buffer.data(), std::min(buffer.size(), bytes_max + 1 - text.size()));
      if (count > 0) text.append(buffer.data(), static_cast<std::size_t>(count));
      if (count < 0 && (errno == EAGAIN || errno == EINTR)) return;
      if (count <= 0) close_parent_fd();
    }
  }

  void write_from(std::string_view& text) {
    if (text.empty() || parent_fd() < 0) return;
    const ssize_t count = ::send(parent_fd(), text.data(), text.size(), MSG_NOSIGNAL);
    if (count >= 0) text.remove_prefix(static_cast<std::size_t>(count));
    if (count < 0 && errno != EAGAIN && errno != EINTR) close_parent_fd();
  }

 private:
  static void close(int& end) {
    if (end >= 0) ::close(end);
    end = -1;
  }

  std::array<int, 2> ends_{-1, -1};
};

bool is_executable_file(const std::filesystem::path& file) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored) && ::access(file.c_str(), X_OK) == 0;
}

}  // namespace

std::filesystem::path find_executable(const std::string& name, const std::filesystem::path& directory) {
  if (name.find('/') != std::string::npos)
    return is_executable_file(directory / name) ? std::filesystem::absolute(directory / name) : std::filesystem::path();
  const char* const search = std::getenv("PATH");
  std::istringstream folders(search ? search : "/usr/local/bin:/usr/bin:/bin");
  for (std::string folder; std::getline(folders, folder, ':');)
    if (const auto file = std::filesystem::path(folder) / name; !folder.empty() && is_executable_file(file))
      return std::filesystem::absolute(file);
  return {};
}

struct PipedProcess::Streams {
  StreamEnds input{true};
  StreamEnds output{false};
  StreamEnds errors{false};
};

PipedProcess::PipedProcess(std::vector<std::string> command, PipedOptions options)
    : output_bytes_max_(options.output_bytes_max),
      stop_(options.stop),
      heartbeat_(options.beat),
      streams_(std::make_unique<Streams>()) {
  const std::filesystem::path executable = find_executable(command.at(0), options.directory);
  if (executable.empty())
    throw std::runtime_error("cannot find the program '" + command[0] + "'. Install it, or give its full path");
  command[0] = executable.string();
  ChildOptions child{.death_signal = options.death_signal,
                     .own_process_group = true,
                     .close_other_files = true,
                     .environment = std::move(options.environment)};
  if (options.passed_file >= 0) child.last_inherited_file = passed_file_number;
  child.prepare = [&] {
    return ::dup2(streams_->input.child_fd(), STDIN_FILENO) >= 0 && ::dup2(streams_->output.child_fd(), STDOUT_FILENO) >= 0 &&
           ::dup2(streams_->errors.child_fd(), STDERR_FILENO) >= 0 && ::chdir(options.directory.c_str()) == 0 &&
           (options.passed_file < 0 ||
            (::dup2(options.passed_file, passed_file_number) >= 0 && ::fcntl(passed_file_number, F_SETFD, 0) == 0));
  };
  child_ = std::make_unique<ChildProcess>(command, child);
  for (StreamEnds* stream : {&streams_->input, &streams_->output, &streams_->errors}) stream->close_child_fd();
}

PipedProcess::~PipedProcess() = default;

PipeResponse PipedProcess::request(std::string_view input, std::chrono::milliseconds timeout) {
  return pump(input, timeout, false);
}

PipeResponse PipedProcess::finish(std::string_view input, std::chrono::milliseconds timeout) {
  return pump(input, timeout, true);
}

bool PipedProcess::write(std::string_view input, std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  StreamEnds& in = streams_->input;
  for (in.write_from(input); !input.empty(); in.write_from(input)) {
    if (in.parent_fd() < 0 || std::chrono::steady_clock::now() >= deadline) return false;
    pollfd watched{in.parent_fd(), POLLOUT, 0};
    ::poll(&watched, 1, 20);
  }
  return true;
}

void PipedProcess::await_output(const Wakeup& wakeup, std::chrono::milliseconds timeout) const {
  constexpr std::chrono::milliseconds exit_poll{10};  // a child that has closed its output is about to end
  auto& [in, out, errors] = *streams_;
  wakeup.wait(out.parent_fd() < 0 ? exit_poll : timeout, {out.parent_fd(), errors.parent_fd()});
}

PipeResponse PipedProcess::pump(std::string_view input, std::chrono::milliseconds timeout, bool until_exit) {
  constexpr int poll_ms = 20;  // poll() misses a child's exit if its own children keep the pipes open
  constexpr std::chrono::milliseconds timeout_after_stop{200};
  const auto began = std::chrono::steady_clock::now();
  auto& [in, out, errors] = *streams_;
  PipeResponse response;
  const auto finish_with = [&](PipeOutcome outcome) {
    response.outcome = outcome;
    return std::move(response);
  };
  for (;;) {
    const bool running = child_->running();  // before reading, so that its last output is not missed
    in.write_from(input);
    if (until_exit && input.empty()) in.close_parent_fd();
    const std::size_t previous_size = response.output.size();
    out.read_into(response.output, output_bytes_max_);
    errors.read_into(response.errors, error_bytes_max);
    if (response.output.size() > output_bytes_max_ || response.errors.size() > error_bytes_max)
      return finish_with(PipeOutcome::flooded);
    if (!until_exit && response.output.find('\n', previous_size) != std::string::npos) return finish_with(PipeOutcome::done);
    if (!running) return finish_with(until_exit && child_->ended() == "exit 0" ? PipeOutcome::done : PipeOutcome::ended);
    if (stop_.stop_requested()) timeout = std::min(timeout, timeout_after_stop);
    if (std::chrono::steady_clock::now() >= began + timeout) return finish_with(PipeOutcome::timed_out);
    if (heartbeat_) heartbeat_();
    std::array<pollfd, 3> watched{
        {{input.empty() ? -1 : in.parent_fd(), POLLOUT, 0}, {out.parent_fd(), POLLIN, 0}, {errors.parent_fd(), POLLIN, 0}}};
    ::poll(watched.data(), watched.size(), poll_ms);
  }
}

}  // namespace tally

// Supervision of one child process of tallyd. A thread runs the current plan (the desired command line), and restarts the process
// with a back-off if it exits or its heartbeat stops.
#include "app/service/supervised_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "messages/utf8.hpp"
#include "node/core/child_process.hpp"
#include "node/core/worker_supervision.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds restart_pause_min{250}, restart_pause_max{30'000};
constexpr std::chrono::seconds process_stable_after{45};    // longer than an adapter may take to fail its start
constexpr std::chrono::milliseconds process_exit_poll{10};  // after the child closes its files, until it exits
constexpr int process_stop_ms = 3'000;

// A pipe whose lines go to a rotating file. It stays unused if there is no file.
class ProcessLog {
 public:
  explicit ProcessLog(const std::filesystem::path& file) : logger_("") {
    if (file.empty()) return;
    logger_.sinks().push_back(std::make_shared<spdlog::sinks::rotating_file_sink_mt>(file.string(), std::size_t{8} << 20, 2));
    logger_.set_pattern("%v");
    if (::pipe2(pipe_.data(), O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), "pipe");
  }
  ~ProcessLog() {
    for (const int end : pipe_) ::close(end);
  }
  ProcessLog(const ProcessLog&) = delete;
  ProcessLog& operator=(const ProcessLog&) = delete;

  // Called in the child.
  bool redirect() const { return pipe_[1] < 0 || (::dup2(pipe_[1], STDOUT_FILENO) >= 0 && ::dup2(pipe_[1], STDERR_FILENO) >= 0); }

  int descriptor() const { return pipe_[0]; }

  void drain_to_file() {
    constexpr std::size_t line_max = 4'096;
    if (pollfd readable{pipe_[0], POLLIN, 0}; ::poll(&readable, 1, 0) <= 0) return;
    std::string bytes(65'536, '\0');  // a pipe's capacity
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(::read(pipe_[0], bytes.data(), bytes.size()), 0)));
    for (const char byte : bytes) {
      if (byte != '\n') line_ += byte;
      if (line_.empty() || (byte != '\n' && line_.size() < line_max)) continue;
      logger_.info("{}", line_);
      last_line_ = std::exchange(line_, {});
    }
    logger_.flush();
  }

  std::string last_line() const { return as_utf8(last_line_.substr(0, 500)); }

 private:
  spdlog::logger logger_;
  std::array<int, 2> pipe_{-1, -1};
  std::string line_, last_line_;
};

}  // namespace

SupervisedProcess::SupervisedProcess(std::string name, std::filesystem::path log, std::function<void()> before_start)
    : name_(std::move(name)), log_(std::move(log)), before_start_(std::move(before_start)) {}

SupervisedProcess::~SupervisedProcess() {
  {
    const std::lock_guard lock(mutex_);
    shutting_down_ = plan_changed_ = true;
  }
  changed_.notify_all();
  wakeup_.notify();
  if (thread_.joinable()) thread_.join();
}

void SupervisedProcess::plan(const std::optional<ProcessPlan>& plan) {
  const std::lock_guard lock(mutex_);
  if (plan == plan_) return;
  if (!thread_.joinable()) thread_ = std::thread([this] { supervise(); });
  plan_ = plan;
  plan_changed_ = true;
  status_.planned = plan.has_value();
  status_.failures = 0;
  changed_.notify_all();
  wakeup_.notify();
}

void SupervisedProcess::kill_unresponsive(int pid) {
  const std::lock_guard lock(mutex_);
  if (pid != 0 && pid == status_.pid) unresponsive_ = true;
  wakeup_.notify();
}

SupervisedProcess::Status SupervisedProcess::status() const {
  const std::lock_guard lock(mutex_);
  Status status = status_;
  status.is_silent = status.is_silent || std::chrono::steady_clock::now() < silence_reported_until_;
  return status;
}

// Keeps reporting a hung process for twice the five seconds that the workers may need to notice it and raise an alert.
void SupervisedProcess::mark_as_hung() {
  const std::lock_guard lock(mutex_);
  silence_reported_until_ = std::chrono::steady_clock::now() + std::chrono::seconds(10);
}

void SupervisedProcess::wait_for_old_process_exit() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return !plan_changed_; });
}

void SupervisedProcess::supervise() {
  const auto has_plan_changed = [this] { return plan_changed_; };
  for (std::unique_lock lock(mutex_); !shutting_down_;) {
    plan_changed_ = unresponsive_ = false;
    changed_.notify_all();
    if (!plan_) {
      changed_.wait(lock, has_plan_changed);
      continue;
    }
    const ProcessPlan current = *plan_;
    lock.unlock();
    const std::string end = run(current);
    lock.lock();
    status_.pid = 0;
    status_.workers.clear();
    status_.is_silent = false;
    wake_workers("processes");
    if (plan_changed_) continue;
    const auto pause = std::min(restart_pause_min * (1 << std::min(status_.failures++, 8)), restart_pause_max);
    status_.last_failure = unresponsive_ ? "it did not respond" : end;
    ++status_.restarts;
    spdlog::warn("{} ended ({}); restarting it in {} ms", name_, status_.last_failure, pause.count());
    changed_.wait_for(lock, pause, has_plan_changed);
  }
}

// Returns how the process ended. A process with a log file gets its own process group, so that Ctrl-C does not reach it and
// tallyd controls the shutdown order.
std::string SupervisedProcess::run(const ProcessPlan& plan) {
  try {
    if (before_start_) before_start_();
    std::vector<std::string> command{(program_directory() / "tally").string()};
    command.insert(command.end(), plan.arguments.begin(), plan.arguments.end());
    ProcessLog output(log_);
    const bool has_log = !log_.empty();
    ChildOptions options{.death_signal = has_log && !plan.gets_sigterm_if_orphaned ? SIGKILL : SIGTERM,
                         .own_process_group = has_log,
                         .close_other_files = true};
    HeartbeatReceiver heartbeat;
    options.environment = HeartbeatReceiver::child_environment();
    options.last_inherited_file = HeartbeatReceiver::child_descriptor;
    options.prepare = [&] {
      return output.redirect() && heartbeat.attach() && (plan.directory.empty() || ::chdir(plan.directory.c_str()) == 0);
    };
    ChildProcess child(command, options);
    heartbeat.release_child_end();
    spdlog::info("started {} as process {}{}", name_, child.pid(), has_log ? ", with the log " + log_.string() : "");
    const auto started_at = std::chrono::steady_clock::now();
    while (child.running() && update_status_and_continue(child.pid(), started_at, heartbeat)) {
      wakeup_.wait(heartbeat.descriptor() < 0 ? process_exit_poll : HeartbeatReceiver::check_interval,
                   {output.descriptor(), heartbeat.descriptor()});
      output.drain_to_file();
      if (std::string failure = heartbeat.receive(); !failure.empty()) {
        if (!heartbeat.is_overdue()) mark_as_hung();
        return failure;  // ChildProcess's destructor kills the child
      }
    }
    const std::string end = child.terminate(process_stop_ms);
    output.drain_to_file();
    return child.code() > 0 && !output.last_line().empty() ? end + ", " + output.last_line() : end;
  } catch (const std::exception& error) {
    return error.what();
  }
}

bool SupervisedProcess::update_status_and_continue(int pid, std::chrono::steady_clock::time_point started_at,
                                                   const HeartbeatReceiver& heartbeat) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(status_.pid, pid) != pid) wake_workers("processes");
  status_.workers = heartbeat.workers();
  status_.is_silent = heartbeat.is_overdue();
  if (std::chrono::steady_clock::now() - started_at > process_stable_after) status_.failures = 0;
  return !plan_changed_ && !unresponsive_;
}

}  // namespace tally

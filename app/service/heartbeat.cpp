// Liveness checks between processes: child processes send heartbeats to tallyd, and tallyd pings the systemd watchdog.
#include "app/service/heartbeat.hpp"

#include <fcntl.h>
#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <cstdlib>
#include <utility>

#include "node/core/worker_supervision.hpp"

namespace tally {
namespace {

constexpr const char* heartbeat_variable = "TALLY_HEARTBEAT";
constexpr std::chrono::seconds heartbeat_interval{2}, heartbeat_silence_max{15};

// Never blocks. The heartbeat is dropped if tallyd is not reading.
void send_heartbeat() {
  const std::string report = boost::json::serialize(health_json({.node = "", .workers = worker_statuses()}));
  ::send(HeartbeatReceiver::child_descriptor, report.data(), report.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
}

class Watchdog {
 public:
  void operator()() {
    const auto now = std::chrono::steady_clock::now();
    for (const WorkerHealth& worker : worker_statuses()) {
      if (!worker.critical || worker.state != "silent") continue;
      if (!silent_since_) {
        spdlog::error("the worker {} does not respond. Unless it recovers, tallyd is restarted", worker.name);
        silent_since_ = now;
      }
      if (now - *silent_since_ >= std::chrono::minutes(2)) escalate_hung_worker(worker.name);
      return;
    }
    silent_since_.reset();
    ::sd_notify(0, "WATCHDOG=1");
  }

 private:
  std::optional<std::chrono::steady_clock::time_point> silent_since_;
};

}  // namespace

std::unique_ptr<Worker> start_child_heartbeat() {
  if (!std::getenv(heartbeat_variable)) return nullptr;
  ::unsetenv(heartbeat_variable);
  if (::fcntl(HeartbeatReceiver::child_descriptor, F_SETFD, FD_CLOEXEC) != 0) return nullptr;
  return std::make_unique<Worker>(WorkerOptions{.name = "heartbeat", .step = send_heartbeat, .interval = heartbeat_interval});
}

std::unique_ptr<Worker> start_watchdog() {
  std::uint64_t timeout_us = 0;
  if (::sd_watchdog_enabled(0, &timeout_us) <= 0) timeout_us = UINT64_MAX;
  const std::chrono::milliseconds interval(std::clamp<std::uint64_t>(timeout_us / 4'000, 10, 10'000));
  return std::make_unique<Worker>(
      WorkerOptions{.name = "watchdog", .step = Watchdog(), .interval = interval, .consequence = "systemd may restart tallyd"});
}

HeartbeatReceiver::HeartbeatReceiver() {
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends_.data()) != 0)
    throw std::system_error(errno, std::generic_category(), "socketpair");
}

HeartbeatReceiver::~HeartbeatReceiver() {
  for (const int end : ends_) ::close(end);
}

std::vector<std::string> HeartbeatReceiver::child_environment() {
  std::vector<std::string> variables{std::string(heartbeat_variable) + "=1"};
  for (char** variable = environ; *variable; ++variable) variables.emplace_back(*variable);
  return variables;
}

bool HeartbeatReceiver::attach() const {
  return ::dup2(ends_[1], child_descriptor) >= 0 && ::fcntl(child_descriptor, F_SETFD, 0) == 0;
}

void HeartbeatReceiver::release_child_end() { ::close(std::exchange(ends_[1], -1)); }

std::string HeartbeatReceiver::receive() {
  // Cap the elapsed time. A longer gap means that tallyd was suspended too, so the child had no chance to report.
  const auto now = std::chrono::steady_clock::now();
  silence_ += std::min<std::chrono::nanoseconds>(now - std::exchange(checked_at_, now), check_interval);
  for (std::array<char, 32'768> bytes{}; ends_[0] >= 0;) {
    const ssize_t size = ::recv(ends_[0], bytes.data(), bytes.size(), MSG_DONTWAIT);
    if (size == 0) ::close(std::exchange(ends_[0], -1));
    if (size <= 0) break;
    silence_ = {};
    const std::string_view report(bytes.data(), static_cast<std::size_t>(size));
    if (report == last_report_) continue;
    last_report_ = report;
    boost::json::error_code truncated;
    const boost::json::value parsed = boost::json::parse(last_report_, truncated);
    if (parsed.is_object()) workers_ = health_in(parsed.get_object()).workers;
    // Covered by the process's status.
    std::erase_if(workers_, [](const WorkerHealth& worker) { return worker.name == "heartbeat"; });
  }
  if (silence_ >= heartbeat_silence_max) return "it did not respond";
  const auto silent = std::ranges::find(workers_, "silent", &WorkerHealth::state);
  return silent == workers_.end() ? "" : "its worker " + silent->name + " did not respond";
}

}  // namespace tally

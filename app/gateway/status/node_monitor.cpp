// Polls the node's health report for the console, on a background thread.
#include "app/gateway/status/node_monitor.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "actors/host/live/build_version.hpp"
#include "node/core/release_check.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds node_poll_interval{250}, idle_node_poll_interval{10'000};
constexpr int node_health_timeout_seconds = 3;  // after this, a hung node counts as unreachable

}  // namespace

NodeMonitor::NodeMonitor(std::filesystem::path control_socket)
    : socket_(std::move(control_socket)), modes_(socket_.parent_path() / "console" / "modes") {
  worker_.start({.name = "node-monitor",
                 .step = [this] { poll(); },
                 .interval = idle_node_poll_interval,
                 .consequence = "the console's status is out of date"});
}

void NodeMonitor::resume(std::chrono::milliseconds timeout) {
  console_idle_ = false;
  if (latest().health->cluster.empty()) worker_.flush(timeout);
}

NodeStatus NodeMonitor::latest() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

void NodeMonitor::announce_console(std::string url) {
  const std::lock_guard lock(mutex_);
  console_ = std::move(url);
}

std::string NodeMonitor::console() const {
  const std::lock_guard lock(mutex_);
  return console_;
}

void NodeMonitor::poll() {
  std::shared_ptr<NodeHealth> health;
  try {
    if (!client_) client_ = ControlClient::connect(socket_, node_health_timeout_seconds);
    if (client_) {
      health = std::make_shared<NodeHealth>(
          health_in(client_->ask({{"op", "health"}, {"console", console()}, {release_key, build_version}})));
      report_version_mismatch(*health, "This console", build_version, client_->release());
    }
  } catch (const std::exception& error) {
    spdlog::debug("console: no health report from the node: {}", error.what());
    client_.reset();
  }
  if (health) modes_.complete(*health);
  const std::lock_guard lock(mutex_);
  if (health) status_ = {true, std::move(health), std::chrono::steady_clock::now()};
  if (!client_) status_.reachable = false;
  // A cluster is polled frequently even while the console is idle, because its report may take too long to fetch on demand.
  if (!console_idle_ || !status_.reachable || !status_.health->cluster.empty()) worker_.wake_after(node_poll_interval);
}

}  // namespace tally

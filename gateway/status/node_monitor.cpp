#include "gateway/status/node_monitor.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "gateway/status/known_modes.hpp"
#include "node/control/control_client.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds node_poll_interval{250};
constexpr int node_health_timeout_seconds = 3;  // then a frozen node counts as unreachable

}  // namespace

NodeMonitor::NodeMonitor(std::filesystem::path control_socket)
    : socket_(std::move(control_socket)), thread_([this](const std::stop_token& stop) { poll(stop); }) {}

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

void NodeMonitor::poll(const std::stop_token& stop) {
  std::optional<ControlClient> client;
  KnownModes modes(socket_.parent_path() / "console" / "modes");
  while (!stop.stop_requested()) {
    std::shared_ptr<NodeHealth> health;
    try {
      if (!client) client = ControlClient::connect(socket_, node_health_timeout_seconds);
      if (client) health = std::make_shared<NodeHealth>(health_in(client->ask({{"op", "health"}, {"console", console()}})));
    } catch (const std::exception& error) {
      spdlog::debug("console: no health report from the node: {}", error.what());
      client.reset();
    }
    if (health) modes.complete(*health);
    std::unique_lock lock(mutex_);
    if (health) status_ = {true, std::move(health), std::chrono::steady_clock::now()};
    if (!client) status_.reachable = false;
    stopped_.wait_for(lock, stop, node_poll_interval, [] { return false; });
  }
}

}  // namespace tally

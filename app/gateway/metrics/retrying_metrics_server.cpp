// A metrics server that retries in the background if its port is in use, so that the node can still start.
#include "app/gateway/metrics/retrying_metrics_server.hpp"

#include <spdlog/spdlog.h>

#include <chrono>

#include "node/core/control/line_socket.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds metrics_listen_retry_interval{2};

}  // namespace

RetryingMetricsServer::RetryingMetricsServer(std::string address, std::vector<MetricsEndpoint::Source> sources,
                                             const OnFailure& on_failure, MetricsEndpoint::Health health)
    : address_(std::move(address)), sources_(std::move(sources)), health_(std::move(health)) {
  is_name(address_);  // throws if the address is not HOST:PORT
  const std::string listen_error = listen();
  if (listen_error.empty()) return;
  spdlog::error("{}. The node runs without metrics until the address is free. Give each node its own metrics address",
                listen_error);
  if (on_failure) on_failure(listen_error);
  retry_worker_.start({.name = "metrics-port", .step = [this] { retry(); }, .consequence = "no metrics are served"});
}

int RetryingMetricsServer::port() const {
  std::lock_guard lock(mutex_);
  return endpoint_ ? endpoint_->port() : 0;
}

std::string RetryingMetricsServer::listen() {
  try {
    auto endpoint = std::make_unique<MetricsEndpoint>(address_, sources_, health_);
    std::lock_guard lock(mutex_);
    endpoint_ = std::move(endpoint);
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  spdlog::info("metrics on http://{}/metrics", address_);
  return {};
}

void RetryingMetricsServer::retry() {
  if (port() == 0 && !listen().empty()) retry_worker_.wake_after(metrics_listen_retry_interval);
}

}  // namespace tally

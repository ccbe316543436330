// Metrics server that never keeps a node from trading. If its port is in use, it logs an error and retries until the port is
// free.
#pragma once

#include <mutex>

#include "app/gateway/metrics/metrics_endpoint.hpp"
#include "node/core/worker.hpp"

namespace tally {

class RetryingMetricsServer {
 public:
  using OnFailure = std::function<void(const std::string& listen_error)>;  // called by the constructor if the first attempt fails

  // Throws SocketError if `address` is not HOST:PORT.
  RetryingMetricsServer(std::string address, std::vector<MetricsEndpoint::Source> sources, const OnFailure& on_failure = nullptr,
                        MetricsEndpoint::Health health = nullptr);

  int port() const;  // 0 until it is listening

 private:
  std::string listen();  // returns the error, or an empty string on success
  void retry();

  const std::string address_;
  const std::vector<MetricsEndpoint::Source> sources_;
  const MetricsEndpoint::Health health_;
  mutable std::mutex mutex_;
  std::unique_ptr<MetricsEndpoint> endpoint_;
  Worker retry_worker_;  // declared last because it uses the other members
};

}  // namespace tally

// The metrics of a node that trades whether they can be served or not. Where their port is taken it says so, and takes the port
// once it is free.
#pragma once

#include <condition_variable>
#include <mutex>
#include <thread>

#include "gateway/metrics/metrics_endpoint.hpp"

namespace tally {

class RetryingMetricsServer {
 public:
  using Missing = std::function<void(const std::string& why)>;  // called once, before the constructor returns

  // Throws SocketError where `address` is no HOST:PORT.
  RetryingMetricsServer(std::string address, std::vector<MetricsEndpoint::Source> sources, const Missing& missing = nullptr);

  int port() const;  // 0 as long as it waits

 private:
  std::string listen();  // why not; empty: it does
  void wait(const std::stop_token& stop);

  const std::string address_;
  const std::vector<MetricsEndpoint::Source> sources_;
  mutable std::mutex mutex_;
  std::condition_variable_any stopped_;
  std::unique_ptr<MetricsEndpoint> endpoint_;
  std::jthread waiting_;  // last: it uses the others
};

}  // namespace tally

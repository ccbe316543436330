// Network transport for a ProtocolHandler, the protocol state machine. It runs the WebSocket API and REST over TLS, and verifies
// the certificate chain and host name. It only delivers input and performs the ProtocolHandler's actions. The ProtocolHandler is
// called only on the connection's I/O thread.
#pragma once

#include <functional>
#include <memory>

#include "venues/binance_spot/settings.hpp"
#include "venues/binance_spot/wire.hpp"

namespace tally::binance_spot {

class Connection {
 public:
  // `speaker` and the clock behind `now` must outlive the connection. Throws std::runtime_error if the CA file of `hosts` cannot
  // be read.
  Connection(ProtocolHandler& speaker, const BinanceHosts& hosts, std::function<Time()> now);
  ~Connection();  // closes open sockets gracefully

  // Queues `work` for the I/O thread. Thread-safe and non-blocking.
  void post(std::function<void(Time now)> work);

 private:
  struct Runner;
  std::unique_ptr<Runner> runner_;
};

// Sends one REST request on its own connection and blocks until the response arrives.
HttpAnswer fetch(const BinanceHosts& hosts, const HttpRequest& request, std::int64_t within_ms);

}  // namespace tally::binance_spot

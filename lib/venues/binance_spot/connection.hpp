// The sockets under a Speaker: the WebSocket API and REST over TLS, certificate chain and host name checked. Hands over and does
// as told; decides nothing. The speaker lives on the thread of its Connection alone.
#pragma once

#include <functional>
#include <memory>

#include "venues/binance_spot/settings.hpp"
#include "venues/binance_spot/wire.hpp"

namespace tally::binance_spot {

class Connection {
 public:
  // `speaker` and what `now` reads outlive it. Throws std::runtime_error where the certificates of `hosts` cannot be read.
  Connection(Speaker& speaker, const BinanceHosts& hosts, std::function<Time()> now);
  ~Connection();  // ends what is open, in order

  // Runs there, soon. Any thread; never waits.
  void post(std::function<void(Time now)> work);

 private:
  struct Runner;
  std::unique_ptr<Runner> runner_;
};

// One request by itself. Waits for the answer.
HttpAnswer fetch(const BinanceHosts& hosts, const HttpRequest& request, std::int64_t within_ms);

}  // namespace tally::binance_spot

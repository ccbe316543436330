// A SpotVenue on a port of 127.0.0.1, over TLS: the WebSocket API and REST.
#pragma once

#include <memory>

#include "tests/lib/binance_spot/venue.hpp"
#include "tests/lib/venues/certificates.hpp"

namespace tally::test {

class SpotServer {
 public:
  SpotServer(const HostCertificate& certificate, SpotVenue& venue);
  ~SpotServer();

  std::uint16_t port() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace tally::test

// Reserves a loopback TCP port for a later listener. Binding the UDP port of the same number serves as the lock.
#include "node/core/control/port_reservation.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <random>

#include "node/core/control/line_socket.hpp"
#include "node/core/failure.hpp"

namespace tally {

PortReservation::PortReservation(const std::string& preferred) {
  if (reserve(std::strtoul(preferred.substr(preferred.rfind(':') + 1).c_str(), nullptr, 10))) return;
  std::random_device random;
  for (int tries = 0; tries < 100; ++tries)
    if (reserve(20'000 + random() % 12'000)) return;
  throw Failure("cannot find a free local port between 20000 and 32000. Stop programs that use these ports and try again.");
}

PortReservation::~PortReservation() { ::close(lock_); }

bool PortReservation::reserve(unsigned long port) {
  if (port == 0 || port > 65'535) return false;
  address_ = "127.0.0.1:" + std::to_string(port);
  lock_ = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  sockaddr_in endpoint{};
  endpoint.sin_family = AF_INET;
  endpoint.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  endpoint.sin_port = htons(static_cast<std::uint16_t>(port));
  bool is_free = ::bind(lock_, reinterpret_cast<const sockaddr*>(&endpoint), sizeof endpoint) == 0;
  try {
    if (is_free) LineSocket::listen_tcp(address_);
  } catch (const SocketError&) {
    is_free = false;
  }
  if (!is_free) ::close(lock_);
  return is_free;
}

}  // namespace tally

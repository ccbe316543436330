#include "app/free_address.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <random>

#include "app/exit_code.hpp"
#include "node/control/line_socket.hpp"

namespace tally {
namespace {

// Binds the UDP port of this number until the process ends. That reserves the number against every other drill and test, also
// while the process that listens on the TCP port is down.
bool reserve_port(std::uint16_t port) {
  const int lock = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  if (::bind(lock, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return true;
  ::close(lock);
  return false;
}

}  // namespace

std::string free_address() {
  std::random_device random;
  for (int tries = 0; tries < 100; ++tries) {
    const auto port = static_cast<std::uint16_t>(20'000 + random() % 12'000);
    if (!reserve_port(port)) continue;
    const std::string address = "127.0.0.1:" + std::to_string(port);
    try {
      LineSocket::listen_tcp(address);
      return address;
    } catch (const SocketError&) {  // somebody has it
    }
  }
  throw CommandFailed(exit_failed, "cannot find a free local port between 20000 and 32000. Stop programs that use these ports "
                      "and try again.");
}

}  // namespace tally

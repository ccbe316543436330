// A TCP relay on loopback, with which FIX tests cut the connection between the adapter and the mock broker.
#include "tests/lib/fix/relay.hpp"

#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include "app/free_address.hpp"

namespace tally {
namespace {

sockaddr_in loopback(int port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(static_cast<std::uint16_t>(port));
  return address;
}

int listen_on(int port) {
  const int socket = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const sockaddr_in address = loopback(port);
  if (::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 || ::listen(socket, 4) != 0)
    throw std::runtime_error("cannot listen");
  return socket;
}

int port_of(int socket) {
  sockaddr_in address{};
  socklen_t size = sizeof address;
  ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size);
  return ntohs(address.sin_port);
}

}  // namespace

int free_port() {
  const std::string address = free_address();
  return std::stoi(address.substr(address.rfind(':') + 1));
}

Relay::Relay(int to)
    : broker_port_(to), listener_(listen_on(0)), port_(port_of(listener_)), thread_([this] { serve_connections(); }) {}

Relay::~Relay() {
  stopping_ = true;
  thread_.join();
  ::close(listener_);
}

void Relay::cut() { cut_ = true; }

// Forwards the available bytes. Returns false if the connection has ended. `allowance` is the number of bytes until the cut, or
// -1 for no cut.
bool Relay::forward_bytes(int from, int to, std::atomic<int>& allowance) {
  char bytes[4096];
  const ssize_t count = ::recv(from, bytes, sizeof bytes, 0);
  if (count <= 0) return false;
  const int allowed = allowance;
  const ssize_t forwarded = allowed < 0 ? count : std::min<ssize_t>(count, allowed);
  if (forwarded > 0 && ::send(to, bytes, static_cast<std::size_t>(forwarded), MSG_NOSIGNAL) != forwarded) return false;
  if (allowed < 0) return true;
  allowance = allowed - static_cast<int>(forwarded);
  if (forwarded == count) return true;
  allowance = -1;
  return false;
}

void Relay::serve_connections() {
  while (!stopping_) {
    pollfd waiting{listener_, POLLIN, 0};
    if (::poll(&waiting, 1, 20) <= 0) continue;
    const int client = ::accept(listener_, nullptr, nullptr);
    const int broker = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const sockaddr_in address = loopback(broker_port_);
    bool alive = open && ::connect(broker, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    cut_ = false;
    while (alive && !stopping_ && !cut_ && open) {
      pollfd both[2] = {{client, POLLIN, 0}, {broker, POLLIN, 0}};
      if (::poll(both, 2, 10) <= 0) continue;
      if (both[0].revents) alive = forward_bytes(client, broker, to_broker_);
      if (alive && both[1].revents) alive = forward_bytes(broker, client, to_client_);
    }
    ::close(client);
    ::close(broker);
  }
}

}  // namespace tally

// The sockets of nodes and venues: connected and accepted by us, so that a dead host is given up in seconds and a name that is
// not found blocks nobody else. Every address that a name stands for is tried.
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <utility>

#include "actors/host/cluster/session/hello.hpp"

namespace tally::cluster {

struct SocketError : std::runtime_error {
  using std::runtime_error::runtime_error;
};
struct UnknownName : SocketError {
  using SocketError::SocketError;
};
struct LeavesMachine : SocketError {
  using SocketError::SocketError;
};

struct NotLocalAddress : SocketError {
  using SocketError::SocketError;
};

// Owns a file descriptor.
class Socket {
 public:
  explicit Socket(int fd = -1) : fd_(fd) {}
  ~Socket();
  Socket(Socket&& other) noexcept : fd_(other.release()) {}
  Socket& operator=(Socket&& other) noexcept;

  int fd() const { return fd_; }
  int release() { return std::exchange(fd_, -1); }
  Socket duplicate() const;
  void never_block() const;
  bool readable_by(std::chrono::steady_clock::time_point until) const;   // waits for it
  void shut_down() const;   // both directions, for all duplicates

 private:
  int fd_;
};

// Both throw SocketError with one line. `loopback_only`: takes no address that leaves this machine; LeavesMachine where there is
// no other. The sockets do not block.
Socket connected(const Address& address, std::chrono::milliseconds patience, bool loopback_only);
// Of a name that stands for both, 127.0.0.1 is taken before ::1: whoever tries one address only tries that.
// Throws NotLocalAddress if no interface has the address.
Socket listening(const Address& address, bool loopback_only);

// Whether the host is a name, of which only the name service knows what it stands for.
bool is_name(const Address& address);
// Whether all that it stands for is of this machine. Throws UnknownName.
bool is_loopback(const Address& address);

// HOST:PORT with an address in place of the name, for those who look names up otherwise. Throws UnknownName.
std::string numeric_text(const Address& address);

std::uint16_t port_of(const Socket& socket);

}  // namespace tally::cluster

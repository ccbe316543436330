#include "node/core/control/line_socket.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "actors/host/cluster/sockets.hpp"

namespace tally {
namespace {

[[noreturn]] void fail(const std::string& what) { throw SocketError(what + ": " + std::strerror(errno)); }

// sockaddr_un holds 107 characters; by way of the open directory a path may be longer.
struct Address {
  explicit Address(const std::filesystem::path& path)
      : directory(::open(path.has_parent_path() ? path.parent_path().c_str() : ".", O_PATH | O_DIRECTORY | O_CLOEXEC)) {
    const std::string name = "/proc/self/fd/" + std::to_string(directory) + "/" + path.filename().string();
    body.sun_family = AF_UNIX;
    if (name.size() >= sizeof body.sun_path) throw SocketError("the socket name is too long: " + path.filename().string());
    std::memcpy(body.sun_path, name.c_str(), name.size() + 1);
  }
  ~Address() {
    if (directory >= 0) ::close(directory);
  }
  Address(const Address&) = delete;
  Address& operator=(const Address&) = delete;

  const sockaddr* raw() const { return reinterpret_cast<const sockaddr*>(&body); }

  int directory;
  sockaddr_un body{};
};

cluster::Address host_and_port(const std::string& address) {
  const auto colon = address.rfind(':');
  if (colon == std::string::npos || colon == 0 || colon + 1 == address.size())
    throw SocketError("'" + address + "' is not a valid address: expected HOST:PORT");
  std::string host = address.substr(0, colon);
  const std::string port = address.substr(colon + 1);
  if (host.size() > 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  if (port.find_first_not_of("0123456789") != std::string::npos || port.size() > 5 || std::stoul(port) > 65'535)
    throw SocketError("'" + address + "' must have a port between 0 and 65535");
  return {std::move(host), static_cast<std::uint16_t>(std::stoul(port))};
}

// Blocks, and gives up by the times that its owner sets.
int for_lines(cluster::Socket socket) {
  const int fd = socket.release();
  const unsigned as_the_system = 0;
  ::setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &as_the_system, sizeof as_the_system);
  ::fcntl(fd, F_SETFL, ::fcntl(fd, F_GETFL) & ~O_NONBLOCK);
  return fd;
}

int new_socket() {
  const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) fail("cannot create a socket");
  return fd;
}

}  // namespace

LineSocket::LineSocket(LineSocket&& other) noexcept : fd_(std::exchange(other.fd_, -1)), rest_(std::move(other.rest_)) {}

LineSocket& LineSocket::operator=(LineSocket&& other) noexcept {
  std::swap(fd_, other.fd_);
  std::swap(rest_, other.rest_);
  return *this;
}

std::optional<LineSocket> LineSocket::connect(const std::filesystem::path& path) {
  const Address address(path);
  if (address.directory < 0) return std::nullopt;
  LineSocket socket(new_socket());
  if (::connect(socket.fd_, address.raw(), sizeof(sockaddr_un)) != 0) return std::nullopt;
  return socket;
}

LineSocket LineSocket::listen(const std::filesystem::path& path) {
  const Address address(path);
  LineSocket socket(new_socket());
  ::unlink(path.c_str());
  ::fchmod(socket.fd_, 0600);   // as it will be bound: the umask is the whole process's
  if (::bind(socket.fd_, address.raw(), sizeof(sockaddr_un)) != 0 || ::listen(socket.fd_, 16) != 0)
    fail("cannot listen on " + path.string());
  return socket;
}

std::optional<LineSocket> LineSocket::connect_tcp(const std::string& address, int within_seconds, bool loopback_only) {
  const cluster::Address wanted = host_and_port(address);
  try {
    LineSocket socket(for_lines(cluster::connected(wanted, std::chrono::seconds(within_seconds), loopback_only)));
    socket.give_up_writing_after(within_seconds);
    return socket;
  } catch (const cluster::UnknownName& unknown) {
    throw SocketError(unknown.what());
  } catch (const cluster::LeavesMachine& leaves) {
    throw SocketError("'" + address + "' " + leaves.what());
  } catch (const cluster::SocketError&) {
    return std::nullopt;
  }
}

LineSocket LineSocket::listen_tcp(const std::string& address) {
  const cluster::Address wanted = host_and_port(address);
  try {
    return LineSocket(for_lines(cluster::listening(wanted, false)));
  } catch (const cluster::SocketError& error) {
    throw SocketError(error.what());
  }
}

std::string LineSocket::local_address() const {
  sockaddr_storage bound{};
  socklen_t size = sizeof bound;
  char host[NI_MAXHOST], port[NI_MAXSERV];
  if (::getsockname(fd_, reinterpret_cast<sockaddr*>(&bound), &size) != 0 ||
      ::getnameinfo(reinterpret_cast<sockaddr*>(&bound), size, host, sizeof host, port, sizeof port,
                    NI_NUMERICHOST | NI_NUMERICSERV) != 0)
    throw SocketError("cannot determine the socket's address. Check the address that the program listens on");
  return (bound.ss_family == AF_INET6 ? "[" + std::string(host) + "]" : std::string(host)) + ":" + port;
}

std::optional<std::string> LineSocket::read_line(std::size_t length_max) {
  std::size_t searched = 0;
  for (;;) {
    if (const auto end = rest_.find('\n', searched); end != std::string::npos && end <= length_max) {
      std::string line = rest_.substr(0, end);
      rest_.erase(0, end + 1);
      return line;
    }
    if (rest_.size() > length_max) throw SocketError("received a line longer than " + std::to_string(length_max) + " bytes");
    searched = rest_.size();
    char piece[65'536];
    const ssize_t count = ::recv(fd_, piece, sizeof piece, 0);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return std::nullopt;
    rest_.append(piece, static_cast<std::size_t>(count));
  }
}

void LineSocket::write_line(std::string line) {
  line += '\n';
  for (std::size_t sent = 0; sent < line.size();) {
    const ssize_t count = ::send(fd_, line.data() + sent, line.size() - sent, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) fail("cannot write to the connection");
    sent += static_cast<std::size_t>(count);
  }
}

void LineSocket::give_up_after(int idle_seconds) {
  const timeval pause{idle_seconds, 0};
  ::setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &pause, sizeof pause);
  give_up_writing_after(idle_seconds);
}

void LineSocket::give_up_writing_after(int seconds) {
  const timeval pause{seconds, 0};
  ::setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &pause, sizeof pause);
}

void LineSocket::cut_off_after(std::chrono::milliseconds time) {
  const timeval pause{time.count() / 1'000, static_cast<suseconds_t>(time.count() % 1'000 * 1'000)};
  ::setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &pause, sizeof pause);
  const auto acknowledged_within = static_cast<unsigned>(time.count());
  ::setsockopt(fd_, IPPROTO_TCP, TCP_USER_TIMEOUT, &acknowledged_within, sizeof acknowledged_within);
  const linger forget{1, 0};
  ::setsockopt(fd_, SOL_SOCKET, SO_LINGER, &forget, sizeof forget);
}

void LineSocket::shut_down() {
  if (fd_ >= 0) ::shutdown(fd_, SHUT_RDWR);
}

void LineSocket::close() {
  if (fd_ >= 0) ::close(std::exchange(fd_, -1));
}

bool is_name(const std::string& address) { return cluster::is_name(host_and_port(address)); }

std::string numeric_address(const std::string& address) {
  try {
    return cluster::numeric_text(host_and_port(address));
  } catch (const cluster::SocketError& error) {
    throw SocketError(error.what());
  }
}

bool is_loopback(const std::string& address) {
  try {
    return cluster::is_loopback(host_and_port(address));
  } catch (const cluster::SocketError& error) {
    throw SocketError(error.what());
  }
}

}  // namespace tally

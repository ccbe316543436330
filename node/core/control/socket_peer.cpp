#include "node/core/control/socket_peer.hpp"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <optional>

#include "node/core/control/line_socket.hpp"

namespace tally {
namespace {

bool is_trusted_user(uid_t user) { return user == ::geteuid() || user == 0; }

// TCP has no SO_PEERCRED, so this looks the socket up with sock_diag(7).
std::optional<uid_t> owner_of_tcp_socket(const sockaddr_in& local, const sockaddr_in& remote) {
  struct {
    nlmsghdr header;
    inet_diag_req_v2 query;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.query.sdiag_family = AF_INET;
  request.query.sdiag_protocol = IPPROTO_TCP;
  request.query.id = {local.sin_port,
                      remote.sin_port,
                      {local.sin_addr.s_addr},
                      {remote.sin_addr.s_addr},
                      0,
                      {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}};
  struct {
    nlmsghdr header;
    inet_diag_msg socket;
  } response{};
  const LineSocket kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (::send(kernel.fd(), &request, sizeof request, 0) < 0 ||
      ::recv(kernel.fd(), &response, sizeof response, MSG_DONTWAIT) != sizeof response ||
      response.header.nlmsg_type != SOCK_DIAG_BY_FAMILY)
    return std::nullopt;
  if (response.socket.idiag_inode == 0) return std::nullopt;  // a closed socket is reported as root's
  return response.socket.idiag_uid;
}

}  // namespace

bool is_trusted_unix_peer(int fd) {
  ucred peer{};
  socklen_t size = sizeof peer;
  return ::getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && is_trusted_user(peer.uid);
}

bool is_trusted_loopback_peer(int fd) {
  sockaddr_in own{}, peer{};
  socklen_t own_size = sizeof own, peer_size = sizeof peer;
  if (::getsockname(fd, reinterpret_cast<sockaddr*>(&own), &own_size) != 0 ||
      ::getpeername(fd, reinterpret_cast<sockaddr*>(&peer), &peer_size) != 0)
    return false;
  if (const auto user = owner_of_tcp_socket(peer, own)) return is_trusted_user(*user);
  return !owner_of_tcp_socket(own, {});  // the listener is always found, if the kernel reports owners at all
}

}  // namespace tally

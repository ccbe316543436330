#include "node/cluster/node_defaults.hpp"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <unistd.h>

#include <array>
#include <fstream>
#include <sstream>

#include "node/cluster/cluster_address.hpp"
#include "node/core/failure.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

constexpr std::uint16_t default_node_port = 7471;
constexpr std::uint16_t spare_node_ports = 1'500;  // above the default port, and below those of outgoing connections
constexpr int node_port_attempts = 50;

std::string numeric_host_of(const sockaddr* address, socklen_t size) {
  std::array<char, NI_MAXHOST> host{};
  if (getnameinfo(address, size, host.data(), host.size(), nullptr, 0, NI_NUMERICHOST) != 0)
    throw Failure("cannot determine this machine's address. Pass it with --listen");
  return host.data();
}

std::string default_route_interface() {
  std::ifstream routes("/proc/net/route");
  for (std::string line; std::getline(routes, line);) {
    std::string name, destination;
    std::istringstream(line) >> name >> destination;
    if (destination == "00000000") return name;
  }
  return "";
}

// Empty if the address is free.
std::string listen_failure(const std::string& address) {
  try {
    cluster::listening(address_of(address), false);
    return "";
  } catch (const cluster::SocketError& error) {
    return error.what();
  }
}

}  // namespace

std::string default_node_name() {
  std::array<char, 256> buffer{};
  const std::string host = gethostname(buffer.data(), buffer.size() - 1) == 0 ? buffer.data() : "";
  const std::string name = host.substr(0, std::min<std::size_t>(host.find('.'), 32));
  return name.empty() ? "node" : name;
}

std::string default_node_host() {
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0) throw Failure("cannot list this machine's addresses. Pass one with --listen");
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, freeifaddrs);
  const std::string preferred = default_route_interface();
  std::string host;
  for (const ifaddrs* at = first; at; at = at->ifa_next) {
    if (!at->ifa_addr || at->ifa_addr->sa_family != AF_INET || (at->ifa_flags & (IFF_RUNNING | IFF_LOOPBACK)) != IFF_RUNNING)
      continue;
    if (host.empty() || at->ifa_name == preferred) host = numeric_host_of(at->ifa_addr, sizeof(sockaddr_in));
  }
  return host.empty() ? "127.0.0.1" : host;
}

std::string local_host_of(const cluster::Socket& socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  getsockname(socket.fd(), reinterpret_cast<sockaddr*>(&address), &size);
  return numeric_host_of(reinterpret_cast<const sockaddr*>(&address), size);
}

std::string default_node_address(const std::string& host) {
  for (int attempt = cluster::is_loopback({host, 0}) ? 1 : 0; attempt < node_port_attempts; ++attempt) {
    const std::uint64_t step = attempt == 0 ? 0 : 1 + replication::fresh_number() % spare_node_ports;
    std::string address = host + ':' + std::to_string(default_node_port + step);
    if (listen_failure(address).empty()) return address;
  }
  throw Failure("cannot find a free port on " + host + ". Pass an address with --listen");
}

void require_free_address(const std::string& address) {
  if (const std::string why = listen_failure(address); !why.empty())
    throw BadRequest(why + ". Pass --listen with an address of this machine and a free port");
}

}  // namespace tally

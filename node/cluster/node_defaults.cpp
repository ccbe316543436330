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
constexpr std::uint16_t spare_node_ports = 1'500;  // the range above the default port; it ends below the ephemeral ports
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

// Returns the name and address of each running interface, except loopback.
std::vector<std::pair<std::string, std::string>> connected_interfaces(int family) {
  ifaddrs* first = nullptr;
  if (getifaddrs(&first) != 0) throw Failure("cannot list this machine's addresses. Pass one with --listen");
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, freeifaddrs);
  const socklen_t size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
  std::vector<std::pair<std::string, std::string>> interfaces;
  for (const ifaddrs* at = first; at; at = at->ifa_next)
    if (at->ifa_addr && at->ifa_addr->sa_family == family && (at->ifa_flags & (IFF_RUNNING | IFF_LOOPBACK)) == IFF_RUNNING)
      interfaces.emplace_back(at->ifa_name, numeric_host_of(at->ifa_addr, size));
  return interfaces;
}

// Returns the error from listening on the address, or an empty string if it is free.
std::string listen_failure(const std::string& address) {
  try {
    cluster::listening(address_of(address), false);
    return "";
  } catch (const cluster::SocketError& error) {
    return error.what();
  }
}

}  // namespace

std::string machine_host_name() {
  std::array<char, 256> buffer{};
  return gethostname(buffer.data(), buffer.size() - 1) == 0 ? buffer.data() : "";
}

std::string default_node_name() {
  const std::string host = machine_host_name();
  const std::string name = host.substr(0, std::min<std::size_t>(host.find('.'), 32));
  return name.empty() ? "node" : name;
}

std::set<std::string> network_hosts() {
  std::set<std::string> hosts;
  for (const int family : {AF_INET, AF_INET6})
    for (const auto& [interface, host] : connected_interfaces(family))
      if (!host.starts_with("fe80:")) hosts.insert(host);
  return hosts;
}

std::string local_host_towards(const cluster::Address& peer) {
  addrinfo hints{}, *first = nullptr;
  hints.ai_socktype = SOCK_DGRAM;
  if (getaddrinfo(peer.host.c_str(), std::to_string(peer.port).c_str(), &hints, &first) != 0) return "";
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, freeaddrinfo);
  const cluster::Socket probe(::socket(first->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (::connect(probe.fd(), first->ai_addr, first->ai_addrlen) != 0) return "";
  const std::string host = local_host_of(probe);
  return cluster::is_loopback({host, 0}) ? "" : host;
}

std::string default_node_host() {
  const std::string preferred = default_route_interface();
  std::string chosen;
  for (const auto& [interface, host] : connected_interfaces(AF_INET))
    if (chosen.empty() || interface == preferred) chosen = host;
  return chosen.empty() ? "127.0.0.1" : chosen;
}

std::string local_host_of(const cluster::Socket& socket) {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  getsockname(socket.fd(), reinterpret_cast<sockaddr*>(&address), &size);
  return numeric_host_of(reinterpret_cast<const sockaddr*>(&address), size);
}

std::string wildcard_host_like(const std::string& host) { return host.find(':') == std::string::npos ? "0.0.0.0" : "::"; }

std::string default_node_address(const std::string& host) {
  const bool loopback = cluster::is_loopback({host, 0});
  const std::string bound = loopback ? host : wildcard_host_like(host);
  for (int attempt = loopback ? 1 : 0; attempt < node_port_attempts; ++attempt) {
    const std::uint64_t step = attempt == 0 ? 0 : 1 + replication::fresh_number() % spare_node_ports;
    const std::string port = ':' + std::to_string(default_node_port + step);
    if (listen_failure(bound + port).empty()) return host + port;
  }
  throw Failure("cannot find a free port on " + host + ". Pass an address with --listen");
}

void require_free_address(const std::string& address) {
  if (const std::string why = listen_failure(address); !why.empty())
    throw BadRequest(why + ". Pass --listen with an address of this machine and a free port");
}

}  // namespace tally

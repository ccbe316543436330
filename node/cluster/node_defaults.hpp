// The name and address that a node gets if the operator specifies none.
#pragma once

#include <set>
#include <string>

#include "actors/host/cluster/sockets.hpp"

namespace tally {

std::string machine_host_name();
std::string default_node_name();

// The addresses of the interfaces that are connected, without loopback and link-local IPv6.
std::set<std::string> network_hosts();
// This machine's address on the route to a peer; empty if there is no route, or the peer is on loopback. It sends no packet.
std::string local_host_towards(const cluster::Address& peer);

// This machine's IPv4 address on the interface of its default route, or else on another network, or else on loopback.
std::string default_node_host();
// This machine's address on an open connection.
std::string local_host_of(const cluster::Socket& socket);
// The wildcard address (0.0.0.0 or ::) in the address family of `host`.
std::string wildcard_host_like(const std::string& host);
// Returns HOST:7471, or a random free port if 7471 is taken. Loopback always gets a random port, because several nodes may be
// configured there before any of them starts.
std::string default_node_address(const std::string& host);

// Throws BadRequest if a node could not listen at this address now.
void require_free_address(const std::string& address);

}  // namespace tally

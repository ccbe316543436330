// The name and address that a node gets if the operator specifies none.
#pragma once

#include <string>

#include "actors/host/cluster/sockets.hpp"

namespace tally {

std::string default_node_name();

// This machine's IPv4 address on the interface of its default route, or else on another network, or else on loopback.
std::string default_node_host();
// This machine's address on an open connection.
std::string local_host_of(const cluster::Socket& socket);
// HOST:7471, or a free port if that one is taken or if the host is loopback, where several nodes may be set up before one starts.
std::string default_node_address(const std::string& host);

// Throws BadRequest if a node could not listen at this address now.
void require_free_address(const std::string& address);

}  // namespace tally

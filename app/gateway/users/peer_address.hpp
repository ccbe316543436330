// Functions on a client's IP address, given as text without a port, such as "10.0.0.7" or "::1".
#pragma once

#include <string>

namespace tally {

// Whether the text is an IPv4 or IPv6 address.
bool is_ip_address(const std::string& address);

// Whether the address is a loopback address.
bool is_this_machine(const std::string& address);

// The client's network, for rate limiting: the whole IPv4 address, or the /64 prefix of an IPv6 address. An IPv6 client can
// change the remaining bits at will.
std::string client_network_of(const std::string& address);

}  // namespace tally

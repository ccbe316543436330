// The other side of a connection, as text without its port: "10.0.0.7", "::1".
#pragma once

#include <string>

namespace tally {

// Whether the text is an IPv4 or IPv6 address.
bool is_ip_address(const std::string& address);

// Whether it is this machine itself.
bool is_this_machine(const std::string& address);

// Those who can take another address at will count as one: of IPv6 the first 64 bits.
std::string household_of(const std::string& address);

}  // namespace tally

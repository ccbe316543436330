#include "app/gateway/users/peer_address.hpp"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <optional>

namespace tally {
namespace {

using AddressBytes = std::array<unsigned char, 16>;

// Parses an address into IPv6 bytes. An IPv4 address becomes an IPv4-mapped address.
std::optional<AddressBytes> bytes_of(const std::string& address) {
  AddressBytes bytes{};
  if (::inet_pton(AF_INET6, address.c_str(), bytes.data()) == 1) return bytes;
  bytes = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
  if (::inet_pton(AF_INET, address.c_str(), &bytes[12]) == 1) return bytes;
  return std::nullopt;
}

bool is_version_4(const AddressBytes& bytes) {
  static constexpr std::array<unsigned char, 12> front = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
  return std::equal(front.begin(), front.end(), bytes.begin());
}

}  // namespace

bool is_ip_address(const std::string& address) { return bytes_of(address).has_value(); }

bool is_this_machine(const std::string& address) {
  const auto bytes = bytes_of(address);
  if (!bytes) return false;
  if (is_version_4(*bytes)) return (*bytes)[12] == 127;
  return *bytes == AddressBytes{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
}

// The key for rate limits: the whole IPv4 address, or the /64 prefix of an IPv6 address.
std::string client_network_of(const std::string& address) {
  auto bytes = bytes_of(address);
  if (!bytes) return address;
  if (!is_version_4(*bytes)) std::fill(bytes->begin() + 8, bytes->end(), 0);
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(AF_INET6, bytes->data(), text.data(), text.size());
}

}  // namespace tally

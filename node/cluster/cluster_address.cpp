#include "node/cluster/cluster_address.hpp"

#include "node/core/failure.hpp"

namespace tally {

cluster::Address address_of(const std::string& text) {
  const auto colon = text.rfind(':');
  const std::string port = colon == std::string::npos ? "" : text.substr(colon + 1);
  if (port.empty() || port.size() > 5 || port.find_first_not_of("0123456789") != std::string::npos || std::stoul(port) > 65'535)
    throw BadRequest("'" + text + "' is not a valid address: expected HOST:PORT");
  return {text.substr(0, colon), static_cast<std::uint16_t>(std::stoul(port))};
}

}  // namespace tally

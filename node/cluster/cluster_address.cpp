#include "node/cluster/cluster_address.hpp"

#include <algorithm>

#include "node/core/failure.hpp"

namespace tally {

cluster::Address address_of(const std::string& text) {
  const auto colon = text.rfind(':');
  const std::string port = colon == std::string::npos ? "" : text.substr(colon + 1);
  if (port.empty() || port.size() > 5 || port.find_first_not_of("0123456789") != std::string::npos || std::stoul(port) > 65'535)
    throw BadRequest("'" + text + "' is not a valid address: expected HOST:PORT");
  return {text.substr(0, colon), static_cast<std::uint16_t>(std::stoul(port))};
}

consensus::NodeId change_address(ClusterSettings& settings, consensus::NodeId self, const std::string& node,
                                 const std::string& address) {
  if (const cluster::Address parsed = address_of(address); parsed.host.empty() || parsed.port == 0)
    throw BadRequest("'" + address + "' is not an address that other nodes can connect to: expected HOST:PORT");
  if (node == settings.name || node == id_text(self)) {
    settings.listen = address;   // the node enters it in the address book when it starts
    return self;
  }
  const ClusterMember* known = settings.find(node);
  if (!known) throw NotFound("unknown node '" + node + "'. List the nodes with tally cluster status");
  ClusterMember row = *known;
  row.address = address;
  ++row.version;
  std::replace(settings.via.begin(), settings.via.end(), known->address, address);
  settings.reach.erase(row.name);
  settings.merge({row});
  return row.id;
}

}  // namespace tally

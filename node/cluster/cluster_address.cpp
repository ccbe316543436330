#include "node/cluster/cluster_address.hpp"

#include <algorithm>

#include "actors/host/cluster/sockets.hpp"
#include "node/core/failure.hpp"

namespace tally {

cluster::Address address_of(const std::string& text) {
  const auto colon = text.rfind(':');
  const std::string port = colon == std::string::npos ? "" : text.substr(colon + 1);
  if (port.empty() || port.size() > 5 || port.find_first_not_of("0123456789") != std::string::npos || std::stoul(port) > 65'535)
    throw BadRequest("'" + text + "' is not a valid address: expected HOST:PORT");
  return {text.substr(0, colon), static_cast<std::uint16_t>(std::stoul(port))};
}

void require_dialable(const std::string& address) {
  if (const cluster::Address parsed = address_of(address); parsed.host.empty() || parsed.port == 0)
    throw BadRequest("'" + address + "' is not an address that other nodes can connect to: expected HOST:PORT");
}

const std::string& announced_address(const ClusterSettings& settings) {
  return settings.announce.empty() ? settings.listen : settings.announce;
}

bool listens_on_every_interface(const ClusterSettings& settings) {
  const std::string host = address_of(settings.listen).host;
  return settings.any_interface || host == "0.0.0.0" || host == "::";
}

void use_default_address(ClusterSettings& settings, const std::string& address) {
  settings.listen = address;
  settings.any_interface = !cluster::is_name(address_of(address)) && !cluster::is_loopback(address_of(address));
}

void use_announced_address(ClusterSettings& settings, const std::string& listen, const std::string& announce) {
  require_dialable(announce);
  settings.any_interface = false;
  settings.listen = listen.empty() ? "0.0.0.0:" + std::to_string(address_of(announce).port) : listen;
  settings.announce = announce;
}

consensus::NodeId change_address(ClusterSettings& settings, consensus::NodeId self, const std::string& node,
                                 const std::string& address) {
  const bool is_own = node == settings.name || node == id_text(self), automatic = is_own && address == "auto";
  if (!automatic) require_dialable(address);
  if (automatic && settings.certificates.empty())
    throw BadRequest("a node without certificates listens only on loopback. Run `tally cluster certify` first");
  if (is_own) {  // the node enters it in the address book when it starts
    if (!automatic) settings.listen = address;
    settings.any_interface = automatic;
    settings.announce.clear();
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

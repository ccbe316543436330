// The console's second listener, which serves only the reverse proxy (Caddy). It authenticates the proxy, restores the client's
// original request, and reports when the proxy stops making contact.
#include "app/gateway/proxy/proxy_endpoint.hpp"

#include "app/gateway/reads/target.hpp"
#include "app/gateway/users/peer_address.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/core/control/line_socket.hpp"
#include "node/storage/secret.hpp"

namespace tally {
namespace {

// Returns the address on which the console listens for the proxy. Unless the user chose an address, the console binds to the same
// interfaces as the node's --listen option.
std::string proxy_listen_address(const ProxiedNode& node, const std::optional<ClusterSettings>& cluster) {
  const std::string host = host_part(node.address), port = ':' + port_part(node.address);
  if (is_loopback_host(host)) return is_name(node.address) ? "127.0.0.1" + port : node.address;
  const bool uses_node_interfaces = cluster && !node.is_chosen;
  if (uses_node_interfaces && !cluster->any_interface) return numeric_address(host_part(cluster->listen) + port);
  if (uses_node_interfaces || is_name(node.address)) return (host.starts_with('[') ? "[::]" : "0.0.0.0") + port;
  return node.address;
}

// Caddy cannot send a request's body twice, so the Caddyfile moves a webhook's body into the query of a GET.
void restore_relayed_webhook(HttpRequest& request) {
  constexpr std::string_view prefix = "/relay";
  if (!request.path.starts_with("/relay/v1/hooks/")) return;
  const std::string_view query = request.query;
  const std::size_t body_at = std::min(query.find("&body="), query.size());
  request.relayed_at_ms =
      static_cast<std::int64_t>(query_parameters(query.substr(0, body_at)).number("at", 0, INT64_MAX / ns_per_ms));
  try {
    request.body = query_parameters(query.substr(body_at)).text("body");
  } catch (const BadRequest&) {  // not UTF-8. Keep the raw text, so that the delivery log can still find the token.
    request.body = query.substr(body_at);
  }
  request.method = "POST";
  request.path.erase(0, prefix.size());
  request.query.clear();
}

}  // namespace

std::string ProxyEndpoint::origin() const {
  const auto settings = settings_.get();
  return settings->origin.empty() ? own_origin_ : settings->origin;
}

bool ProxyEndpoint::admit(HttpRequest& request) {
  if (request.via_proxy_listener) {
    const auto settings = settings_.get();
    if (settings->secret.empty() || hash_of_secret(request.proxy_secret) != hash_of_secret(settings->secret)) return false;
    updates_without_contact_ = 0;
    request.is_forwarded = true;
    restore_relayed_webhook(request);
  }
  // Failed logins are throttled by address, so use the client's address instead of the proxy's.
  const bool is_trusted = request.via_proxy_listener || (!own_origin_.empty() && request.from_loopback);
  if (is_trusted && is_ip_address(request.forwarded_for)) request.peer = request.forwarded_for;
  if (!request.secure && request.origin.starts_with("https://")) request.is_forwarded = true;  // a proxy has terminated TLS
  request.public_origin = origin();
  return true;
}

std::string ProxyEndpoint::listen(const ProxySettings& settings, HttpServer& server) {
  const auto cluster = read_cluster_settings(data_);
  const ProxiedNode* node = settings.find(cluster ? cluster->name : "");
  if (!node && cluster && cluster->converted) node = settings.find("");
  try {
    server.open_proxy_listener(node ? proxy_listen_address(*node, cluster) : "", settings.certificate + settings.key);
  } catch (const std::runtime_error& error) {
    return std::string("The console ") + error.what() + " with the --node option of `tally proxy`.";
  }
  is_listening_ = node != nullptr;
  const ClusterMember* member = cluster ? cluster->find(cluster->name) : nullptr;
  if (node || settings.origin.empty() || (member && member->duty == consensus::Duty::witness)) return {};
  return "The proxy does not know this node. Run `tally proxy`, and install the new Caddyfile.";
}

std::string ProxyEndpoint::update(const UserDirectory& users, HttpServer& server) {
  if (const std::string newest = users.proxy() ? users.proxy()->id : ""; newest != applied_settings_id_) {
    settings_.set(proxy_settings(users));
    if (std::string failure = listen(*settings_.get(), server); !failure.empty()) return failure;
    applied_settings_id_ = newest;
    updates_without_contact_ = 0;
  }
  if (!is_listening_ || ++updates_without_contact_ <= silent_updates_max) return {};
  return "The proxy has not contacted it for five minutes. Check that Caddy runs and can reach this machine. If an address has "
         "changed, run `tally proxy`, and install the new Caddyfile.";
}

}  // namespace tally

// Stores the reverse proxy's settings as a note in the replicated user log, and generates its secret and the consoles'
// certificate.
#include "app/gateway/proxy/proxy_settings.hpp"

#include <openssl/x509v3.h>

#include <algorithm>
#include <boost/json.hpp>

#include "app/gateway/users/peer_address.hpp"
#include "messages/json_codec.hpp"
#include "node/cluster/certificates/drafting.hpp"
#include "node/storage/secret.hpp"

namespace tally {

const ProxiedNode* ProxySettings::find(const std::string& node) const {
  const auto found = std::ranges::find(nodes, node, &ProxiedNode::name);
  return found == nodes.end() ? nullptr : &*found;
}

ProxySettings proxy_settings(const UserDirectory& users) {
  ProxySettings settings;
  if (users.proxy()) json_codec::read(boost::json::parse(users.proxy()->target), JsonPath(), settings);
  return settings;
}

void record_proxy_settings(Users& users, const ProxySettings& settings, const std::string& by) {
  const boost::json::value content = json_codec::write(settings);
  if (content == json_codec::write(proxy_settings(*users.directory()))) return;
  users.add_note(
      proxy_note, boost::json::serialize(content), by,
      "The public address was " + (settings.origin.empty() ? "removed" : "set to " + settings.origin) + " by " + by + '.');
}

// The proxy trusts this one certificate, which can sign no other.
void renew_proxy_credentials(ProxySettings& settings) {
  const drafting::Key key = drafting::new_key();
  const drafting::Certificate certificate = drafting::unsigned_certificate(key.get(), "Tallystick console", proxied_console_name,
                                                                           valid_for(generated_certificate_days));
  X509* self = certificate.get();
  drafting::require_openssl(X509_set_issuer_name(self, X509_get_subject_name(self)) == 1, "naming the issuer");
  drafting::add_extension(self, self, NID_basic_constraints, "critical,CA:FALSE");
  drafting::add_extension(self, self, NID_ext_key_usage, "serverAuth");
  drafting::add_extension(self, self, NID_subject_alt_name, (std::string("DNS:") + proxied_console_name).c_str());
  drafting::sign(self, key.get());
  settings.secret = fresh_secret();
  settings.certificate = drafting::pem_of(self);
  settings.key = drafting::pem_of(key.get());
}

bool is_loopback_host(const std::string& host) {
  return host == "localhost" || host.ends_with(".localhost") || host == "[::1]" || is_this_machine(host);
}

}  // namespace tally

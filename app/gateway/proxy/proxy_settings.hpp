// The public address, and the credentials with which the proxy and the consoles recognize each other. `tally proxy` records them
// in the user log, so all nodes have the same ones.
#pragma once

#include "app/gateway/users/users.hpp"

namespace tally {

// The name in the consoles' certificate. It is never resolved.
inline constexpr const char* proxied_console_name = "console.tallystick.invalid";
// The proxy repeats a webhook for this long.
inline constexpr int webhook_retry_seconds = 60;

struct ProxiedNode {
  std::string name{};      // empty for a single node
  std::string address{};   // HOST:PORT that the proxy dials
  bool is_chosen = false;  // the user chose the address, so it does not follow changes of the node's cluster address
};
BOOST_DESCRIBE_STRUCT(ProxiedNode, (), (name, address, is_chosen))

struct ProxySettings {
  std::string origin{};              // empty: there is no proxy
  std::string secret{};              // the proxy sends it with each request
  std::string certificate{}, key{};  // PEM
  std::vector<ProxiedNode> nodes{};

  const ProxiedNode* find(const std::string& node) const;
};
BOOST_DESCRIBE_STRUCT(ProxySettings, (), (origin, secret, certificate, key, nodes))

ProxySettings proxy_settings(const UserDirectory& users);
void record_proxy_settings(Users& users, const ProxySettings& settings, const std::string& by);  // does nothing if unchanged
void renew_proxy_credentials(ProxySettings& settings);

inline std::string host_part(const std::string& address) { return address.substr(0, address.rfind(':')); }
inline std::string port_part(const std::string& address) { return address.substr(address.rfind(':') + 1); }
bool is_loopback_host(const std::string& host);  // does no DNS lookup

}  // namespace tally

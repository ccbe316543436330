// The configuration of Caddy 2.6 or later for the public address. Pure.
#pragma once

#include "app/gateway/proxy/proxy_settings.hpp"

namespace tally {

struct CaddyOptions {
  std::string path = "/etc/caddy/Caddyfile";  // Caddy reads the consoles' certificate from the Caddyfile itself
  bool local_authority = false;               // implied by a loopback name
};

std::string caddyfile(const ProxySettings& settings, const CaddyOptions& options);

}  // namespace tally

// Generates the Caddyfile (Caddy 2.6 or later) for the reverse proxy that serves the console's public address. Pure.
#pragma once

#include "app/gateway/proxy/proxy_settings.hpp"

namespace tally {

struct CaddyOptions {
  std::string path = "/etc/caddy/Caddyfile";  // Caddy reads the consoles' certificate from the Caddyfile itself
  bool local_authority = false;               // use Caddy's local certificate authority. Implied by a loopback host name.
};

std::string caddyfile(const ProxySettings& settings, const CaddyOptions& options);

}  // namespace tally

#include "venues/binance_spot/networks.hpp"

#include <algorithm>
#include <cctype>

namespace tally {
namespace {

bool host_is_in_domain(std::string host, const std::string& domain) {
  std::ranges::transform(host, host.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return host == domain || host.ends_with('.' + domain);
}

}  // namespace

bool is_test_network(const BinanceHosts& hosts) {
  return host_is_in_domain(hosts.api_host, "testnet.binance.vision") ||
         host_is_in_domain(hosts.api_host, "demo-ws-api.binance.com");
}

bool is_production_network(const BinanceHosts& hosts) {
  return !is_test_network(hosts) &&
         (host_is_in_domain(hosts.api_host, "binance.com") || host_is_in_domain(hosts.api_host, "binance.us"));
}

}  // namespace tally

// Normalizes the console's public URL to the form that browsers send in the Origin header.
// Boost.URL 1.81 cannot parse it: it cuts a host such as 10.0.0.1.example.com down to the IP address.
#include "node/config/public_origin.hpp"

#include <algorithm>
#include <cctype>
#include <stdexcept>

namespace tally {

std::string canonical_origin(std::string_view url) {
  const auto invalid = [] {
    return std::invalid_argument(
        "must be the address that users type into their browser, without a path, such as https://trade.example.com or "
        "https://trade.example.com:8443");
  };
  std::string text(url);
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  if (text.ends_with('/')) text.pop_back();
  const bool secure = text.starts_with("https://");
  if (!secure && !text.starts_with("http://")) throw invalid();

  const std::size_t host_at = text.find("//") + 2;
  const std::size_t colon = text.rfind(':');
  const bool has_port = colon >= host_at && !text.ends_with(']');
  const std::string host = text.substr(host_at, has_port ? colon - host_at : std::string::npos);
  const bool is_ipv6 = host.size() > 2 && host.starts_with('[') && host.ends_with(']');
  const bool valid = is_ipv6 ? host.find_first_not_of("0123456789abcdef:.", 1) == host.size() - 1
                             : host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_") == std::string::npos;
  if (host.empty() || !valid) throw invalid();
  if (!has_port) return text;

  const std::string digits = text.substr(colon + 1);
  if (digits.empty() || digits.size() > 5 || digits.find_first_not_of("0123456789") != std::string::npos) throw invalid();
  const int port = std::stoi(digits);
  if (port < 1 || port > 65'535) throw invalid();
  text.resize(colon);
  return port == (secure ? 443 : 80) ? text : text + ':' + std::to_string(port);
}

}  // namespace tally

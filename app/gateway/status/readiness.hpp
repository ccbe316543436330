// The /readyz probe, which the console and the node's metrics endpoint both serve. It needs no login, so it reveals only a code.
#pragma once

#include "app/gateway/http/http_server.hpp"

namespace tally {

// The account in "/readyz?account=NAME", or an empty string for all accounts.
inline std::string probed_account(const HttpRequest& request) {
  constexpr std::string_view parameter = "account=";
  return request.query.starts_with(parameter) ? request.query.substr(parameter.size(), request.query.find('&') - parameter.size())
                                              : "";
}

inline HttpAnswer readiness_response(const std::string& why_not) {
  const bool ready = why_not.empty();
  return {ready ? 200 : 503, "text/plain", ready ? "ok\n" : "not ready: " + why_not + '\n', {{"Cache-Control", "no-store"}}};
}

}  // namespace tally

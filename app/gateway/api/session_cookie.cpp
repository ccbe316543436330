#include "app/gateway/api/session_cookie.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr std::string_view name = "tally_session=";

}  // namespace

std::string session_cookie(const std::string& secret, bool secure) {
  return std::string(name) + secret + "; Path=/; HttpOnly; SameSite=Strict" + (secure ? "; Secure" : "") +
         (secret.empty() ? "; Max-Age=0" : "");
}

std::string secret_in(std::string_view cookies) {
  std::string found;
  while (!cookies.empty()) {
    std::string_view one = cookies.substr(0, cookies.find(';'));
    cookies.remove_prefix(std::min(one.size() + 1, cookies.size()));
    one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
    if (!one.starts_with(name)) continue;
    if (!found.empty()) return {};
    found = one.substr(name.size());
  }
  return found;
}

}  // namespace tally

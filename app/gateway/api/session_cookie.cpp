// Writes and parses the cookie that holds the secret of a console session.
#include "app/gateway/api/session_cookie.hpp"

#include <algorithm>

namespace tally {
namespace {

constexpr std::string_view session_cookie_prefix = "tally_session=";

}  // namespace

std::string session_cookie(const std::string& secret, bool secure) {
  return std::string(session_cookie_prefix) + secret + "; Path=/; HttpOnly; SameSite=Strict" + (secure ? "; Secure" : "") +
         (secret.empty() ? "; Max-Age=0" : "");
}

std::string session_secret_from_cookies(std::string_view cookies) {
  std::string session_secret;
  while (!cookies.empty()) {
    std::string_view cookie = cookies.substr(0, cookies.find(';'));
    cookies.remove_prefix(std::min(cookie.size() + 1, cookies.size()));
    cookie.remove_prefix(std::min(cookie.find_first_not_of(' '), cookie.size()));
    if (!cookie.starts_with(session_cookie_prefix)) continue;
    if (!session_secret.empty()) return {};
    session_secret = cookie.substr(session_cookie_prefix.size());
  }
  return session_secret;
}

}  // namespace tally

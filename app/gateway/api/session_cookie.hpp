// The session cookie. It is HttpOnly and SameSite=Strict, so scripts cannot read it and other sites cannot send it.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// The value of a Set-Cookie header. An empty secret deletes the cookie.
std::string session_cookie(const std::string& secret, bool secure);
// The session secret in a Cookie header. Empty if the cookie is missing or occurs twice.
std::string session_secret_from_cookies(std::string_view cookies);

}  // namespace tally

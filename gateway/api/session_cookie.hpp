// The cookie that holds a session's secret. Scripts do not see it, and other sites cannot send it.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// An empty secret takes the cookie away.
std::string session_cookie(const std::string& secret, bool secure);
// Out of a Cookie header; empty where it is not there, or there twice.
std::string secret_in(std::string_view cookies);

}  // namespace tally

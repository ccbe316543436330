// The public origin of a console: the address at which browsers reach it through a reverse proxy.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// The form that browsers send in the Origin header: "https://Trade.Example.com:443/" becomes "https://trade.example.com".
// Throws std::invalid_argument. Its message starts with "must be", so that the caller can prefix the setting's name.
std::string canonical_origin(std::string_view url);

}  // namespace tally

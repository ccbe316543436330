// The public origin of a console: the address at which browsers reach it through a reverse proxy.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// The form that browsers send in the Origin header: "https://Trade.Example.com:443/" becomes "https://trade.example.com".
// Throws std::invalid_argument with a predicate that can follow the setting's name: "must be ...".
std::string canonical_origin(std::string_view url);

}  // namespace tally

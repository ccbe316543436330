// The action that an operator should take for each problem of the status.
#pragma once

#include <string>
#include <string_view>

namespace tally {

// Empty if the status has no problem with this code.
std::string remedy_for(std::string_view code, std::string_view subject);

}  // namespace tally

// Lists the configuration keys that the profile parser supports, so that they can be compared with the manual.
#pragma once

#include <set>
#include <string>

namespace tally {

// The paths of all keys that were looked for while reading this profile, such as products[0].lot. Throws ProfileError.
std::set<std::string> profile_keys(const std::string& text);

}  // namespace tally

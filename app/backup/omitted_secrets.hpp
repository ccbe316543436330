// The secrets of the user log that an unencrypted backup leaves out: the keys of second factors, and the proxy's credentials.
//
// A restore weakens no login. A second factor stays on, and accepts only its recovery codes. The public address stays too, so
// each console reports that the proxy does not know it.
#pragma once

#include <string>

#include "node/config/data_directory.hpp"

namespace tally {

std::string without_secrets(const std::string& user_log);

// Lines that tell the operator how to replace them in a restored data directory. Empty if nothing was left out.
std::string steps_for_omitted_secrets(const DataDirectory& restored);

}  // namespace tally

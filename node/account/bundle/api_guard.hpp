// The check of every configuration change that comes from the API. An operator's token must not run a command on a node, or read
// a file of its disk. The API may therefore change only
//   - the keys that api_keys.hpp allows,
//   - bundled strategies and data files, under the names that uploaded_names.hpp allows, and within upload_limits.hpp.
//
// A file's roles come from the parsed profile and strategies, because BundleFile::kind holds only one of them.
#pragma once

#include "node/account/bundle/bundle_log.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

// Call it before `after` is unpacked or loaded. Throws Denied, and BadRequest or ProfileError if `after` is invalid.
void check_api_change(const Bundle& before, const Bundle& after, const BundleLog& log, const DataDirectory& data);

}  // namespace tally

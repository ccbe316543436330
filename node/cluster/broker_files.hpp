// The accounts' broker configuration files. A joining node reads them to find the adapters and key files that it needs. They
// contain no secrets.
#pragma once

#include <boost/json/array.hpp>

#include "node/config/data_directory.hpp"

namespace tally {

// One object for each account whose profile names a broker file: `account`, `profile` and the file's `text`.
boost::json::array broker_files(const DataDirectory& data, const std::vector<Symbol>& accounts);
// The text of each notifier file. A missing one is left out.
boost::json::array notifier_files(const DataDirectory& data, const std::vector<Symbol>& accounts);

}  // namespace tally

// The test whether a name in a table of weights means one of an account's signal sources.
#pragma once

#include <functional>

#include "node/core/where.hpp"

namespace tally {

// A likely typo of a source counts too, so that the account refuses it instead of holding the product. The journal is read at the
// first call.
std::function<bool(const std::string&)> signal_source_test(const Where& where);

}  // namespace tally

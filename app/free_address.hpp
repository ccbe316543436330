// Loopback addresses for processes that a drill or a test starts.
#pragma once

#include <string>

namespace tally {

// "127.0.0.1:PORT" that nobody has at present, below the ports that the system gives to whoever connects. It stays reserved
// against other callers, in any process, until this process ends. Throws CommandFailed where none is found.
std::string free_address();

}  // namespace tally

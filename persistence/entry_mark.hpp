// A fingerprint that distinguishes an entry from any other at the same offset.
//
// Logs only grow, and each entry has its recording time, so two logs with an equal entry are taken to be equal up to it. Derived
// data stores such a mark, and is invalid if the log has another, for example after a restored backup.
#pragma once

#include <cstdint>

#include "messages/entry.hpp"

namespace tally {

// Returns the fingerprint. A release that encodes a message differently gives a different value, so derived data is rebuilt once.
std::uint64_t place_mark(const Entry& entry);

}  // namespace tally

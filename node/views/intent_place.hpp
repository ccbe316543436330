// The older way to trace one intent, kept for compatibility. It finds the intent by a binary search over its subscription's
// entries, and reads all later entries. indexed_trace (trace.hpp) reads fewer.
#pragma once

#include <functional>
#include <span>

#include "node/views/trace.hpp"

namespace tally {

// Returns the offset of the entry that created the intent, or 0 if there is none. `subscription_entries` lists the entries that
// concern its subscription, in ascending order.
Offset created_at(const Journal& journal, Symbol account, const IntentId& intent, std::span<const Offset> subscription_entries);

// Like traces(), but starts reading at the entry that created the intent. Empty if there is no such intent.
std::vector<IntentTrace> trace_of(const Journal& journal, Symbol account, const IntentId& intent,
                                  std::span<const Offset> subscription_entries);

}  // namespace tally

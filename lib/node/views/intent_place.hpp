// The released way to trace one intent. It finds the intent by a binary search over its subscription's entries, and reads all
// later entries. indexed_trace (trace.hpp) reads fewer.
#pragma once

#include <functional>
#include <span>

#include "node/views/trace.hpp"

namespace tally {

// The entry that created it; 0 where none did. `of_subscription`: the entries that concern its subscription, ascending.
Offset created_at(const Journal& journal, Symbol account, const IntentId& intent, std::span<const Offset> of_subscription);

// As traces() has it, read from there on. None where there is no such intent.
std::vector<IntentTrace> trace_of(const Journal& journal, Symbol account, const IntentId& intent,
                                  std::span<const Offset> of_subscription);

}  // namespace tally

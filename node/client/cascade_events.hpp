// A search for events in the journal entries that a command caused (its cascade).
#pragma once

#include <algorithm>
#include <variant>
#include <vector>

#include "persistence/journal.hpp"

namespace tally {

bool any_event(const std::vector<EntryPtr>& cascade, const auto& predicate) {
  return std::ranges::any_of(cascade, [&](const EntryPtr& entry) { return std::ranges::any_of(entry->events, predicate); });
}

template <class M>
bool is_a(const Event& event) {
  return std::holds_alternative<M>(event.body);
}

}  // namespace tally

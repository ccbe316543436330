// The smallest unit of an account's currency, to which amounts are rounded for display.
#pragma once

#include <algorithm>

#include "messages/configuration.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

// Reads only the start of the journal, where the account is configured. Returns zero (no rounding) if the unit is not found
// there.
inline Money currency_unit(const OpenedJournal& opened) {
  constexpr Offset entries_max = 64;
  const Offset last = std::min(opened.journal->committed(opened.account), entries_max);
  Money unit;
  for_each_entry(*opened.journal, opened.account, 1, last, [&](const Entry& entry) {
    for (const Event& event : entry.events)
      if (const auto* account = get_if<AccountConfigured>(&event.body)) unit = account->minimum_unit;
  });
  return unit;
}

}  // namespace tally

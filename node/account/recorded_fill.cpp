#include "node/account/recorded_fill.hpp"

#include <algorithm>

namespace tally {

std::optional<FillSplit> recorded_fill(const Journal& journal, Symbol account, const ClientOrderId& order,
                                       const ExecutionId& execution) {
  constexpr Offset piece = 4'096;
  std::optional<FillSplit> found;
  for (Offset to = journal.end(account); to > 0 && !found; to -= std::min(to, piece))
    for_each_entry(journal, account, to - std::min(to, piece) + 1, to, [&](const Entry& entry) {
      for (const Event& event : entry.events)
        if (const auto* fill = std::get_if<FillSplit>(&event.body); fill && fill->order == order && fill->execution == execution)
          found = *fill;
    });
  return found;
}

}  // namespace tally

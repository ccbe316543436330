#include "node/storage/closing_marks.hpp"

#include "node/storage/cached_fold.hpp"

namespace tally {

Offset for_each_closing(const Journal& journal, Symbol account, Offset after,
                        const std::function<void(const ClosingMarksRecorded&)>& visit) {
  const auto offsets = folded<std::vector<Offset>>(journal, account, "closings/1", [](auto& found, const Entry& entry) {
    if (!entry.events.empty() && std::holds_alternative<ClosingMarksRecorded>(entry.events.back().body))
      found.push_back(entry.offset);
  });
  for (const Offset offset : offsets) {
    if (offset <= after) continue;
    visit(std::get<ClosingMarksRecorded>(journal.read(account, offset, 1).at(0)->events.back().body));
    after = offset;
  }
  return after;
}

}  // namespace tally

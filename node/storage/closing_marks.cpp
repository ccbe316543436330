// A cached index of the end-of-day prices (closing marks) and the times of capital flows in an account's journal.
#include "node/storage/closing_marks.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {
namespace {

struct ValuationIndex {
  std::vector<std::pair<Offset, Time>> closings{};  // journal offset and day end of each ClosingMarksRecorded
  std::map<ProductId, std::pair<Time, Offset>> newest_marks{};
  std::set<Time> flows{};
};
BOOST_DESCRIBE_STRUCT(ValuationIndex, (), (closings, newest_marks, flows))

ValuationIndex valuation_index(const Journal& journal, Symbol account) {
  return folded<ValuationIndex>(journal, account, "closings/2", [](ValuationIndex& index, const Entry& entry) {
    for (const Event& event : entry.events)
      if (std::holds_alternative<InvestorLedgerUpdated>(event.body)) index.flows.insert(entry.at);
    const auto* close = entry.events.empty() ? nullptr : get_if<ClosingMarksRecorded>(&entry.events.back().body);
    if (!close) return;
    index.closings.emplace_back(entry.offset, close->day_end);
    for (const ClosingMark& mark : close->marks)
      if (auto& newest = index.newest_marks[mark.product]; newest.first <= mark.at) newest = {mark.at, entry.offset};
  });
}

ClosingMarksRecorded closing_at(const Journal& journal, Symbol account, Offset offset) {
  return std::get<ClosingMarksRecorded>(journal.read(account, offset, 1).at(0)->events.back().body);
}

}  // namespace

Offset for_each_closing_marks(const Journal& journal, Symbol account, Offset after,
                              const std::function<void(const ClosingMarksRecorded&)>& visit) {
  for (const auto& [offset, day_end] : valuation_index(journal, account).closings) {
    if (offset <= after) continue;
    visit(closing_at(journal, account, offset));
    after = offset;
  }
  return after;
}

void for_each_current_closing_marks(const Journal& journal, Symbol account, Time now,
                                    const std::function<void(const ClosingMarksRecorded&)>& visit) {
  const ValuationIndex index = valuation_index(journal, account);
  std::set<Offset> needed;
  for (const auto& [product, newest] : index.newest_marks) needed.insert(newest.second);
  std::pair<Time, Offset> last_day{};
  bool needs_all = false;  // a future-dated record has displaced a product's newest valid mark from the index
  for (const auto& [offset, day_end] : index.closings) {
    if (boundary::is_future(day_end, now))
      needs_all = needs_all || needed.contains(offset);
    else
      last_day = std::max(last_day, {day_end, offset});
  }
  needed.insert(last_day.second);
  for (const auto& [offset, day_end] : index.closings)
    if ((needs_all || needed.contains(offset)) && !boundary::is_future(day_end, now)) visit(closing_at(journal, account, offset));
}

std::set<Time> flow_times(const Journal& journal, Symbol account) { return valuation_index(journal, account).flows; }

}  // namespace tally

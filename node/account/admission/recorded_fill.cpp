#include "node/account/admission/recorded_fill.hpp"

#include "actors/netting_book/correction.hpp"
#include "node/account/admission/trade_index.hpp"

namespace tally {
namespace {

// The newest message of type Fill for this execution.
template <class Fill>
std::optional<Fill> newest_of_execution(const Journal& journal, Symbol account, const ClientOrderId& order,
                                        const ExecutionId& execution) {
  for (const EntryPtr& entry : entries_with_trade(journal, account, execution, journal.end(account)))
    for (auto event = entry->events.rbegin(); event != entry->events.rend(); ++event)
      if (const auto* fill = std::get_if<Fill>(&event->body); fill && fill->order == order && fill->execution == execution)
        return *fill;
  return std::nullopt;
}

}  // namespace

std::optional<FillSplit> recorded_fill(const Journal& journal, Symbol account, const ClientOrderId& order,
                                       const ExecutionId& execution) {
  return newest_of_execution<FillSplit>(journal, account, order, execution);
}

bool complete_correction(CorrectFill& correction, const Journal& journal, Symbol account) {
  const auto split = recorded_fill(journal, account, correction.order, correction.execution);
  if (!split) return false;
  const auto filled = newest_of_execution<OrderFilled>(journal, account, correction.order, correction.execution);
  correction.fill = *split;
  correction.kept = filled ? filled->kept : Quantity{};
  return true;
}

std::optional<CorrectFill> correction_of(const TradeRevisionReported& revision, const Journal& journal, Symbol account) {
  const char* const what = revision.price ? "the venue corrected the price" : "the venue took it back";
  CorrectFill correction;
  correction.key = IdempotencyKey(revision.revision.text());
  correction.by = venue_as_operator;
  correction.reason = revision.text.empty() ? what : revision.text;
  correction.order = revision.order;
  correction.execution = revision.execution;
  correction.price = revision.price;
  if (!complete_correction(correction, journal, account)) return std::nullopt;
  return correction;
}

}  // namespace tally

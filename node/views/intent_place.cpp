// Finds the journal entry that created an intent (a subscription's requested trade), by binary search over that subscription's
// entries, and traces the intent from there.
#include "node/views/intent_place.hpp"

#include "node/views/account_books.hpp"

namespace tally {
namespace {

struct CreatedIntent {
  std::size_t place = 0;  // index into the subscription's entry offsets
  std::uint64_t number = 0;
};

// Finds the first entry in offsets[from, to) that created an intent of the subscription. If that entry created several, `wanted`
// is preferred.
std::optional<CreatedIntent> first_created(const Journal& journal, Symbol account, const IntentId& wanted,
                                           std::span<const Offset> offsets, std::size_t from, std::size_t to) {
  std::optional<CreatedIntent> found;
  for (; from < to && !found; ++from)
    for (const EntryPtr& entry : journal.read(account, offsets[from], 1))
      for (const Event& event : entry->events) {
        const auto* created = get_if<IntentCreated>(&event.body);
        if (!created || created->intent.subscription != wanted.subscription) continue;
        if (!found || created->intent == wanted) found = {from, created->intent.number};
      }
  return found;
}

}  // namespace

Offset created_at(const Journal& journal, Symbol account, const IntentId& intent, std::span<const Offset> subscription_entries) {
  std::size_t low = 0, high = subscription_entries.size();  // the entry is in [low, high) if it exists
  while (low < high) {
    const std::size_t middle = low + (high - low) / 2;
    const auto found = first_created(journal, account, intent, subscription_entries, middle, high);
    if (!found || found->number > intent.number)
      high = middle;
    else if (found->number == intent.number)
      return subscription_entries[found->place];
    else
      low = found->place + 1;
  }
  return 0;
}

std::vector<IntentTrace> trace_of(const Journal& journal, Symbol account, const IntentId& intent,
                                  std::span<const Offset> subscription_entries) {
  const Offset created = created_at(journal, account, intent, subscription_entries);
  if (created == 0) return {};
  std::vector<IntentTrace> found = traces(journal, account, intent, created, journal.committed(account));
  for (IntentTrace& trace : found) trace.venue = account_books(journal, account, {}).account.venue;  // recorded before `created`
  return found;
}

}  // namespace tally

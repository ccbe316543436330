// An extract of the orders, fills and positions in an account's journal. A broker process uses it to fill in its own records if
// they are new or stale.
#pragma once

#include <vector>

#include "messages/placements.hpp"

namespace tally {

class Journal;
struct BrokerSessionState;
struct ReconciliationState;

// An extract lists every order with a fill after `reconciled_at` minus this overlap.
inline constexpr std::int64_t extract_overlap_ns = 3'600 * ns_per_s;

struct JournalExtract {
  JournalExtracted whole{};
  bool omits_orders = false;  // some orders are not reported as sent yet, so another extract must follow
};

JournalExtract extract_journal(const BrokerSessionState& session, const ReconciliationState& books, AccountId account, Time now);
JournalExtract extract_journal(const Journal& journal, AccountId account, Time now);  // throws JournalError

// Splits an extract into one or more pages, each of which fits in a line of the venue protocol.
std::vector<JournalExtracted> pages_of(JournalExtracted whole);

// Reassembles an extract from its pages. A page of a different extract discards the pages collected so far.
void append_page(JournalExtracted& whole, JournalExtracted page);

}  // namespace tally

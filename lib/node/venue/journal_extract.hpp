// The extract of an account's journal from which a broker process completes a new or stale record.
#pragma once

#include <vector>

#include "messages/placements.hpp"

namespace tally {

class Journal;
struct BrokerSessionState;
struct ReconciliationState;

// An extract lists every order that had a fill later than this before its `reconciled_at`.
inline constexpr std::int64_t extract_overlap_ns = 3'600 * ns_per_s;

struct JournalExtract {
  JournalExtracted whole{};
  bool omits_orders = false;  // some have no send report yet, so a later extract must follow
};

JournalExtract extract_journal(const BrokerSessionState& session, const ReconciliationState& books, AccountId account, Time now);
JournalExtract extract_journal(const Journal& journal, AccountId account, Time now);  // throws JournalError

// Pages that each fit a line of the venue protocol. There is at least one.
std::vector<JournalExtracted> pages_of(JournalExtracted whole);

// The reverse. A page of another extract discards the earlier ones.
void append_page(JournalExtracted& whole, JournalExtracted page);

}  // namespace tally

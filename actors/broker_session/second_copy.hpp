// The evidence that another copy of the account trades at the broker, such as the original of a restored account.
//
// Invariants
//  - Every order is journaled before it is sent. So a failover, or a broker process without its record, finds no unknown order.
//  - A journal's first complete report is no evidence, and neither is a report during a restore's hold. Their unknown orders are
//    "inherited" from an earlier copy. They never count later, even if they fill.
//  - A fill counts only if it is clearly newer than those reports, and than every order that the session has forgotten.
//  - A manual trade never counts, because its id is not of our form.
#pragma once

#include <optional>
#include <set>

#include "messages/orders.hpp"
#include "messages/restores.hpp"

namespace tally {

struct BrokerSessionState;

struct CopyWatch {
  std::optional<Time> since{};  // of the last report whose orders were inherited; empty until the first
  std::set<ClientOrderId> inherited{};
  std::optional<SecondCopyFound> found{};  // until SecondCopyStopped
  std::uint64_t answered = 0;              // the request of the last complete report
  bool doubts_stops = false;               // somebody else has cancelled a stop, and the report that may show who is due
};
BOOST_DESCRIBE_STRUCT(CopyWatch, (), (since, inherited, found, answered, doubts_stops))

namespace second_copy {

// `report` is a fill, or one of a complete report's open orders.
bool is_evidence(const BrokerSessionState& state, Symbol account, const ExecutionReported& report);

void note_report(BrokerSessionState& state, const VenueStateReported& complete);

}  // namespace second_copy
}  // namespace tally

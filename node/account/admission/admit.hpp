// Command admission, the single entry point for commands in live accounts, paper accounts, backtests, previews and simulations.
//
// Admission validates a command and fills in the fields that the entity handling it cannot know, overwriting the sender's values.
// The completed command is journaled, so a replay skips admission.
#pragma once

#include <memory>
#include <set>

#include "market/boundary/possible.hpp"
#include "persistence/journal.hpp"

namespace tally {

class MarketView;
class ShardReading;
class SubscriptionNames;
struct PositionHistory;

struct AdmissionRefusal {
  std::string text;    // "CODE: cause and remedy"
  std::string code{};  // set only if input validation (boundary::refusal) failed, as in Outcome
};

// The state of the venue and its prices, as known to the host.
struct VenueCondition {
  bool reachable = true;
  std::set<ProductId> unpriced{};
  std::string withdrawal_refusal{};
  bool external = false;  // the venue has its own holdings, unlike the built-in simulator, which adopts any import
};

// The view of the account for admitting one command. An admission step is skipped if the fields that it needs are unset.
struct AdmissionContext {
  const Journal* journal = nullptr;
  Symbol account{};
  Time now{};
  std::optional<Money> minimum_unit{};
  std::span<const ProductDefined> products{};
  const MarketView* market = nullptr;
  SubscriptionNames* names = nullptr;
  Time machine{};                                      // the wall clock
  std::optional<std::int64_t> entry_expiry_ns{};       // for external signals (zero means no expiry)
  std::function<void(const Message&)> fetch_prices{};  // may block
  std::function<VenueCondition()> venue{};
  std::function<PositionHistory(ProductId)> positions{};  // supplied by a host without a journal
  Offset end = 0;                                         // last journal entry to read (0 means the journal's end at first use)
  std::span<const Entry> unrecorded{};                    // a preview's hypothetical entries, which follow `end`
  ShardReading* entities = nullptr;                       // the entities' states; if null, built on first use
  std::shared_ptr<ShardReading> built{};                  // owns `entities` if they were built on first use
  std::vector<std::string> notes{};                       // warnings for the sender

  // The entities' states, and the offset of the last journal entry to read. Both need a journal.
  ShardReading& reading();
  Offset history_end();

  // The result holds a pointer to this context.
  boundary::Context boundary_context();
};

std::optional<AdmissionRefusal> admit(Message& command, AdmissionContext& context);

// Converts a venue's report of a fact (a corporate action or non-trade payment) or of a trade revision into a command. Other
// reports are unchanged. Returns false if the revised trade is unknown, or if a fee is already recorded.
bool admit_report(Message& report, AdmissionContext& context);

// A host that queues commands calls note_history_read() after admission, and readmit() with a new context immediately before it
// journals the command. A BookFact is completed again if the history that it depends on has changed in between.
void note_history_read(Message& command, const AdmissionContext& context);
void readmit(Message& command, AdmissionContext& context);

}  // namespace tally

// The one step by which a command enters an account: a live one, a paper account, a backtest, a preview or a simulation.
//
// It validates the command, and writes the fields that the deciding entity cannot know. The sender's values of those fields are
// overwritten. The completed command is recorded, so a replay needs no admission.
#pragma once

#include <memory>
#include <set>

#include "market/boundary/possible.hpp"
#include "messages/formats.hpp"
#include "persistence/journal.hpp"

namespace tally {

class MarketView;
class ShardReading;
class SubscriptionNames;
struct PositionHistory;

struct AdmissionRefusal {
  std::string text;    // "CODE: cause and remedy"
  std::string code{};  // only of the input boundary, as in Outcome
};

// What the host knows about its venue and its prices.
struct VenueCondition {
  bool reachable = true;
  std::set<ProductId> unpriced{};
  std::string withdrawal_refusal{};
  bool external = false;  // it has holdings of its own. A built-in simulated exchange holds whatever is imported
};

// The account as one command finds it. A step is skipped if the host leaves out what it needs.
struct AdmissionContext {
  const Journal* journal = nullptr;
  Symbol account{};
  Time now{};
  std::optional<Money> minimum_unit{};
  std::span<const ProductDefined> products{};
  const MarketView* market = nullptr;
  SubscriptionNames* names = nullptr;
  Time machine{};                                      // the wall clock
  std::uint16_t format = newest_format;                // that every node can read
  std::optional<std::int64_t> entry_expiry_ns{};       // of outside signals; zero: they have no window
  std::function<void(const Message&)> fetch_prices{};  // may block
  std::function<VenueCondition()> venue{};
  std::function<PositionHistory(ProductId)> positions{};  // of a host without a journal
  Offset end = 0;                       // the last entry of the history; 0: the journal's end when it is first read
  std::span<const Entry> unrecorded{};  // of a preview. They follow `end`
  ShardReading* entities = nullptr;     // null: built on first use
  std::shared_ptr<ShardReading> built{};
  std::vector<std::string> notes{};  // warnings for the sender

  // Both need a journal.
  ShardReading& reading();
  Offset history_end();

  bool can_record(const Message& message) const { return format_of(message) <= format; }
  // It refers to this context.
  boundary::Context boundary_context();
};

std::optional<AdmissionRefusal> admit(Message& command, AdmissionContext& context);

// Turns a venue's report of a fact or of a revised trade into its command, and leaves other reports as they are. False if the
// revised trade is unknown.
bool admit_report(Message& report, AdmissionContext& context);

// For a host that queues commands. It calls the first after admission, and the second with a new context immediately before it
// records the command. A fact is completed again if its past has changed in between.
void note_history_read(Message& command, const AdmissionContext& context);
void readmit(Message& command, AdmissionContext& context);

// Rewrites a message for a cluster in which a node does not know its format yet, if the older format can express it.
void fit_to_format(Message& message, const AdmissionContext& context);

}  // namespace tally

// The intents that are netted, judged and executed together, as the netting book keeps them.
//
//             RiskApproved
//   judging ---------------> ordered ---> gone: executed whole, or its order was rejected
//      |                        |
//      |                        '--> ended: its order closed short
//      '--> gone: everything was denied or crossed
//
// Only the batches of earlier releases can be waiting_for_mid.
//
// Quantities are counted in the product's lots, as they were when the batch formed.
#pragma once

#include <boost/container/flat_set.hpp>
#include <vector>

#include "actors/netting_book/split.hpp"
#include "messages/orders.hpp"

namespace tally {

// One intent. `wish` is what its subscription believes to be working, `lots` what of it takes part.
struct Member {
  BatchRow wish;               // without what was denied or given back already
  std::int64_t lots = 0;       // signed
  std::uint32_t source = 0;    // place in Batch::sources
  std::uint32_t entry = 0;     // of what it opens: place in NettingBook::State::entries, from 1 on; 0: at the market
  bool cancel_asked = false;   // its subscription waits for word
  bool answered = false;       // and has it
  bool stopped = false;        // nobody wants what it opens any more
  bool report_end = false;     // its subscription is told when it is over, even if it was filled completely
  Time expires_at{};           // of its entry, while it waits for a batch; ns 0: never
  std::uint64_t age = 0;       // the number of its exit in the book, which a retry keeps
  bool outdated = false;       // it has waited behind a stalled order, so its entry needs a new quote
  bool cash_bound = false;     // as in IntentCreated
  bool cancels_close = false;  // as IntentCancelRequested::with_close

  Quantity wanted() const { return wish.close + wish.open; }
  bool stopped_opening() const { return stopped && wish.open != Quantity{}; }
};
BOOST_DESCRIBE_STRUCT(Member, (),
                      (wish, lots, source, entry, cancel_asked, answered, stopped, report_end, expires_at, age, outdated,
                       cash_bound, cancels_close))

// The totals of an order's fills so far, or one member's part of them.
struct FilledCost {
  Money notional;  // >= 0
  Money fee;
};
BOOST_DESCRIBE_STRUCT(FilledCost, (), (notional, fee))

enum class BatchPhase : std::uint8_t { judging, waiting_for_mid, ordered, ended };
BOOST_DESCRIBE_ENUM(BatchPhase, judging, waiting_for_mid, ordered, ended)

struct Batch {
  BatchId id;
  BatchPhase phase = BatchPhase::judging;
  Quantity lot;
  Multiplier multiplier;
  Money minimum_unit;
  boost::container::flat_set<SignalSourceId> sources;  // of the members
  std::vector<Member> members;          // ascending by intent
  Time formed_at;
  Time mid_wait_ends;
  bool judged = false;                  // risk approved it
  bool over = false;                    // its order ended short
  bool some_stopped = false;            // somebody of it was stopped
  std::uint16_t rules = 1;              // by which risk approved it (messages/formats.hpp)

  // From here on since execution began: one sequence of lots for the heavier side, first crossed, then filled.
  Side side = Side::buy;                // the heavier side, which is ordered
  std::vector<Share> shares;            // one a member; the other side's weigh nothing. Empty: not begun
  std::vector<Quantity> kept;           // by the venue, of what each member traded: its fee. Empty: nothing
  std::int64_t weight = 0;              // lots of the heavier side
  std::int64_t ordered = 0;             // lots of its order
  std::int64_t crossed = 0;             // lots a side
  std::int64_t filled = 0;              // lots
  bool cancel_requested = false;
  std::optional<EntryTerms> patient;    // its order does not go to the market at once
  bool patience_over = false;
  std::vector<FilledCost> costs;        // by member; empty before the first partial fill
  FilledCost cost;                      // their sum
  bool paid_in_asset = false;           // a fill's fee was in a third asset, so the sum is not the whole commission
  bool voided = false;                  // the product was converted or settled after the batch formed
  Money cash_rounding{};                // as in BrokerTermsReported
  bool stalled = false;                 // these two as in OrderStalled
  bool in_doubt = false;
  bool bypasses = false;                // it holds exits that waited behind a stalled order
  bool blocked_exit = false;            // the broker has rejected an opposite exit since it stalled

  bool is_withdrawal() const { return id.kind == BatchKind::withdrawal && !bypasses; }
  std::int64_t given() const { return crossed + filled; }
  std::int64_t leaves() const { return weight - given(); }
};
BOOST_DESCRIBE_STRUCT(Batch, (),
                      (id, phase, lot, multiplier, minimum_unit, sources, members, formed_at, mid_wait_ends, judged, over,
                       some_stopped, rules, side, shares, kept, weight, ordered, crossed, filled, cancel_requested, patient,
                       patience_over, costs, cost, paid_in_asset, voided, cash_rounding, stalled, in_doubt, bypasses,
                       blocked_exit))

// The lots that stand on each side.
struct SideLots {
  std::int64_t buy = 0;
  std::int64_t sell = 0;

  Side heavier() const { return buy > sell ? Side::buy : Side::sell; }
  std::int64_t on(Side side) const { return side == Side::buy ? buy : sell; }
  bool two_sided() const { return buy > 0 && sell > 0; }
};
SideLots lots_by_side(const Batch& batch);

// How many whole lots a wish is good for: signed, towards zero. What is below a lot is given back in the end.
std::int64_t whole_lots(Quantity wish, Quantity lot);
Quantity quantity_of(std::int64_t lots, Quantity lot);

// Whether the member stands on `side`.
inline bool on_side(const Member& member, Side side) { return side == Side::buy ? member.lots > 0 : member.lots < 0; }

// Whether the member is one of those whom a stop names.
bool in_scope(const Member& member, const TradingScope& scope);

// What the splits of a batch are made over once `side` is its heavier side.
std::vector<Share> shares_of(const Batch& batch, Side side);
void begin_execution(Batch& batch, Side side);

// Signed lots that a member has traded, and the quantity of its wish that it has not got.
std::int64_t traded_lots(const Batch& batch, std::size_t member);
Quantity unfilled(const Batch& batch, std::size_t member);

void sort_by_intent(std::vector<Member>& members);

// The member of an intent, or the number of members.
std::size_t place_of(const Batch& batch, const IntentId& intent);

}  // namespace tally

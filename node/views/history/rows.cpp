// Builds the history rows of intents (the trades that subscriptions request) and derives the outcomes of signals. A released
// quantity is one that will not be traded.
#include "node/views/history/rows.hpp"

#include "messages/stored.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

void update_intent_state(IntentRow& row) {
  if (row.filled + row.released == row.wanted) row.state = row.filled == Quantity{} ? IntentState::released : IntentState::done;
}

}  // namespace

IntentRow intent_row(const Entry& entry, const IntentCreated& intent) {
  IntentRow row;
  row.offset = entry.offset;
  row.at = entry.at;
  row.intent = intent.intent;
  row.subscription = intent.intent.subscription;
  row.investor = intent.investor;
  row.source = intent.source;
  row.product = intent.product;
  row.reason = intent.reason;
  row.signal = intent.signal;
  row.target = intent.target;
  row.wanted = intent.close + intent.open;
  row.price = intent.price;
  return row;
}

void add_filled(IntentRow& row, Quantity filled) {
  row.filled += filled;
  update_intent_state(row);
}

void add_released(IntentRow& row, const IntentReleased& released) {
  row.released += released.quantity;
  row.rule = released.rule;
  row.why = released.reason;
  update_intent_state(row);
}

SignalResult signal_result(const SignalRow& row) {
  if (row.intents == 0) return row.subscriptions == 0 ? SignalResult::no_followers : SignalResult::no_order;
  if (row.open_intents > 0) return SignalResult::working;
  if (!row.has_fills) return SignalResult::not_traded;
  return row.rule.empty() ? SignalResult::traded : SignalResult::partly_traded;
}

Event IndexedEvent::event() const { return read_entry(wire::bytes_of(stored_event)).events.at(0); }

}  // namespace tally

// Derives PositionUpdated events, which the journal does not store, from an event's ledger changes.
#include "node/views/topics/position_rows.hpp"

#include "market/lots/ledger_changes.hpp"

namespace tally {

// If a corporate action converts a position into another product, the event's price is the new product's, so the old position
// gets none.
std::vector<PositionUpdated> positions_in(const Message& message) {
  std::vector<PositionUpdated> positions;
  for_each_ledger_change(message, [&](const LedgerChange& change) {
    if (!change.moves_position()) return;
    const bool is_converted_away = change.converted && !change.delivery && !std::get<PositionsConverted>(message).into.empty();
    const ExecutionId execution =
        change.reversal ? ExecutionId("undo:" + std::string(change.execution.text())) : change.execution;
    positions.push_back(
        {change.subscription, change.product, execution, change.quantity, is_converted_away ? Price{} : change.price});
  });
  return positions;
}

}  // namespace tally

// Tracks whether an account's trades were simulated or real. fold() applies one journal event. Trades are broker fills, internal
// crosses, and reconciliation breaks (drifts) that were assigned to an investor.
#include "node/core/trade_origins.hpp"

#include <algorithm>

namespace tally {
namespace {

// The simulated exchange names its executions ORDER-1, ORDER-2 and so on.
bool is_fill_of_simulated_exchange(const OrderFilled& fill) {
  const std::string prefix = std::string(fill.order.text()) + '-';
  const std::string_view execution = fill.execution.text();
  return execution.size() > prefix.size() && execution.starts_with(prefix) &&
         std::ranges::all_of(execution.substr(prefix.size()), [](char c) { return c >= '0' && c <= '9'; });
}

void note_trade_origin(TradeOrigins& origins, bool simulated) {
  (simulated ? origins.simulated : origins.real) = true;
  origins.newest_is_simulated = simulated;
}

}  // namespace

void TradeOrigins::fold(const Message& message) {
  if (const auto* reported = get_if<VenuePermissionsReported>(&message)) permissions = *reported;
  if (const auto* connected = get_if<VenueConnected>(&message)) {
    connection = *connected;
    if (connected->simulated) return;
    real = real || unclassified_fills || unclassified_crosses;  // they were made at the broker that the account still uses
    unclassified_fills = unclassified_crosses = false;
    return;
  }
  const auto* fill = get_if<OrderFilled>(&message);
  const bool cross = std::holds_alternative<InternalNettingSettled>(message);
  const auto* drift = get_if<DriftResolved>(&message);
  if (connection) {
    if (fill || cross || (drift && drift->resolution == DriftResolution::assigned))
      note_trade_origin(*this, connection->simulated);
  } else if (fill && is_fill_of_simulated_exchange(*fill)) {
    note_trade_origin(*this, true);
  } else if (fill) {
    unclassified_fills = true;
    newest_is_simulated = false;
  } else if (cross) {
    unclassified_crosses = true;
  }
}

}  // namespace tally

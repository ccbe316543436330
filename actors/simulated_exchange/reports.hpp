// What the venue says of an order, in the words of its protocol.
#pragma once

#include "actors/simulated_exchange/simulated_exchange.hpp"

namespace tally::reports {

// A report about an order; its execution id is the order's with `suffix`.
ExecutionReported report_of(const VenueOrder& order, ExecutionType type, std::string_view suffix, Time at);

ExecutionReported acceptance_of(const VenueOrder& order);
ExecutionReported rejection_of(const VenueOrder& order, std::string text);
ExecutionReported cancellation_of(const VenueOrder& order, Quantity filled, Time at, std::string text);
ExecutionReported expiry_of(const VenueOrder& order, Time at);

// The order's n-th trade, from 1.
ExecutionReported trade_of(const VenueOrder& order, std::size_t n, const VenueTrade& trade);

// Says a report once, or twice where the settings draw so.
void send(const VenueConfigured& settings, const ExecutionReported& report, Out<SimulatedExchange::Events>& out);

}  // namespace tally::reports

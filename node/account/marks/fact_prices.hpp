// Fetches the prices at which splits, mergers and spin-offs pay cash in lieu of fractional shares.
//
// The price is the last close before the corporate action (the "fact"). After an outage the account lacks that close, because
// corporate actions are booked before the missed bars.
#pragma once

#include "node/account/marks/mark_ports.hpp"

namespace tally {

// Sets these marks if `input` is a broker's report of such a fact, or the overdue deadline of a scheduled one. Waits for a few
// seconds at most, and raises an alert if a held product's close could not be fetched.
void fetch_fact_prices(const MarkPorts& ports, const Message& input);

}  // namespace tally

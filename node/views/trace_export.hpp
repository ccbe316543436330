// Traces that may be shown to anybody: no live symbol, venue, account, person or order id stands in them, and no price, sum or
// moment by which a day could be found in a history of prices.
//
// Every name becomes a fixture id, the same one wherever it stands (fixture-intent-001, product-1, ...). Quantities are told in
// per cent of what the intent wanted, times in seconds since its first record, to one digit. Prices, money and ratios are left
// out, and so is what somebody wrote in their own words.
#pragma once

#include <boost/json/value.hpp>

#include "node/views/trace.hpp"

namespace tally {

boost::json::value anonymous_traces(const std::vector<IntentTrace>& traces);

// The same as one static page without scripts.
std::string anonymous_page(const std::vector<IntentTrace>& traces);

}  // namespace tally

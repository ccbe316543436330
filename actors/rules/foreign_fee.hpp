// Marks the separately listed fee of a trade that was placed directly at the broker.
#pragma once

#include <string_view>

namespace tally {

// The start of such a VenueFactReported's `cause`. The report has the time of its trade, which ties the two drifts together.
inline constexpr std::string_view foreign_fee_cause = "a fee of the order ";

}  // namespace tally

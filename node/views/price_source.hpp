// The source of price_1m_history: the venue's bars, as they are or merged to the profile's timeframe.
#pragma once

#include <memory>

#include "node/config/profile.hpp"
#include "node/views/venue_bars.hpp"

namespace tally {

std::unique_ptr<TableSource> price_source(const Profile& profile, VenueBars bars);

}  // namespace tally

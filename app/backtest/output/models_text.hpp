// The models of a run's venue that were chosen, as a person reads them.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// What and how, a row each; none where nothing beyond VenueConfigured was chosen.
std::vector<std::pair<std::string, std::string>> models_text(const Config& config);

}  // namespace tally::backtest

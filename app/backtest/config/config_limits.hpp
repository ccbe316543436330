// The risk limits in a backtest's configuration. The sections `limits` and `tradepicker` have the same keys as in a profile, but
// every key is optional and overrides the profile's value.
#pragma once

#include <string>

#include "files/yaml_section.hpp"
#include "messages/risk.hpp"

namespace tally::backtest {

// Throws ProfileError.
void read_limit_overrides(YamlSection& top, RiskLimits& limits, EquityLimits& equity_limits);

// Returns both sections as YAML, with every limit set so high that it does not restrict a solvent account.
std::string default_limits_text();

// The limits of a default backtest.
RiskLimits nonbinding_limits();

}  // namespace tally::backtest

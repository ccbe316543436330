// The status of the accounts that a node leads, as metrics.
#pragma once

#include "node/core/health.hpp"
#include "node/core/metric_family.hpp"

namespace tally {

std::vector<MetricFamilyOf> health_metrics(const NodeHealth& health);

}  // namespace tally

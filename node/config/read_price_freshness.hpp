// The profile's `fluss` section, whose one key bounds the delay of the price table (docs/reference/api-clients.md).
#pragma once

#include <vector>

#include "files/yaml_section.hpp"
#include "node/config/feed_setting.hpp"

namespace tally {

// Returns freshness.price in nanoseconds. For a range such as 5-15s, it returns the upper end. Throws ProfileError if the value
// is not a duration, or if a feed delays its bars for at least that long.
std::int64_t read_price_freshness(YamlSection fluss, const std::vector<FeedSetting>& feeds);

}  // namespace tally

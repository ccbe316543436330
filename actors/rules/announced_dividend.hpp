// The prefix that identifies a dividend as announced by the broker.
#pragma once

#include <string_view>

namespace tally {

// The dividend's reference starts with this prefix. The rest is the same for all revisions of one announcement.
inline constexpr std::string_view announced_dividend_prefix = "announced:";

}  // namespace tally

// The mark of a dividend that the broker has announced.
#pragma once

#include <string_view>

namespace tally {

// It starts the fact's reference. The rest is the same for all revisions of one announcement.
inline constexpr std::string_view announced_dividend_prefix = "announced:";

}  // namespace tally

// The two version numbers of a journal: the format of its messages, and the rules by which its entities decide.
#pragma once

#include <cstdint>

namespace tally {

// A format has all messages of the format before it, and the types and versions that it added. Each message's About names the
// format that added it. A program reads every format up to this one. A cluster records it in its account directory, so that a
// program of an earlier format refuses the data.
inline constexpr std::uint16_t newest_format = 12;

// Raise it once in each release that changes a decision or the format. Hosts record it in ShardStarted. Nodes connect only to
// nodes with the same number, so raise it too if their requests change.
inline constexpr std::uint16_t newest_rules = 12;
static_assert(newest_rules >= newest_format);

}  // namespace tally

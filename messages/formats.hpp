// Formats: what journals may hold, as one number. A format has all messages of the one before it and those types and versions
// that came with it.
//
// Each message says in its About which format it came with, and so does each version of it that has grown.
//
// A program knows all formats up to its newest_format. What several nodes write is of a format that each of them knows, whatever
// the one that writes knows besides (node/cluster/common_format.hpp).
//
// Law: what an entity decides from inputs that an older format can say, that format can say, too. So nothing newer is written
// while nothing newer is taken in. `tally replay --verify` holds entities to it: they decide what they decided before.
#pragma once

#include <algorithm>

#include "messages/entry.hpp"

namespace tally {

inline constexpr std::uint16_t newest_format = 11;

// The rules by which entities decide, as one number. It is raised where the same inputs lead to other decisions than before, or to
// messages of a newer format. They hold from a recorded input on: ShardStarted says which, and a host says the newest that fits the
// format that may be written. What stands before is not judged by them (`tally replay --verify` says so).
//   1  until format 2
//   2  format 3
//   3  format 3; a simulated venue of bars trades an order that arrives within a bar in that bar
//   4  format 4: what a venue keeps as its fee, its balances and its bounds; other orders than those at the market
//   5  format 4: what a venue tells twice, late or in part; what waits at a stop; sales for a withdrawal; shared keys
//   6  format 6: payouts cleared by the treasury, ceilings, loss limits, missing cash, reworded reasons (actors/rules/wording.hpp)
//   7  format 7: pending entries, order deadlines, market hours, closing marks, rounded fills
//   8  format 8: limits as fractions of equity, entries capped by cash, typed causes, exits held back for unassigned trades
//   9 to 11, with the formats of the same numbers: see actors/rules/rule_changes.hpp
inline constexpr std::uint16_t newest_rules = 11;
constexpr std::uint16_t rules_of_format(std::uint16_t format) {
  return format >= 6 ? std::min(format, newest_rules) : format >= 4 ? 5 : format == 3 ? 3 : 1;
}
static_assert(rules_of_format(newest_format) == newest_rules);
// Entities still decide by these, and by those between, where a recorded start says so.
inline constexpr std::uint16_t oldest_rules_decided = 2;

// The oldest that can say it: a new field that has its default needs no new format. What this program does not know is beyond all
// formats.
std::uint16_t format_of(const Message& message);
std::uint16_t format_of(std::uint16_t number, std::uint16_t version);

}  // namespace tally

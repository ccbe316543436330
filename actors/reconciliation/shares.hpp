// A drift that several carry, such as a liquidation or a dividend: each share becomes a drift of its own, with one taker.
//
// Law: the shares are the whole drift, to the last unit, and nobody has two. From rules 6 on they may have both signs.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"
#include "messages/formats.hpp"

namespace tally {

inline bool is_shared(const ResolveDrift& command) { return command.pro_rata || !command.shares.empty(); }

// Why the command's shares are not those of that drift; empty where they are. Who takes them is not asked.
std::string misfit_of_shares(const OpenDrift& drift, const ResolveDrift& command, std::uint16_t rules);
inline std::string misfit_of_shares(const OpenDrift& drift, const ResolveDrift& command) {  // released signature
  return misfit_of_shares(drift, command, newest_rules);
}

// One share, as if it were all: the drift, and the command that gives it away.
OpenDrift part_of(OpenDrift drift, const DriftShare& share);
ResolveDrift part_of(const ResolveDrift& command, const DriftShare& share);

}  // namespace tally

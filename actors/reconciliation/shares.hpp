// The division of a drift (reconciliation break) among several subscriptions, as for a liquidation or a dividend. Each share
// becomes a drift of its own, with one assignee.
//
// Invariant: the shares add up to the drift exactly, and no subscription has two. Their signs may differ.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"

namespace tally {

inline bool is_shared(const ResolveDrift& command) { return command.pro_rata || !command.shares.empty(); }

// Returns the reason why the command's shares do not match the drift, or an empty string. It does not validate the assignees.
std::string misfit_of_shares(const OpenDrift& drift, const ResolveDrift& command);

// These build the drift and the resolving command for a single share.
OpenDrift part_of(OpenDrift drift, const DriftShare& share);
ResolveDrift part_of(const ResolveDrift& command, const DriftShare& share);

}  // namespace tally

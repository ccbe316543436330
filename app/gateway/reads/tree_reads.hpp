// Functions shared by two API reads: the supervision tree and the actor list.
#pragma once

#include "app/gateway/reads/read.hpp"
#include "node/views/supervision_tree.hpp"

namespace tally {

// The account's actors as its leader reports them, or nothing if no leader responds.
std::optional<std::vector<TreeRow>> leader_tree_rows(const RemoteJournal& node, const std::string& account);

// The user whose actors are shown: the caller, or the investor in the parameter `investor`.
Principal tree_viewer(const QueryContext& query);

}  // namespace tally

// `tally cluster invite`, `admit` and `require-invitations`, and `join` with a token.
#pragma once

#include "app/commands/command_line.hpp"
#include "node/cluster/join_client.hpp"

namespace tally {

void add_cluster_member_commands(Command cluster_group, CommandLine& line);

// Also installs the broker's adapter and stores its keys. A `token` of "-" is read from standard input.
ClusterSettings join_with_token(const DataDirectory& data, std::string token, const JoinOptions& options,
                                const std::optional<std::filesystem::path>& keys);

}  // namespace tally

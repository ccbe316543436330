// `tally cluster invite`, `admit` and `require-invitations`, and `join` with a token.
#pragma once

#include "app/commands/command_line.hpp"
#include "node/cluster/join_client.hpp"

namespace tally {

inline constexpr const char* announce_option_help =
    "HOST:PORT that the other nodes dial, such as a host name or a forwarded port (default: the listening address)";

void add_cluster_member_commands(Command cluster_group, CommandLine& line);

// Joins a cluster, installs the broker's adapter and stores its keys. A `token` of "-" is read from standard input.
JoinedCluster join_with_token(const DataDirectory& data, std::string token, const JoinOptions& options,
                              const std::optional<std::filesystem::path>& keys);

}  // namespace tally

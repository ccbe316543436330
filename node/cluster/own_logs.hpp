// The cluster's own logs, which are the account directory and the system log. They belong to no account, so the node itself
// transfers their leadership.
#pragma once

#include <array>

#include "messages/symbol.hpp"

namespace tally {

class Fitness;
class Leaderships;
class RocksDbJournal;

std::array<Symbol, 2> own_logs();

// Transfers the leadership of the logs that this node leads. The first overload picks any available voter, and the second one a
// fit successor.
void hand_on_own_logs(RocksDbJournal& journal, const Leaderships& leaderships);
void hand_on_own_logs(RocksDbJournal& journal, const Leaderships& leaderships, const Fitness& fitness);

}  // namespace tally

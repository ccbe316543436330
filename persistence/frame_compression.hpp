// Zstandard compression of the replication frames that a lagging follower receives. Uncommitted entries are never compressed, so
// commit latency is unaffected.
#pragma once

#include "persistence/replication/frames.hpp"

namespace tally::replication {

// Returns nullopt if compression does not shrink the frame.
std::optional<Frame> compressed(const Frame& plain);
// Returns nullopt unless the frame is a large append of committed entries.
std::optional<Frame> compressed_catch_up(const GroupFrame& frame);
// Returns an uncompressed frame unchanged, and an empty frame if the compressed data is invalid.
Frame decompressed(Frame frame);

}  // namespace tally::replication

// Compression of the frames with which a follower catches up. Entries that wait for their commit are never delayed by it.
#pragma once

#include "persistence/replication/frames.hpp"

namespace tally::replication {

// Nothing if it would not be smaller.
std::optional<Frame> compressed(const Frame& plain);
// Nothing unless the frame is a large append of committed entries.
std::optional<Frame> compressed_catch_up(const GroupFrame& frame);
// Returns any other frame unchanged, and an empty one if the compressed frame is invalid.
Frame decompressed(Frame frame);

}  // namespace tally::replication

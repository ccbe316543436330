// Stores the rows of a snapshot on a background thread, so that inputs do not wait for the snapshot cache.
#pragma once

#include "actors/host/live/protocol.hpp"

namespace tally::live {

struct SnapshotToStore {
  std::shared_ptr<Journal> journal;
  Symbol shard;
  std::vector<Journal::SnapshotRow> rows;  // the shard core's row is last, because it marks the snapshot as complete
  caf::actor_addr requester;               // receives SnapshotStored
  std::shared_ptr<Ticket> ticket;          // may be null
};

void store_in_background(caf::actor_system& system, SnapshotToStore snapshot);

}  // namespace tally::live

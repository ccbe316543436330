#include "actors/host/live/snapshot_writer.hpp"

#include <algorithm>

namespace tally::live {
namespace {

constexpr std::size_t rows_per_write = 1'024;  // bounds memory use, because a write copies its rows twice

void store_rows(SnapshotToStore snapshot) {
  for (std::span<const Journal::SnapshotRow> remaining = snapshot.rows; !remaining.empty();) {
    const auto batch = remaining.first(std::min(remaining.size(), rows_per_write));
    snapshot.journal->put_snapshots(snapshot.shard, batch);
    remaining = remaining.subspan(batch.size());
  }
  if (const auto requester = caf::actor_cast<caf::actor>(snapshot.requester))
    caf::anon_send(requester, SnapshotStored{std::move(snapshot.ticket)});
}

}  // namespace

void store_in_background(caf::actor_system& system, SnapshotToStore snapshot) {
  const auto store = [held = std::make_shared<SnapshotToStore>(std::move(snapshot))](int) { store_rows(std::move(*held)); };
  system.spawn<caf::detached>(store, 0);  // dummy argument: without one, CAF dereferences a null pointer
}

}  // namespace tally::live

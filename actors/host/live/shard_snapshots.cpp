// The snapshots of a live shard. A snapshot round collects one row with the state of each entity (actor), and stores the rows in
// the background.
#include <algorithm>

#include "actors/host/live/shard_actor.hpp"
#include "actors/host/live/snapshot_writer.hpp"
#include "actors/host/shard/replayer.hpp"
#include "messages/stored_codec.hpp"

namespace tally::live {
namespace {

constexpr Offset replay_after_shutdown_max =
    256;  // a clean shutdown takes a snapshot if the next start would replay more entries
constexpr std::size_t small_account_entities_max = 4'096;

}  // namespace

// No round begins while an entity is stopped. Such an entity has no state to save, and the shard core's row would mark the
// snapshot as complete for all entities.
void ShardActor::snapshot_if_due() {
  // A round visits every entity, and some states list them all. A large account therefore waits until the replay work that the
  // snapshot saves matches its cost.
  if (storing_ || (entities_ > small_account_entities_max && tasks_since_snapshot_ < 2 * entities_)) return;
  if (core_.state().end - snapshot_at_ >= options_.snapshot_every && !kinds_.empty() && core_.state().stopped.empty())
    snapshot_round();
}

// Whether to take a snapshot at shutdown. A cluster node does not, because another node takes over without waiting for it.
bool ShardActor::worth_keeping_at_end() const {
  return !options_.standby && !step_ && !snapshot_ticket_ && !crashing_ && core_.idle() && core_.state().stopped.empty() &&
         core_.state().end - saved_ > replay_after_shutdown_max;
}

void ShardActor::snapshot_round() {
  snapshot_at_ = saved_ = core_.state().end;
  entities_ = tasks_since_snapshot_ = 0;
  while (!recovered_.empty()) kind_supervisor(recovered_.begin()->first);  // the snapshot must include every entity kind
  if (kinds_.empty()) return;
  snapshot_ticket_ = std::make_shared<Ticket>(services_.work, nullptr);
  snapshot_once_committed();
}

// Collects the rows only after the snapshot's journal entry is committed. Otherwise they would be buffered in memory. The core's
// row could then reach the disk without them, or they could be stored after another leader had replaced the entry.
void ShardActor::snapshot_once_committed() {
  if (!snapshot_ticket_ || snapshot_open_ > 0 || reported_ < snapshot_at_) return;
  snapshot_open_ = kinds_.size();
  for (auto& [kind, supervisor] : kinds_) send(supervisor, TakeSnapshot{snapshot_at_});
}

void ShardActor::snapshot_taken(SnapshotTaken& taken) {
  entities_ += taken.entities;
  std::ranges::move(taken.rows, std::back_inserter(snapshot_rows_));
  if (--snapshot_open_ > 0) return;
  snapshot_rows_.push_back({core_row(core_.shard()), core_.state().end, core_version, 0, store_state(core_.state())});
  store(std::exchange(snapshot_rows_, {}), std::exchange(snapshot_ticket_, nullptr));
  pump();
}

void ShardActor::store(std::vector<Journal::SnapshotRow> rows, std::shared_ptr<Ticket> ticket) {
  storing_ = true;
  store_in_background(system(), {services_.journal, core_.shard(), std::move(rows), address(), std::move(ticket)});
}

// Completes a shutdown after any final snapshot has been stored.
void ShardActor::stop_once_saved() {
  if (!storing_ && worth_keeping_at_end()) snapshot_round();
  if (!storing_ && !snapshot_ticket_) std::exchange(stopping_, nullptr)->set_value();
}

}  // namespace tally::live

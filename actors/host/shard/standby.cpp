#include "actors/host/shard/standby.hpp"

#include <algorithm>

#include "actors/host/shard/queued_inputs.hpp"
#include "messages/stored_codec.hpp"

namespace tally {

Standby::Standby(const Program& program, Symbol shard, const Journal& journal)
    : journal_(journal), core_(shard), replayer_(program, core_, journal, [this, &program](const EntityRef& entity) -> AnyCell& {
        auto& cell = cells_[entity];
        if (!cell) cell = program.make_cell(entity);
        return *cell;
      }) {}

bool Standby::follow(Offset upto, std::size_t entries_max) {
  if (next_ == 0) next_ = replayer_.restore(), began_ = next_ - 1;
  if (next_ > upto) return true;
  const Offset last = entries_max <= upto - next_ ? next_ + entries_max - 1 : upto;
  const Offset snapshot_at = last == upto && last - began_ > worth_a_snapshot ? last : 0;
  journal_.visit(core_.shard(), next_, last, [&](const EntryPtr& entry) {
    if (entry->offset == snapshot_at) snapshot_before(*entry);
    replayer_.feed(entry);
    ++next_;
  });
  return next_ > upto;
}

// The last entry's step is open, and whoever goes live takes it. The one before it is closed by the last: there everything is as a
// snapshot says it.
void Standby::snapshot_before(const Entry& next) {
  if (qualifies_previous_step(next) || !core_.state().stopped.empty() || !replayer_.last()) return;
  const Offset at = core_.state().end;
  // Of a round that was not finished some rows may be newer, and so are those cells.
  for (const Journal::SnapshotRow& row : journal_.snapshots(core_.shard()))
    if (row.offset > at) return;
  replayer_.close();
  if (!core_.state().stopped.empty()) return;
  snapshot_.clear();
  for (const auto& [entity, cell] : cells_)
    snapshot_.push_back({entity, at, cell->reducer_version(), cell->sequence(), cell->state_bytes()});
  snapshot_.push_back({core_row(core_.shard()), at, core_version, 0, store_state(core_.state())});
  began_ = at;
}

}  // namespace tally

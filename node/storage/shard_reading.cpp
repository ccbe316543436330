#include "node/storage/shard_reading.hpp"

#include <algorithm>
#include <boost/json/value.hpp>

#include "actors/host/shard/queued_inputs.hpp"
#include "actors/host/shard/standby.hpp"
#include "actors/programs.hpp"
#include "node/core/shard_names.hpp"
#include "persistence/read_only_journal.hpp"

namespace tally {
namespace {

const Program& program_of(Symbol shard) { return is_venue_shard(shard) ? venue_program() : account_program(); }

// No node will take one while none runs: so the first reader does, and all who come after him begin there.
void leave_snapshot(const Journal& journal, Symbol shard) {
  const auto* const at_rest = dynamic_cast<const ReadOnlyJournal*>(&journal);
  if (!at_rest) return;
  const Offset committed = journal.committed(shard);
  const auto known = journal.snapshot(shard, core_row(shard));
  if (committed - std::min(committed, known ? known->offset : 0) <= Standby::worth_a_snapshot) return;
  Standby folding(program_of(shard), shard, journal);
  folding.follow(committed);
  at_rest->leave_snapshots(shard, folding.take_snapshot());
}

}  // namespace

ShardReading::ShardReading(const Journal& journal, Symbol shard, FromNothing)
    : host_(program_of(shard), shard,
            [this](const Entry& entry) {
              if (tried_) tried_->push_back(entry);
            },
            &journal) {}

ShardReading::ShardReading(const Journal& journal, Symbol shard) : ShardReading(journal, shard, FromNothing{}) {
  leave_snapshot(journal, shard);
  host_.recover();
}

bool ShardReading::follow(std::span<const EntryPtr> entries) {
  if (entries.empty()) return true;
  const Entry& first = *entries.front();
  if (!first.is_input() && qualifies_previous_step(first)) return false;
  host_.follow(entries);
  return true;
}

std::vector<Entry> ShardReading::try_out(std::vector<Message> input, Time now) {
  tried_.emplace();
  host_.submit(std::move(input), std::max(now, core().now), "preview");
  return *std::exchange(tried_, std::nullopt);
}

boost::json::value ShardReading::state_json_of(const EntityRef& entity) {
  boost::json::value found;
  host_.for_each_cell([&](AnyCell& cell) {
    if (cell.ref() == entity) found = cell.state_as_json();
  });
  return found;
}

}  // namespace tally

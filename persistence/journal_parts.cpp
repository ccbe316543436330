#include "persistence/journal_parts.hpp"

#include <spdlog/spdlog.h>
#include <time.h>

#include "persistence/checked_part.hpp"
#include "persistence/fatal.hpp"
#include "persistence/frame_compression.hpp"
#include "persistence/journal_directory.hpp"
#include "persistence/log_walk.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/replication/opened_shard.hpp"
#include "persistence/replication/stored_group.hpp"
#include "persistence/snapshot_rows.hpp"

namespace tally {
namespace {

namespace fs = std::filesystem;
using log_format::ShardNumber;
using replication::Replica;
using replication::StoredReplica;

consensus::Clocks machine_clocks() {
  const auto read = [](clockid_t clock) {
    timespec now{};
    ::clock_gettime(clock, &now);
    return consensus::Nanoseconds{now.tv_sec} * 1'000'000'000 + now.tv_nsec;
  };
  return {read(CLOCK_BOOTTIME), read(CLOCK_MONOTONIC)};
}

// Before anything is written there.
const fs::path& with_identity(const fs::path& journal_directory) {
  replication::require_identity(journal_directory);
  return journal_directory;
}

}  // namespace

RocksDbJournal::Parts::Parts(const fs::path& its_directory, const RocksDbOptions& its_options)
    : directory(with_identity(its_directory)),
      options(its_options),
      log(open_log(directory, options.write_buffer_bytes)),
      watermark(directory / "watermark"),
      promises(directory / "promises"),
      reserve(directory / "data", options.disk_reserve_bytes),
      rows(directory / "cache", directory / "log"),
      beats([this](replication::NodeId to, replication::Lane lane, replication::Frame frame) {
        options.replication.transport->send(to, lane, std::move(frame));
      }),
      committer(log, watermark, promises, chain,
                {options.waiting_bytes_max, options.group_bytes_max, options.gather_max}) {
  mark_as_journal(directory);
  self = replication::known_or_new_identity(directory);
  const auto directory_rows = read_directory(log);
  check_directory(log, directory_rows);
  for (const auto& [number, name] : directory_rows) recover(number, name);
  committer.on_round([this] { land_snapshots(); });
  committer.on_packing([this] { mark_as_packed(directory); });
  log.write_ahead();
  committer.start();
  if (!alone()) connect();
}

RocksDbJournal::Parts::~Parts() {
  if (alone()) return;
  options.replication.transport->stop();  // from here on nobody comes in
  stop_ticking();
  each([](Shard& shard) { shard.replica->note_commit(); });
}

RocksDbJournal::Parts::Shard& RocksDbJournal::Parts::shard_of(Symbol name, bool founds) {
  if (Shard* found = find(name)) return *found;
  if (!founds) return begin(name, std::nullopt);
  return begin(name, Founding{replication::fresh_generation(), {{self, consensus::Duty::voter}}});
}

RocksDbJournal::Parts::Shard& RocksDbJournal::Parts::begin(Symbol name, std::optional<Founding> founding) {
  std::unique_lock lock(mutex);
  if (const auto it = shards.find(name); it != shards.end()) return *it->second;
  if (next_number >= Watermark::shards_max) throw JournalError("a journal cannot have more than 4096 shards (one per account or "
      "venue). Use another data directory");
  StoredReplica stored;
  stored.fresh = true;
  // A log that was here and is gone: the database was replaced by one from before it. Nobody founds another one by itself in its
  // place, and who founds by words that others have, too, must not vote again.
  if (watermark.read(next_number) > 0 || promises.read(next_number) > 0) {
    const bool by_itself = founding && founding->members.size() == 1;
    if (by_itself && !options.accept_loss)
      throw JournalDamaged(
          name, 1,
          "the log is missing although its entries were acknowledged, so a new one will not be created. Restore a backup");
    stored.lost = !alone();
  }
  if (founding) {
    stored.founding = consensus::founding(founding->generation, std::move(founding->members));
    stored.stored.base = *stored.founding;
    stored.stored.hard_state.generation = founding->generation;
  }
  chain.begin(next_number, {});
  return add(name, next_number, 0, std::move(stored));
}

void RocksDbJournal::Parts::recover(ShardNumber number, Symbol name) {
  const Offset checked = checked_part::end(rows, log, number, name);
  replication::OpenedShard opened =
      replication::open_shard(log, number, name, {watermark.read(number), promises.read(number)}, checked);
  const Offset end = opened.end;
  if (!opened.loss.empty()) {
    if (alone() && !options.accept_loss) throw JournalDamaged(name, end + 1, opened.loss);
    spdlog::warn("{}: opened with data loss: {}", name.text(), opened.loss);
    // Alone, an operator said so. In a cluster the second record stays until entries are written again, and these come with or
    // behind the doubt: lowered now, a crash before the doubt is on disk would leave a node that forgot and does not know it.
    if (alone()) watermark.lower(number, end);
    opened.stored.lost = !alone();
  }
  chain.begin(number, opened.link);
  if (checked_part::is_worth_keeping(checked, opened.link.last, opened.read_bytes)) checked_part::put(rows, name, opened.link);
  const Shard& shard = add(name, number, end, std::move(opened.stored));
  snapshot_rows::remove_foreign(rows, name, end, [&](Offset offset) { return entry_at(shard.log, offset); });
}

RocksDbJournal::Parts::Shard& RocksDbJournal::Parts::add(Symbol name, ShardNumber number, Offset end, StoredReplica stored) {
  next_number = std::max(next_number, number + 1);
  const auto members = replication::newest_members(stored.stored);
  // The only disk there is: what is on it is committed.
  const bool only = alone() && members.size() == 1 && members.front() == consensus::Member{self, consensus::Duty::voter};
  const Offset committed = only ? end : std::min(end, stored.marks.offset_at(stored.committed));
  auto made = std::make_unique<Shard>(name, number, end, committed, options.tail_bytes);
  Shard& shard = *made;
  Replica::Settings settings{options.replication.core, options.replication.lease, alone()};
  settings.core.self = self;
  settings.core.seed = replication::fresh_number();
  if (alone()) {
    settings.core.chains_later = true;
    settings.core.log_bytes_max = options.waiting_bytes_max;
    settings.core.entry_bytes_max =
        options.waiting_bytes_max;  // a signal to 100,000 subscriptions is one entry; no message carries it
    settings.core.log_bytes_kept = std::size_t{1}
                                   << 20;  // for nobody; not smaller, because the base is written each time it moves
  }
  Replica::Hands hands;
  hands.write = [this, &shard](GroupWrite write, Commit when) { committer.push(shard.log, std::move(write), when); };
  hands.send = [this](replication::NodeId to, const replication::GroupFrame& frame) {
    if (alone()) return;
    if (auto packed = replication::compressed_catch_up(frame))
      return options.replication.transport->send(to, replication::lane_of(frame), *std::move(packed));
    beats.send(to, frame);
  };
  hands.chain = [this, &shard](std::vector<replication::Unchained::Block> group) {
    chain.push({shard.log.name, shard.log.number, std::move(group)});
  };
  hands.leadership = [this, name](const replication::Leadership& leadership) {
    if (options.replication.leadership) options.replication.leadership(name, leadership);
  };
  hands.clocks = options.replication.clocks ? options.replication.clocks : machine_clocks;
  hands.read = [this, &shard](consensus::Index from, consensus::Index to, std::size_t bytes) {
    return replication::read_log_entries(log, shard.log.number, shard.log.name, shard.replica->marks_inside(), from, to, bytes);
  };
  // The files are intact. A restart rebuilds the replica from them, and another node leads in the meantime.
  hands.broken = [name](const LawBroken& broken) {
    storage_failed(std::string(name.text()) + ": " + broken.what() + ". This is a bug in Tallystick. Please report it");
  };
  shard.replica = std::make_unique<Replica>(shard.log, settings, std::move(stored), std::move(hands));
  shard.log.durable_call = [&shard](std::uint64_t ticket) { shard.replica->durable(ticket); };
  shards.emplace(name, std::move(made));
  return shard;
}

// ---- as a member of a cluster ----

void RocksDbJournal::Parts::connect() {
  replication::Transport& transport = *options.replication.transport;
  transport.on_receive([this](replication::NodeId from, replication::Lane lane, replication::Frame frame) {
    received(from, lane, std::move(frame));
  });
  ticking = true;
  ticker = std::thread([this] { tick_until_stopped(); });
}

void RocksDbJournal::Parts::received(replication::NodeId from, replication::Lane lane, replication::Frame bytes) {
  if (lane == replication::Lane::calls) {
    if (options.replication.call) options.replication.call(from, lane, std::move(bytes));
    return;
  }
  const std::vector<replication::GroupFrame> frames = replication::frames_in(replication::decompressed(std::move(bytes)));
  if (frames.empty() || frames.front().from != from || frames.front().to != self)
    return spdlog::warn("ignored an invalid or misaddressed replication frame from node {:016x}", from);
  const replication::Beats::Pass pass(beats);
  for (const replication::GroupFrame& frame : frames) take(frame);
}

void RocksDbJournal::Parts::take(const replication::GroupFrame& frame) {
  if (options.replication.admits && !find(frame.shard) && !options.replication.admits(frame.shard)) return;
  try {
    shard_of(frame.shard, false).replica->receive(frame);
  } catch (const JournalError& error) {
    spdlog::warn("{}: cannot process a replication frame from node {:016x}: {}", frame.shard.text(), frame.from, error.what());
  }
}

void RocksDbJournal::Parts::tick_until_stopped() {
  std::map<Symbol, std::string> troubles;   // told once, as long as they stay the same
  std::unique_lock lock(ticking_mutex);
  while (ticking) {
    lock.unlock();
    {
      const replication::Beats::Pass pass(beats);
      const consensus::Links links{options.replication.transport->round_trips()};
      // A node whose disk is filling up takes no commands: others lead, as long as there are any.
      each([&troubles, &links, aside = reserve.reached() || stands_aside](Shard& shard) {
        try {
          shard.replica->tick(aside, links);
        } catch (const std::exception& error) {   // of one shard: what it wants to send cannot be read
          std::string& told = troubles[shard.log.name];
          if (told != error.what()) spdlog::error("{}: {}", shard.log.name.text(), told = error.what());
        }
      });
    }
    lock.lock();
    ticking_ends.wait_for(lock, options.replication.tick, [this] { return !ticking; });
  }
}

void RocksDbJournal::Parts::stop_ticking() {
  {
    std::lock_guard lock(ticking_mutex);
    ticking = false;
  }
  ticking_ends.notify_all();
  if (ticker.joinable()) ticker.join();
}

EntryPtr RocksDbJournal::Parts::entry_at(const ShardLog& shard, Offset offset) const {
  std::vector<EntryPtr> found;
  shard.read_tail(offset, 1, found);
  if (found.empty()) found = read_entries(log, shard.number, shard.name, offset, offset + 1, 1);
  return found.front();
}

// Which log they are of is said first.
void RocksDbJournal::Parts::keep_snapshots(const ShardLog& shard, std::span<const SnapshotRow> kept) {
  Offset newest = 0;
  for (const SnapshotRow& row : kept) newest = std::max(newest, row.offset);
  try {
    std::lock_guard lock(witness_mutex);
    if (Offset& known = witnesses[shard.name]; newest > known) {
      snapshot_rows::put_witness(rows, shard.name, *entry_at(shard, newest));
      known = newest;
    }
  } catch (const JournalError& error) {
    return spdlog::error("{}: cannot save snapshots: {}", shard.name.text(), error.what());
  }
  snapshot_rows::put(rows, shard.name, kept);
}

void RocksDbJournal::Parts::land_snapshots() {
  if (pending_count.load() == 0) return;
  std::lock_guard lock(snapshot_mutex);
  std::vector<PendingSnapshot> still;
  for (PendingSnapshot& pending : pending_snapshots) {
    const Shard* shard = find(pending.shard);
    if (!shard || shard->log.committed() < pending.row.offset) still.push_back(std::move(pending));
    else keep_snapshots(shard->log, std::span(&pending.row, 1));
  }
  pending_snapshots = std::move(still);
  pending_count = pending_snapshots.size();
}

}  // namespace tally

// The journal of a running node, read over its control socket: as of the last look(), so that several passes over it see the same
// entries. Nothing can be written through it. Thread-safe. Concurrent requests use separate connections.
//
// Where the node goes away, reading throws Failure until it is back: what was read stays true, since a journal only grows.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <mutex>

#include "node/core/control/control_client.hpp"
#include "persistence/journal.hpp"

namespace tally {

class RemoteJournal final : public Journal {
 public:
  // Has looked already.
  RemoteJournal(std::filesystem::path socket, ControlClient client);
  // Knows of nothing before it looks. `patience_seconds`: of every answer.
  RemoteJournal(std::filesystem::path socket, int patience_seconds)
      : socket_(std::move(socket)), patience_seconds_(patience_seconds) {}

  // From now on, a read that needs the account's leader fails at once if there is none. Call it before the first request.
  void never_wait_for_leader() { waits_for_leader_ = false; }

  // Asks how far the shards are committed by now. Throws Failure where no node answers.
  void look();
  // The same question with another answer: about the account that it names, in a cluster whoever leads it.
  boost::json::object ask(const boost::json::object& request, std::optional<std::string> account = std::nullopt) const;

  using Journal::append;
  void append(Symbol shard, Offset expected, std::span<const EntryPtr> entries, Commit when) override;  // throws JournalError
  Offset end(Symbol shard) const override;
  Offset committed(Symbol shard) const override { return end(shard); }
  void on_commit(Symbol, std::function<void(Offset)>) override {}
  void wait_committed(Symbol, Offset) override {}
  std::vector<EntryPtr> read(Symbol shard, Offset from, std::size_t count) const override;
  Offset offset_at(Symbol shard, Time time) const override { return first_recorded_at(*this, shard, time); }
  std::vector<Symbol> shards() const override;

  void put_snapshots(Symbol, std::span<const SnapshotRow>) override {}
  std::optional<SnapshotRow> snapshot(Symbol, const EntityRef&) const override { return std::nullopt; }
  // The node's own, as far as they are no newer than the last look.
  std::vector<SnapshotRow> snapshots(Symbol shard) const override;
  Cache& cache() const override { return cache_; }

 private:
  // Folds (cached_fold.hpp) lie with the node, so that readers find each other's; all else is this process's.
  class SharedFolds final : public Cache {
   public:
    explicit SharedFolds(const RemoteJournal& journal) : journal_(journal) {}
    void write(std::span<const CacheRow> puts, std::span<const std::string> removals) override;
    std::optional<std::string> read(std::string_view key) const override;
    std::vector<CacheRow> read_prefix(std::string_view prefix) const override { return own_.read_prefix(prefix); }

   private:
    const RemoteJournal& journal_;
    MemoryCache own_;
  };

  ControlClient take_client() const;
  void return_client(ControlClient client) const;

  const std::filesystem::path socket_;
  bool waits_for_leader_ = true;
  const int patience_seconds_ = 0;  // 0: for ever
  mutable std::mutex mutex_;
  mutable std::vector<ControlClient> idle_;  // most recently used last
  std::map<Symbol, Offset> ends_;
  mutable SharedFolds cache_{*this};
};

}  // namespace tally

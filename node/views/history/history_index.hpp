// The persistent index of one account's history, and the store of snapshots from which past moments are read.
//
// Invariants
//  - It is a cache. A file that is missing, corrupt, of another version or of another journal is rebuilt, with the same results.
//  - It holds committed entries only.
//  - Any thread and any process may use it. A reader first adds any entries that are missing.
//  - Its memory does not depend on the length of the journal.
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <mutex>
#include <span>

#include "node/config/data_directory.hpp"
#include "node/views/history/query.hpp"
#include "node/views/history/rows.hpp"

namespace tally {

class IndexDatabase;

class HistoryIndex {
 public:
  struct Snapshot {
    Offset offset = 0;
    std::string bytes;
  };

  // `journal` must outlive the index. No file is opened before the first use. Without `data`, or if that directory is not
  // writable, the index is kept in a temporary directory.
  HistoryIndex(const Journal& journal, Symbol account, std::optional<DataDirectory> data);
  ~HistoryIndex();
  HistoryIndex(const HistoryIndex&) = delete;
  HistoryIndex& operator=(const HistoryIndex&) = delete;

  // Throws TryAgain after `query.timeout`, BadRequest for an invalid cursor, and Failure if the index cannot be written.
  template <class Row>
  HistoryPage<Row> page(HistoryQuery query);

  // Indexes everything up to the last of `entries`. Passing them in avoids reading them twice. Throws like page().
  void add(std::span<const EntryPtr> entries, std::chrono::milliseconds timeout);

  // Returns the newest snapshot in (after, upto]. Never waits for indexing, and returns nullopt if the index is unreadable.
  std::optional<Snapshot> snapshot(Offset after, Offset upto);
  // The index must have reached the snapshot's offset. Throws Failure.
  void put_snapshot(const Snapshot& snapshot);
  // Deletes the index, because a snapshot in it is unusable.
  void discard(const std::string& reason);

  // How often this object has deleted the index, and its snapshots with it.
  std::uint64_t rebuilds() const { return rebuilds_; }

 private:
  using Deadline = std::chrono::steady_clock::time_point;

  template <class Action>
  void retrying(Deadline deadline, Offset upto, Action action);
  void open();
  void open_in(const std::filesystem::path& directory);
  void remove(std::uint64_t rebuilds_seen, const std::string& reason);
  void verify(IndexDatabase& database, Offset offset);
  bool extend(Offset upto, std::span<const EntryPtr> preloaded);

  const Journal& journal_;
  const Symbol account_;
  const std::optional<DataDirectory> data_;
  std::mutex writer_mutex_;  // locked before reader_mutex_; both guard opening and removal
  std::mutex reader_mutex_;
  std::filesystem::path directory_;
  bool temporary_ = false;
  std::unique_ptr<IndexDatabase> writer_;
  std::unique_ptr<IndexDatabase> reader_;
  std::atomic<bool> opened_{false};
  std::atomic<Offset> verified_{0};  // the index has this journal's entries at least up to here
  std::atomic<std::uint64_t> rebuilds_{0};
};

}  // namespace tally

// Keeps the cursors of topics on this node's disk (<data>/cursors.json) and passes what changes on to the other nodes.
//
// One thread writes, ten times a second at most and each time whatever has come, so consumers that acknowledge often cost the
// disk no more than that. A disk that refuses keeps nobody: cursors then stand in memory, are passed on, and the write is tried
// again; whoever asked for a durable one is told.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <functional>
#include <mutex>
#include <thread>

#include "node/views/topics/cursor_table.hpp"

namespace tally {

class CursorKeeper {
 public:
  // Tells other nodes; called from the keeper's thread, may take its time. None: there are no others.
  using PassOn = std::function<void(const std::string& rows)>;

  // Throws Failure where the file cannot be read: it is kept, and nothing is written over it.
  explicit CursorKeeper(std::filesystem::path file, PassOn pass_on = nullptr);
  ~CursorKeeper();   // writes what has come
  CursorKeeper(const CursorKeeper&) = delete;
  CursorKeeper& operator=(const CursorKeeper&) = delete;

  std::vector<TopicCursor> cursors() const;
  std::optional<TopicCursor> find(const std::string& name, const std::string& shard) const;

  // These return when it is on the disk, and whoever can be reached at once has heard. Throw Failure: too many cursors,
  // none of that name, or the disk refused.
  TopicCursor make(TopicCursor wanted);
  void move(const std::string& name, const std::string& shard, Offset offset, std::uint64_t mark, Time at);
  void drop(const std::string& name, const std::string& shard, Time at);
  void await_disk();

  // Returns at once.
  void acknowledge(const std::string& name, const std::string& shard, std::uint64_t epoch, Offset offset, std::uint64_t mark,
                   Time at);

  // What another node passed on. Throws std::runtime_error where it cannot be read.
  void take(const std::string& rows);
  // Somebody can be reached who may have missed something.
  void pass_all_on();

 private:
  void read();
  void keep();
  void changed(const TopicCursor& row);

  const std::filesystem::path file_;
  const PassOn pass_on_;
  mutable std::mutex mutex_;
  std::condition_variable wake_, written_;
  CursorTable table_;
  std::uint64_t changes_ = 0;             // of the table
  std::uint64_t tries_ = 0;               // to write it,
  std::uint64_t tried_ = 0;               // with as many changes the last time,
  std::uint64_t on_disk_ = 0;             // and as many are there,
  std::uint64_t told_ = 0;                // and as many have been passed on
  std::string refusal_;                   // why the last try failed
  std::map<std::pair<std::string, std::string>, TopicCursor> untold_;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace tally

// The worker that keeps a journal's caches up to date, on the leader and on standbys. A start, a failover or a booking then reads
// only the newest entries. It affects only speed, never results.
#pragma once

#include <map>

#include "node/config/data_directory.hpp"
#include "node/core/worker.hpp"
#include "persistence/journal.hpp"

namespace tally {

// Updates the caches that a start, a takeover or a booking reads.
void update_caches(const Journal& journal, Symbol shard);

class CacheKeeper {
 public:
  using Update = std::function<void(const Journal&, Symbol shard)>;

  // For a node. It calls update_caches() and `extra_update`, and updates the caches of the console's reports.
  CacheKeeper(std::shared_ptr<const Journal> journal, const DataDirectory& data, Update extra_update = {});
  // For a broker process. It calls only `update`.
  CacheKeeper(std::shared_ptr<const Journal> journal, Update update);

 private:
  struct Progress {
    Offset verified_through = 0;     // the last entry whose integrity has been verified
    Offset cached_through = 0;       // the last entry that the caches cover
    Offset size_at_last_report = 0;  // entries plus bars at the last update of the reports
  };

  void start(std::chrono::seconds interval);
  void heartbeat_or_abort();
  void step();
  void verify_new_entries(const Journal& journal, Symbol shard, Progress& progress) const;
  void update_reports(const Journal& journal, Symbol account, Progress& progress);

  const std::shared_ptr<const Journal> journal_;
  const std::optional<DataDirectory> data_;
  const Update update_;
  std::map<Symbol, Progress> progress_;
  std::uint64_t idle_steps_ = 0;
  Worker worker_;
};

}  // namespace tally

// Background scrubber that rereads a running node's journal from first entry to last, using a small share of one core and of the
// disk. Old entries are rarely read, so corruption could otherwise go unnoticed. It runs the per-entry checks of
// `tally journal verify`, but does not check the hash chain.
//
// Corruption is reported once, in the log and through the callback, and stays in the metrics until a later pass finds none.
// Progress survives a restart.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

#include "node/core/metric_family.hpp"
#include "node/core/worker.hpp"
#include "persistence/journal.hpp"

namespace tally {

class JournalScrubber {
 public:
  struct Pace {
    Offset piece = 1'024;                                       // entries between two pauses
    int rest = 20;                                              // length of a pause, as a multiple of the preceding read time
    std::chrono::milliseconds before_first{60'000};             // keeps the first pass out of start-up
    std::chrono::milliseconds between{std::chrono::hours(24)};  // from one pass to the next
  };
  using DamageCallback = std::function<void(const JournalDamaged&)>;  // called on the scrubber's thread

  JournalScrubber(std::shared_ptr<const Journal> journal, DamageCallback on_damage)
      : JournalScrubber(std::move(journal), std::move(on_damage), Pace{}) {}
  JournalScrubber(std::shared_ptr<const Journal> journal, DamageCallback on_damage, Pace settings);
  ~JournalScrubber();

  std::vector<MetricFamilyOf> metrics() const;

 private:
  struct ShardProgress {
    Offset checked = 0;     // the last entry verified in this pass
    Offset damaged_at = 0;  // 0 if no corruption is known
  };

  void step();
  void pass(const std::stop_token& stop);
  bool read_piece(Symbol shard, Offset from, Offset to);
  void report_damage(const JournalDamaged& damage);
  bool pause(const std::stop_token& stop, std::chrono::nanoseconds time);

  const std::shared_ptr<const Journal> journal_;
  const DamageCallback on_damage_;
  const Pace settings_;
  mutable std::mutex mutex_;
  std::condition_variable_any wake_;
  std::map<Symbol, ShardProgress> progress_;
  std::chrono::steady_clock::time_point due_;  // when the next pass starts
  Worker worker_;                              // declared last, because its thread uses the other members
};

}  // namespace tally

// A running node reads its logs again, from the first entry to the last, with a small part of one core and of the disk: what an
// opening once found whole may rot afterwards, and nobody reads old entries. What `tally journal verify` asks of each entry it
// asks, too; the hash chain is verify's alone.
//
// Damage is told once, by a line of the log and by whoever wants to hear of it, and stays in the metrics until a later pass finds
// none. How far it got survives a restart.
#pragma once

#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "node/core/metric_family.hpp"
#include "persistence/journal.hpp"

namespace tally {

class JournalScrubber {
 public:
  struct Pace {
    Offset piece = 1'024;                                       // entries between two pauses
    int rest = 20;                                              // a pause is so many times as long as the reading before it
    std::chrono::milliseconds before_first{60'000};             // it is no part of a start
    std::chrono::milliseconds between{std::chrono::hours(24)};  // from one pass to the next
  };
  using DamageCallback = std::function<void(const JournalDamaged&)>;  // from its own thread
  using Told = DamageCallback;  // released name

  JournalScrubber(std::shared_ptr<const Journal> journal, DamageCallback told) : JournalScrubber(std::move(journal), std::move(told), Pace{}) {}
  JournalScrubber(std::shared_ptr<const Journal> journal, DamageCallback told, Pace pace);
  ~JournalScrubber();

  std::vector<MetricFamilyOf> metrics() const;

 private:
  struct Seen {
    Offset checked = 0;     // of this pass
    Offset damaged_at = 0;  // 0: nothing is known to be
  };

  void run(const std::stop_token& stop);
  void pass(const std::stop_token& stop);
  bool read_piece(Symbol shard, Offset from, Offset to);
  void found(const JournalDamaged& damage);
  bool pause(const std::stop_token& stop, std::chrono::nanoseconds time);

  const std::shared_ptr<const Journal> journal_;
  const DamageCallback told_;
  const Pace pace_;
  mutable std::mutex mutex_;
  std::condition_variable_any wake_;
  std::map<Symbol, Seen> seen_;
  std::jthread thread_;  // last: everything else is there when it starts
};
using LogCheck = JournalScrubber;  // released name

}  // namespace tally

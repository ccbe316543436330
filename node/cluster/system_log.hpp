// What a cluster says of itself: a replicated log of its own, the shard "system". Any node reports what it saw; the node that
// leads the log writes it, so that every node has it, also of a node that is gone by now.
//
// At least once: a report whose answer was lost comes again, and is left out where it is among the last that were written.
#pragma once

#include <deque>
#include <mutex>
#include <string>
#include <vector>

#include "messages/message.hpp"
#include "persistence/rocksdb_journal.hpp"

namespace tally {

class SystemLog {
 public:
  static constexpr std::size_t reports_max = 64;      // at once
  static constexpr std::size_t remembered = 512;

  // `journal` outlives it.
  explicit SystemLog(RocksDbJournal& journal) : journal_(journal) {}

  static Symbol shard();

  // At the node that leads the log: sequences them as one entry. Throws JournalError where it does not lead, or the disk is
  // nearly full; Failure where they are no reports of a node.
  void add(const std::vector<Message>& reports, const std::string& producer);

 private:
  RocksDbJournal& journal_;
  std::mutex adding_;
  std::deque<std::string> written_;   // idempotency keys of the last ones
};

}  // namespace tally

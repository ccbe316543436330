// Journals of nodes in one process, with times short enough for a test.
#pragma once

#include "persistence/rocksdb_journal.hpp"

namespace tally::samples {

inline RocksDbOptions quick_options(replication::Transport& transport) {
  using namespace std::chrono_literals;
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  options.replication.transport = &transport;
  options.replication.tick = 5ms;
  options.replication.core.heartbeat = 40'000'000;
  options.replication.core.election_min = 200'000'000;
  options.replication.core.election_spread = 150'000'000;
  options.replication.lease.duration = 140'000'000;
  options.replication.lease.send_max = 20'000'000;
  return options;
}

}  // namespace tally::samples

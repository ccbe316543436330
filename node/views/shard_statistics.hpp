// Counts of a shard's committed entries, read through the journal's cache.
#pragma once

#include <map>
#include <string>

#include "persistence/journal.hpp"

namespace tally {

struct ShardStatistics {
  std::uint64_t inputs = 0;
  std::uint64_t events = 0;
  Time first;
  Time last;
  std::map<std::string, std::uint64_t> events_by_type;
};
BOOST_DESCRIBE_STRUCT(ShardStatistics, (), (inputs, events, first, last, events_by_type))

ShardStatistics shard_statistics(const Journal& journal, Symbol shard);

}  // namespace tally

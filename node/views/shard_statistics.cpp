// Counts the inputs and events in a shard's journal. The counts are cached, so that later calls read only new entries.
#include "node/views/shard_statistics.hpp"

#include "messages/catalog.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {

ShardStatistics shard_statistics(const Journal& journal, Symbol shard) {
  // The cache key includes the number of message types, because a newer version can name events that this one counts as opaque.
  const std::string cache_key = "statistics/1/" + std::to_string(std::variant_size_v<AnyMessage>);
  return folded<ShardStatistics>(journal, shard, cache_key, [](ShardStatistics& counts, const Entry& entry) {
    if (entry.offset == 1) counts.first = entry.at;
    counts.last = entry.at;
    counts.inputs += entry.is_input() ? 1 : 0;
    counts.events += entry.events.size();
    for (const Event& event : entry.events) ++counts.events_by_type[std::string(row_of(event.body).name)];
  });
}

}  // namespace tally

// Caching of a BrokerRecord in its journal, so that a start reads only the newest entries. Raise the version in the cache keys
// below whenever the behaviour of apply() changes.
#include "node/broker/broker_record.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/stored_forms.hpp"

namespace tally {

BrokerRecord read_broker_record(const Journal& journal, Symbol shard, const std::string& sender) {
  BrokerRecord record(sender);
  // The result depends on the sender. CLI commands have no sender, and must not overwrite the broker process's cache entry.
  fold_on<BrokerRecord>(
      journal, shard, (sender.empty() ? "resting-record/2/" : "broker-record/2/") + sender,
      [&](BrokerRecord cached) { record = std::move(cached); }, [&](const Entry& entry) { record.apply(entry); },
      [&]() -> const BrokerRecord& { return record; });
  return record;
}

}  // namespace tally

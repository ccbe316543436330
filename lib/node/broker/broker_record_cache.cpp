// A BrokerRecord in the cache of its journal, so that a start reads only the newest entries. Raise the version in the
// names below whenever take() gives another result.
#include "node/broker/broker_record.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/storage/stored_forms.hpp"

namespace tally {

BrokerRecord read_broker_record(const Journal& journal, Symbol shard, const std::string& sender) {
  BrokerRecord record(sender);
  // The result depends on the sender. Commands have none, and must not replace the row of the process.
  fold_on<BrokerRecord>(
      journal, shard, (sender.empty() ? "resting-record/2/" : "broker-record/2/") + sender,
      [&](BrokerRecord cached) { record = std::move(cached); }, [&](const Entry& entry) { record.take(entry); },
      [&]() -> const BrokerRecord& { return record; });
  return record;
}

}  // namespace tally

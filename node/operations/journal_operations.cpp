#include "node/operations/journal_operations.hpp"

#include <algorithm>
#include <map>
#include <boost/json.hpp>

#include "messages/hex.hpp"
#include "messages/stored.hpp"
#include "node/core/worker.hpp"
#include "node/operations/entity_history.hpp"
#include "node/core/failure.hpp"
#include "node/storage/cached_fold.hpp"
#include "node/core/request_fields.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::size_t entries_bytes_max = std::size_t{4} << 20;  // of one answer

json::object entries_of(const Journal& journal, const json::object& request) {
  const Symbol shard(text_at(request, "shard"));
  const Offset committed = journal.committed(shard);
  json::array out;
  std::size_t size = 0;
  for (const EntryPtr& entry :
       journal.read(shard, number_at(request, "from"), std::min<std::size_t>(number_at(request, "count"), 1'024))) {
    if (entry->offset > committed || size > entries_bytes_max) break;
    std::vector<std::byte> bytes;
    store_entry(*entry, bytes);
    size += bytes.size();
    out.push_back(json::value(to_hex(bytes)));
  }
  return {{"entries", std::move(out)}};
}

json::object shards_of(const Journal& journal) {
  json::array out;
  for (const Symbol shard : journal.shards())
    out.push_back(json::object{{"name", shard.text()}, {"committed", journal.committed(shard)}});
  return {{"shards", std::move(out)}};
}

json::object checkpoint(const Journal& journal) {
  const auto* on_disk = dynamic_cast<const RocksDbJournal*>(&journal);
  if (!on_disk) throw Failure("cannot create a checkpoint: this journal is not stored on disk. Only a data directory can be "
      "backed up");
  json::object committed;
  for (const auto& [shard, offset] : on_disk->checkpoint()) committed[shard.text()] = offset;
  return {{"committed", std::move(committed)}};
}

// What an account's entities were, for whoever goes on from there up to `upto`; nothing where they are newer by now.
json::object snapshots_of(const Journal& journal, const json::object& request) {
  const Offset upto = number_at(request, "upto");
  json::array out;
  for (const Journal::SnapshotRow& row : journal.snapshots(Symbol(text_at(request, "shard")))) {
    if (row.offset > upto) return {{"rows", json::array()}};
    out.push_back(json::object{{"kind", static_cast<int>(row.entity.kind)},
                               {"key", row.entity.key.text()},
                               {"offset", row.offset},
                               {"version", row.reducer_version},
                               {"sequence", row.stream_sequence},
                               {"state", to_hex(row.state)}});
  }
  return {{"rows", std::move(out)}};
}

// Folds that readers keep here for each other (cached_fold.hpp); no other row of the cache is theirs.
std::string fold_key_in(const json::object& request) {
  std::string key = text_at(request, "key");
  if (!key.starts_with(kept_fold::key_begin))
    throw BadRequest("'" + key + "' is not a cache key that readers may use. This is a bug in Tallystick. Please report it");
  return key;
}
json::object kept_row(const Journal& journal, const json::object& request) {
  const auto value = journal.cache().read(fold_key_in(request));
  if (!value) return {};
  return {{"value", to_hex(wire::bytes_of(*value))}};
}
json::object keep_row(const Journal& journal, const json::object& request) {
  const auto value = from_hex(text_at(request, "value"));
  if (!value) throw BadRequest("the request's field 'value' must be hexadecimal text");
  const CacheRow row{fold_key_in(request), std::string(wire::text_of(*value))};
  journal.cache().write({&row, 1}, {});
  return {};
}

// Answers about entities, and the worker that has the answers ready.
class KeptHistory {
 public:
  explicit KeptHistory(const Journal& journal) : history_(journal) {
    keeper_.start({.name = "entity-index",
                   .step = [this] { keep(); },
                   .interval = between_looks,
                   .silence_limit = std::chrono::hours(1),  // a lost index is rebuilt in one step
                   .consequence = "an actor's history loads slowly"});
  }

  json::object newest(const json::object& request) {
    json::array out;
    const EntityRef entity = entity_of(text_at(request, "entity"));
    const Offset upto = request.contains("upto") ? number_at(request, "upto") : UINT64_MAX;
    for (const Offset offset : history_.newest(Symbol(text_at(request, "shard")), entity, number_at(request, "count"), upto))
      out.push_back(offset);
    return {{"offsets", std::move(out)}};
  }

 private:
  static constexpr std::chrono::seconds between_looks{30};   // the first is no part of a start

  void keep() {
    if (std::chrono::steady_clock::now() < not_before_) return;
    history_.keep_up();
    not_before_ = std::chrono::steady_clock::now() + between_looks / 2;
  }

  EntityHistory history_;
  std::chrono::steady_clock::time_point not_before_ = std::chrono::steady_clock::now() + between_looks / 2;
  Worker keeper_;
};

// A node and each of its accounts offer the operation, but one worker serves them all.
std::shared_ptr<KeptHistory> kept_history_of(const Journal& journal) {
  static std::mutex mutex;
  static std::map<const Journal*, std::weak_ptr<KeptHistory>> by_journal;
  const std::lock_guard lock(mutex);
  std::shared_ptr<KeptHistory> kept = by_journal[&journal].lock();
  if (!kept) by_journal[&journal] = kept = std::make_shared<KeptHistory>(journal);
  return kept;
}

}  // namespace

void add_journal_operations(ControlServer::Operations& operations, const Journal& journal) {
  operations["shards"] = [&journal](const json::object&) { return shards_of(journal); };
  operations["entries"] = [&journal](const json::object& request) { return entries_of(journal, request); };
  operations["history"] = [kept = kept_history_of(journal)](const json::object& request) {
    return kept->newest(request);
  };
  operations["snapshots"] = [&journal](const json::object& request) { return snapshots_of(journal, request); };
  operations["kept"] = [&journal](const json::object& request) { return kept_row(journal, request); };
  operations["keep"] = [&journal](const json::object& request) { return keep_row(journal, request); };
  operations["checkpoint"] = [&journal](const json::object&) { return checkpoint(journal); };
}

}  // namespace tally

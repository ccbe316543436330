// Loads (find) and stores (keep) the cached state of a fold, which is a result accumulated over a journal's entries. A row also
// holds a fingerprint of the last entry that it covers (place_mark), so that it is never used with a different journal.
#include "node/storage/cached_fold.hpp"

#include "persistence/checked_row.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/sha256.hpp"
#include "persistence/wire.hpp"

namespace tally::kept_fold {
namespace {

// The key holds only the fold's name. The layout description is long and only needs comparing, so the row stores its hash.
std::string row_key(Symbol shard, const std::string& fold_id) {
  std::string key = std::string(key_begin) + fold_id.substr(0, fold_id.find('/')) + "/";
  key += shard.text();
  return key;
}

std::uint64_t fold_schema_hash(const std::string& fold_id) { return state_hash(wire::bytes_of(fold_id)); }

}  // namespace

std::optional<Row> find(const Journal& journal, Symbol shard, const std::string& fold_id) {
  const std::string key = row_key(shard, fold_id);
  const auto stored = journal.cache().read(key);
  const auto body = stored ? checked_body(key, *stored) : std::nullopt;
  if (!body) return std::nullopt;
  wire::Reader fields(*body);
  const auto schema_hash = fields.be<std::uint64_t>();
  const auto entry_fingerprint = fields.be<std::uint64_t>();
  Row row;
  row.offset = fields.be<std::uint64_t>();
  const auto state = wire::bytes_of(fields.rest());
  if (!fields.ok() || schema_hash != fold_schema_hash(fold_id) || row.offset == 0 || row.offset > journal.committed(shard))
    return std::nullopt;
  const auto last = journal.read(shard, row.offset, 1);
  if (last.empty() || place_mark(*last.front()) != entry_fingerprint) return std::nullopt;
  row.state.assign(state.begin(), state.end());
  return row;
}

void keep(const Journal& journal, Symbol shard, const std::string& fold_id, const Row& row) {
  const auto last = journal.read(shard, row.offset, 1);
  if (last.empty()) return;
  const std::string key = row_key(shard, fold_id);
  std::string body;
  wire::append_be(body, fold_schema_hash(fold_id));
  wire::append_be(body, place_mark(*last.front()));
  wire::append_be(body, std::uint64_t{row.offset});
  body += wire::text_of(row.state);
  const CacheRow kept{key, checked_value(key, body)};
  journal.cache().write({&kept, 1}, {});
}

}  // namespace tally::kept_fold

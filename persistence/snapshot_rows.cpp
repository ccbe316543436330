#include "persistence/snapshot_rows.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "persistence/checked_row.hpp"
#include "persistence/entry_mark.hpp"
#include "persistence/sha256.hpp"
#include "persistence/wire.hpp"

namespace tally::snapshot_rows {
namespace {

constexpr std::size_t kept = 2;
constexpr std::size_t offset_size = sizeof(Offset);   // at the end of a key

void append_name(std::string& key, Symbol name) {
  key += static_cast<char>(name.text().size());
  key += name.text();
}

// 's' name kind name [offset]: the length before each name keeps one prefix from matching another's rows.
std::string shard_prefix(Symbol shard) {
  std::string key = "s";
  append_name(key, shard);
  return key;
}
std::string entity_prefix(Symbol shard, const EntityRef& entity) {
  std::string key = shard_prefix(shard);
  key += static_cast<char>(entity.kind);
  append_name(key, entity.key);
  return key;
}
std::string row_key(Symbol shard, const Row& row) {
  std::string key = entity_prefix(shard, row.entity);
  wire::append_be(key, row.offset);
  return key;
}

// Reducer version, stream sequence, state hash, state.
std::string row_value(std::string_view key, const Row& row) {
  std::string body;
  wire::append_be(body, static_cast<std::uint32_t>(row.reducer_version));
  wire::append_be(body, row.stream_sequence);
  wire::append_be(body, state_hash(row.state));
  body += wire::text_of(row.state);
  return checked_value(key, body);
}

std::optional<Row> parse(Symbol shard, const CacheRow& stored) {
  wire::Reader key(stored.key);
  key.take(shard_prefix(shard).size());
  Row row;
  row.entity.kind = static_cast<EntityKind>(key.be<std::uint8_t>());
  const std::string_view name = key.take(key.be<std::uint8_t>());
  row.offset = key.be<std::uint64_t>();

  const auto checked = checked_body(stored.key, stored.value);
  wire::Reader body(checked.value_or(std::string_view()));
  row.reducer_version = static_cast<int>(body.be<std::uint32_t>());
  row.stream_sequence = body.be<std::uint64_t>();
  const auto hash = body.be<std::uint64_t>();
  const auto state = wire::bytes_of(body.rest());
  row.state.assign(state.begin(), state.end());
  if (!key.ok() || !body.ok() || hash != state_hash(state)) {
    spdlog::warn("ignoring the corrupt snapshot of {} in shard {}", name, shard.text());
    return std::nullopt;
  }
  row.entity.key = Symbol(name);
  return row;
}

std::string witness_key(Symbol shard) {
  std::string key = "w";
  append_name(key, shard);
  return key;
}

struct Witness {
  Offset offset = 0;
  std::uint64_t mark = 0;
};

std::optional<Witness> witness_of(const Cache& cache, Symbol shard) {
  const std::string key = witness_key(shard);
  const auto row = cache.read(key);
  const auto body = row ? checked_body(key, *row) : std::nullopt;
  if (!body) return std::nullopt;
  wire::Reader fields(*body);
  Witness witness;
  witness.offset = fields.be<std::uint64_t>();
  witness.mark = fields.be<std::uint64_t>();
  return fields.ok() ? std::optional(witness) : std::nullopt;
}

// Rows of before there were witnesses have none, and were taken from the log that they lie beside as far as anybody knows.
bool agrees(const std::optional<Witness>& witness, Offset end, const ReadEntry& read) {
  if (!witness) return true;
  if (witness->offset == 0 || witness->offset > end) return false;
  const EntryPtr entry = read(witness->offset);
  return entry && place_mark(*entry) == witness->mark;
}

}  // namespace

void put(Cache& cache, Symbol shard, std::span<const Row> rows) {
  std::vector<CacheRow> puts;
  std::vector<std::string> removals;
  for (const Row& row : rows) {
    std::string key = row_key(shard, row);
    std::vector<CacheRow> older = cache.read_prefix(entity_prefix(shard, row.entity));
    std::erase_if(older, [&](const CacheRow& other) { return other.key == key; });
    for (std::size_t i = 0; i + (kept - 1) < older.size(); ++i) removals.push_back(std::move(older[i].key));
    std::string value = row_value(key, row);
    puts.push_back({std::move(key), std::move(value)});
  }
  cache.write(puts, removals);
}

std::optional<Row> newest(const Cache& cache, Symbol shard, const EntityRef& entity) {
  const std::vector<CacheRow> stored = cache.read_prefix(entity_prefix(shard, entity));
  for (auto it = stored.rbegin(); it != stored.rend(); ++it)
    if (auto row = parse(shard, *it)) return row;
  return std::nullopt;
}

std::vector<Row> newest_of_each(const Cache& cache, Symbol shard) {
  std::vector<Row> found;
  std::string entity;        // whose row stands last in `found`
  std::size_t damaged = 0;   // entities whose newest row is
  bool last_damaged = false;
  for (const CacheRow& stored : cache.read_prefix(shard_prefix(shard))) {
    const std::string_view whose = std::string_view(stored.key).substr(0, std::max(stored.key.size(), offset_size) - offset_size);
    if (whose == entity) {     // an older row of the same is of no interest
      damaged -= last_damaged;
      if (!last_damaged) found.pop_back();
    }
    entity = whose;
    auto row = parse(shard, stored);
    last_damaged = !row;
    damaged += last_damaged;
    if (row) found.push_back(std::move(*row));
  }
  if (damaged == 0) return found;
  spdlog::warn("{}: {} snapshots are corrupt. Ignoring all snapshots and rebuilding the state from the journal", shard.text(),
               damaged);
  return {};
}

void put_witness(Cache& cache, Symbol shard, const Entry& entry) {
  const std::string key = witness_key(shard);
  std::string body;
  wire::append_be(body, std::uint64_t{entry.offset});
  wire::append_be(body, place_mark(entry));
  const CacheRow row{key, checked_value(key, body)};
  cache.write({&row, 1}, {});
}

void remove_foreign(Cache& cache, Symbol shard, Offset end, const ReadEntry& read) {
  std::vector<std::string> removals;
  bool foreign = false;
  for (CacheRow& stored : cache.read_prefix(shard_prefix(shard))) {
    const std::string_view key = stored.key;
    foreign |= key.size() < offset_size || wire::read_be<Offset>(key.data() + key.size() - offset_size) > end;
    removals.push_back(std::move(stored.key));
  }
  if (removals.empty()) return;
  if (!foreign) foreign = !agrees(witness_of(cache, shard), end, read);
  if (foreign) cache.write({}, removals);
}

}  // namespace tally::snapshot_rows

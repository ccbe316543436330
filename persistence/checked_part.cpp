// Remembers how much of a shard's journal has been verified, so that the next start checks only later entries. The cache row
// holds the hash chain's link (offset and digest) at the end of that verified prefix. A shard is one account's or venue's log.
#include "persistence/checked_part.hpp"

#include "persistence/checked_row.hpp"
#include "persistence/wire.hpp"

namespace tally::checked_part {
namespace {

std::string key_of(Symbol shard) { return "checked/" + std::string(shard.text()); }

std::string body_of(const log_format::Link& link) {
  std::string body;
  wire::append_be(body, std::uint64_t{link.last});
  return body += wire::text_of(link.digest);
}

}  // namespace

// The offset of the last verified entry. Returns 0 if none is recorded, or if the record does not match this log.
Offset end(const Cache& cache, const LogRows& log, log_format::ShardNumber number, Symbol shard) {
  const std::string key = key_of(shard);
  const auto row = cache.read(key);
  const auto body = row ? checked_body(key, *row) : std::nullopt;
  if (!body) return 0;
  const auto last = wire::Reader(*body).be<std::uint64_t>();
  try {
    const auto stored = log.get(Family::side, log_format::view(log_format::chain_key(number, last)));
    const auto link = stored ? log_format::parse_link(shard, last, *stored) : std::nullopt;
    return link && body_of(*link) == *body ? last : 0;
  } catch (const RowsUnreadable&) {
    return 0;  // forces a full verification, which reports the location of the damage
  }
}

// Records that all entries up to `link` were verified.
void put(Cache& cache, Symbol shard, const log_format::Link& link) {
  const std::string key = key_of(shard);
  const CacheRow row{key, checked_value(key, body_of(link))};
  cache.write({&row, 1}, {});
}

}  // namespace tally::checked_part

#include "node/storage/remote_journal.hpp"

#include <boost/json.hpp>

#include "messages/hex.hpp"
#include "messages/stored.hpp"
#include "node/core/failure.hpp"
#include "node/storage/cached_fold.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace json = boost::json;
namespace {

constexpr std::size_t shared_bytes_max = 400'000;   // as text it fits into a question

constexpr std::size_t idle_clients_max = 4;

}  // namespace

RemoteJournal::RemoteJournal(std::filesystem::path socket, ControlClient client) : socket_(std::move(socket)) {
  return_client(std::move(client));
  look();
}

ControlClient RemoteJournal::take_client() const {
  std::unique_lock lock(mutex_);
  if (!idle_.empty()) {
    ControlClient client = std::move(idle_.back());
    idle_.pop_back();
    return client;
  }
  lock.unlock();
  auto client = ControlClient::connect(socket_, patience_seconds_);
  if (!client) throw Unreachable("no node is running on " + socket_.parent_path().string());
  return *std::move(client);
}

void RemoteJournal::return_client(ControlClient client) const {
  std::lock_guard lock(mutex_);
  if (idle_.size() < idle_clients_max) idle_.push_back(std::move(client));
}

json::object RemoteJournal::ask(const json::object& request, std::optional<std::string> account) const {
  json::object sent = request;
  if (!waits_for_leader_) sent["wait_for_leader"] = false;
  ControlClient client = take_client();
  client.about(std::move(account));
  try {
    json::object response = client.ask(sent);
    return_client(std::move(client));
    return response;
  } catch (const Unreachable&) {
    std::lock_guard lock(mutex_);
    idle_.clear();  // they lead to the same process
    throw;
  } catch (const OutcomeUnknown&) {
    throw;  // the connection may be closed
  } catch (const Failure&) {
    return_client(std::move(client));
    throw;
  }
}

void RemoteJournal::look() {
  std::map<Symbol, Offset> ends;
  const json::object answer = ask({{"op", "shards"}});
  for (const json::value& shard : answer.at("shards").as_array())
    ends[Symbol(std::string_view(shard.at("name").as_string()))] = shard.at("committed").to_number<Offset>();
  std::lock_guard lock(mutex_);
  ends_ = std::move(ends);
}

void RemoteJournal::append(Symbol, Offset, std::span<const EntryPtr>, Commit) {
  throw JournalError("the journal of a running node is read-only for other processes. Send the command to the node instead");
}

Offset RemoteJournal::end(Symbol shard) const {
  std::lock_guard lock(mutex_);
  const auto it = ends_.find(shard);
  return it == ends_.end() ? 0 : it->second;
}

std::vector<EntryPtr> RemoteJournal::read(Symbol shard, Offset from, std::size_t count) const {
  const Offset last = end(shard);
  std::vector<EntryPtr> entries;
  if (from > last || count == 0) return entries;
  const json::object answer =
      ask({{"op", "entries"}, {"shard", shard.text()}, {"from", from}, {"count", std::min<Offset>(count, last - from + 1)}});
  for (const json::value& row : answer.at("entries").as_array()) {
    const auto bytes = from_hex(std::string_view(row.as_string()));
    if (!bytes)
      throw JournalError("the node returned a journal entry that is not valid hexadecimal text. Check that tally and tallyd are "
                         "the same version");
    entries.push_back(std::make_shared<const Entry>(read_entry(*bytes)));
  }
  return entries;
}

std::vector<Symbol> RemoteJournal::shards() const {
  std::lock_guard lock(mutex_);
  std::vector<Symbol> names;
  for (const auto& [name, end] : ends_) names.push_back(name);
  return names;
}

// Without a response, the caller folds the whole journal. If the node is down, reading an entry reports that.
std::vector<Journal::SnapshotRow> RemoteJournal::snapshots(Symbol shard) const {
  std::vector<SnapshotRow> rows;
  try {
    const json::object answer = ask({{"op", "snapshots"}, {"shard", shard.text()}, {"upto", end(shard)}});
    for (const json::value& value : answer.at("rows").as_array()) {
      SnapshotRow& row = rows.emplace_back();
      row.entity = {static_cast<EntityKind>(value.at("kind").to_number<int>()), Symbol(std::string_view(value.at("key").as_string()))};
      row.offset = value.at("offset").to_number<Offset>();
      row.reducer_version = value.at("version").to_number<int>();
      row.stream_sequence = value.at("sequence").to_number<std::uint64_t>();
      row.state = from_hex(std::string_view(value.at("state").as_string())).value();
    }
  } catch (const std::exception&) {
    rows.clear();
  }
  return rows;
}

void RemoteJournal::SharedFolds::write(std::span<const CacheRow> puts, std::span<const std::string> removals) {
  own_.write(puts, removals);
  for (const CacheRow& row : puts) {
    if (!row.key.starts_with(kept_fold::key_begin) || row.value.size() > shared_bytes_max) continue;
    try {
      journal_.ask({{"op", "keep"}, {"key", row.key}, {"value", to_hex(wire::bytes_of(row.value))}});
    } catch (const std::exception&) {
      return;
    }
  }
}

std::optional<std::string> RemoteJournal::SharedFolds::read(std::string_view key) const {
  if (auto known = own_.read(key); known || !key.starts_with(kept_fold::key_begin)) return known;
  try {
    const json::object answer = journal_.ask({{"op", "kept"}, {"key", key}});
    const json::value* value = answer.if_contains("value");
    const auto bytes = value ? from_hex(std::string_view(value->as_string())) : std::nullopt;
    return bytes ? std::optional(std::string(wire::text_of(*bytes))) : std::nullopt;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

}  // namespace tally

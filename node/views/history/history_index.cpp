// The SQLite index of an account's history (fills, orders, signals and so on). It is a cache that is extended from the journal on
// demand, and rebuilt if it is corrupt. It also stores snapshots for viewing the account at a past time.
#include "node/views/history/history_index.hpp"

#include <spdlog/spdlog.h>
#include <zstd.h>

#include <algorithm>
#include <cstdlib>
#include <thread>

#include "messages/stored_codec.hpp"
#include "node/views/history/row_writer.hpp"
#include "node/views/history/tables.hpp"
#include "persistence/private_directory.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

constexpr std::size_t entries_per_transaction = 1'024;
constexpr int writer_cache_mib = 24, reader_cache_mib = 4;
constexpr int rebuilds_per_call_max = 2;
constexpr std::uintmax_t free_bytes_min = std::uintmax_t{768} << 20;  // more than the journal's default reserve
constexpr std::chrono::seconds snapshot_timeout{2};
constexpr std::chrono::milliseconds retry_pause{2};

std::chrono::steady_clock::time_point deadline_in(std::chrono::milliseconds timeout) {
  return std::chrono::steady_clock::now() + timeout;
}

void require_free_space(const std::filesystem::path& directory) {
  std::error_code unknown;
  const std::filesystem::space_info space = std::filesystem::space(directory, unknown);
  if (!unknown && space.capacity > 0 && space.available < free_bytes_min)
    throw IndexError(IndexError::Cause::unwritable,
                     "the disk has less than " + std::to_string(free_bytes_min >> 20) + " MiB free");
}

std::string compressed_snapshot(std::string_view bytes) {
  std::string packed(ZSTD_compressBound(bytes.size()), '\0');
  const std::size_t size = ZSTD_compress(packed.data(), packed.size(), bytes.data(), bytes.size(), 1);
  if (ZSTD_isError(size) != 0) throw Failure(std::string("cannot compress a snapshot: ") + ZSTD_getErrorName(size));
  packed.resize(size);
  return packed;
}

std::string decompressed_snapshot(std::string_view packed) {
  const unsigned long long size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  std::string bytes(size < ZSTD_CONTENTSIZE_ERROR ? size : 0, '\0');
  if (ZSTD_decompress(bytes.data(), bytes.size(), packed.data(), packed.size()) != size)
    throw IndexError(IndexError::Cause::corrupt, "a snapshot cannot be decompressed");
  return bytes;
}

}  // namespace

HistoryIndex::HistoryIndex(const Journal& journal, Symbol account, std::optional<DataDirectory> data)
    : journal_(journal), account_(account), data_(std::move(data)) {}

HistoryIndex::~HistoryIndex() {
  reader_.reset();
  writer_.reset();
  std::error_code ignored;
  if (temporary_) std::filesystem::remove_all(directory_, ignored);
}

// Calls `action` on the open index until it returns true.
template <class Action>
void HistoryIndex::retrying(Deadline deadline, Offset upto, Action action) {
  for (int rebuilt = 0;;) {
    const std::uint64_t rebuilds_seen = rebuilds_;
    try {
      if (!opened_) open();
      if (action()) return;
    } catch (const IndexError& error) {
      if (error.cause == IndexError::Cause::corrupt && ++rebuilt <= rebuilds_per_call_max)
        remove(rebuilds_seen, error.what());
      else if (error.cause != IndexError::Cause::busy)
        throw Failure("cannot update the history index of account " + std::string(account_.text()) + ": " + error.what() +
                      ". Check the free space and the permissions of the data directory");
    }
    if (std::chrono::steady_clock::now() > deadline)
      throw TryAgain("the history of account " + std::string(account_.text()) + " is still being indexed (" +
                     std::to_string(std::min<Offset>(99, verified_ * 100 / std::max<Offset>(upto, 1))) +
                     " % done). Try again in a moment");
    std::this_thread::sleep_for(retry_pause);
  }
}

void HistoryIndex::open() {
  const std::scoped_lock lock(writer_mutex_, reader_mutex_);
  if (opened_) return;
  if (!temporary_ && data_ && data_->has_journal()) try {
      const AsOwnerOf owner(data_->journal());
      std::string name = "account-" + std::string(account_.text());
      std::ranges::replace(name, '/', '_');
      require_free_space(data_->journal());
      return open_in(data_->journal() / "cache" / "history" / name);
    } catch (const IndexError& error) {
      if (error.cause != IndexError::Cause::unwritable) throw;
      spdlog::warn("cannot write the history index in {}, using a temporary one: {}", data_->path.string(), error.what());
    }
  std::error_code error;
  std::string directory = (std::filesystem::temp_directory_path(error) / "tally-history-XXXXXX").string();
  if (temporary_) std::filesystem::remove_all(directory_, error);
  if (error || !::mkdtemp(directory.data()))
    throw IndexError(IndexError::Cause::unwritable, "cannot create a temporary directory");
  temporary_ = true;
  open_in(directory);
}

void HistoryIndex::open_in(const std::filesystem::path& directory) {
  directory_ = directory;
  try {
    make_private_directory(directory);
  } catch (const std::filesystem::filesystem_error& error) {
    throw IndexError(IndexError::Cause::unwritable, error.code().message());
  }
  auto writer = std::make_unique<IndexDatabase>(directory / "index.sqlite", writer_cache_mib);
  history_tables::prepare(*writer);
  reader_ = std::make_unique<IndexDatabase>(directory / "index.sqlite", reader_cache_mib);
  writer_ = std::move(writer);
  opened_ = true;
}

// Deletes the index files. Other processes go on using their open handles until they detect the corruption too.
void HistoryIndex::remove(std::uint64_t rebuilds_seen, const std::string& reason) {
  const std::scoped_lock lock(writer_mutex_, reader_mutex_);
  if (rebuilds_ != rebuilds_seen) return;  // another thread has already deleted them
  spdlog::warn("rebuilding the history index of account {} from the journal: {}", account_.text(), reason);
  opened_ = false;
  verified_ = 0;
  reader_.reset();
  writer_.reset();
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
  ++rebuilds_;
}

void HistoryIndex::discard(const std::string& reason) { remove(rebuilds_, reason); }

// Checks that the index was built from this journal. Journals are append-only, so one matching entry vouches for all earlier
// ones. The caller holds the database's mutex.
void HistoryIndex::verify(IndexDatabase& database, Offset offset) {
  if (offset <= verified_) return;
  const std::vector<EntryPtr> entry = journal_.read(account_, offset, 1);
  if (entry.empty()) throw NotFound("journal entry " + std::to_string(offset) + " not found");
  if (!history_tables::has_entry(database, *entry.front()))
    throw IndexError(IndexError::Cause::corrupt, "it belongs to another journal, as after a restore");
  verified_ = std::max<Offset>(verified_, offset);
}

// Indexes more entries, in at most one transaction. Returns whether the index has reached `upto`.
bool HistoryIndex::extend(Offset upto, std::span<const EntryPtr> preloaded) {
  if (verified_ >= upto) return true;
  const std::unique_lock lock(writer_mutex_, std::try_to_lock);
  if (!lock || !writer_) return false;
  const Offset indexed = history_tables::last_entry(*writer_);
  verify(*writer_, std::min(indexed, upto));
  if (indexed >= upto) return true;

  std::vector<EntryPtr> read;
  if (!preloaded.empty() && preloaded.front()->offset <= indexed + 1)
    preloaded = preloaded.subspan(indexed + 1 - preloaded.front()->offset);
  else
    preloaded = read = journal_.read(account_, indexed + 1, std::min<Offset>(entries_per_transaction, upto - indexed));
  if (preloaded.empty()) throw NotFound("journal entry " + std::to_string(indexed + 1) + " not found");
  require_free_space(directory_);
  bool written = false;
  writer_->transaction([&] {
    written = history_tables::last_entry(*writer_) == indexed;  // false if another process has indexed them first
    if (written) write_history_rows(*writer_, preloaded);
  });
  if (written) verified_ = preloaded.back()->offset;
  return verified_ >= upto;
}

void HistoryIndex::add(std::span<const EntryPtr> entries, std::chrono::milliseconds timeout) {
  if (entries.empty()) return;
  const Offset upto = entries.back()->offset;
  retrying(deadline_in(timeout), upto, [&] { return extend(upto, entries); });
}

template <class Row>
HistoryPage<Row> HistoryIndex::page(HistoryQuery query) {
  const std::size_t limit = query.limit++;  // one more row shows whether there is a next page
  std::vector<history_tables::StoredRow> stored;
  retrying(deadline_in(query.timeout), query.upto, [&] {
    if (!extend(query.upto, {})) return false;
    const std::lock_guard lock(reader_mutex_);
    if (!reader_ || verified_ < query.upto) return false;
    stored = history_tables::select(*reader_, Row::list, query);
    return true;
  });
  HistoryPage<Row> page;
  for (const history_tables::StoredRow& row : std::span(stored).first(std::min(limit, stored.size())))
    page.rows.emplace_back(read_state<Row>(wire::bytes_of(row.body))).cursor = row.position.cursor();
  if (stored.size() > limit && limit > 0) page.next = page.rows.back().cursor;
  return page;
}

template HistoryPage<FillRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<BookingRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<IntentRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<SignalRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<AlertRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<LedgerChangeRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<PaymentRow> HistoryIndex::page(HistoryQuery);
template HistoryPage<IndexedOrder> HistoryIndex::page(HistoryQuery);
template HistoryPage<IndexedEvent> HistoryIndex::page(HistoryQuery);

std::optional<HistoryIndex::Snapshot> HistoryIndex::snapshot(Offset after, Offset upto) {
  std::optional<Snapshot> found;
  try {
    retrying(deadline_in(snapshot_timeout), upto, [&] {
      const std::lock_guard lock(reader_mutex_);
      if (!reader_) return false;
      SqlStatement newest = reader_->query(
          "SELECT entry, body FROM snapshots WHERE entry > ? AND entry <= ? ORDER BY entry DESC LIMIT 1", after, upto);
      if (!newest.next_row()) return true;
      const auto offset = static_cast<Offset>(newest.integer(0));
      verify(*reader_, offset);
      found = {offset, decompressed_snapshot(newest.bytes(1))};
      return true;
    });
  } catch (const Failure& error) {
    spdlog::debug("reading account {} without a snapshot: {}", account_.text(), error.what());
  }
  return found;
}

void HistoryIndex::put_snapshot(const Snapshot& snapshot) {
  const std::string packed = compressed_snapshot(snapshot.bytes);
  retrying(deadline_in(snapshot_timeout), snapshot.offset, [&] {
    const std::lock_guard lock(writer_mutex_);
    if (writer_ && verified_ >= snapshot.offset)  // otherwise the index was deleted in the meantime
      writer_->execute("INSERT OR REPLACE INTO snapshots VALUES (?, ?)", snapshot.offset, packed);
    return true;
  });
}

}  // namespace tally

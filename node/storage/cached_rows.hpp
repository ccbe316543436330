// Cache of the rows that a fold (a pass over a shard's journal) produced, such as the order history. The rows are stored in
// chunks in a file, followed by the fold's position and state. The next reader processes only the newer journal entries.
//
// The file is used only if it is intact and matches the fold, the layout and this journal. Otherwise the fold starts from the
// first entry, with the same result. Rows are append-only and there is one writer at a time, so concurrent readers see a valid
// prefix.
#pragma once

#include <filesystem>
#include <functional>

#include "node/storage/cached_fold.hpp"
#include "persistence/open_file.hpp"

namespace tally {

class CachedRows {
 public:
  // `fold_id` is the fold's name and version, such as "orders/1". A missing file counts as empty.
  CachedRows(const std::filesystem::path& journal_directory, Symbol shard, const std::string& fold_id);
  CachedRows(const CachedRows&) = delete;
  CachedRows& operator=(const CachedRows&) = delete;
  ~CachedRows();

  // The end of the valid rows: the last entry that they cover, and the fold's state at that entry.
  std::optional<kept_fold::Row> end(const Journal& journal);
  // Visits each chunk up to end(). Returns false at the first corrupt chunk. Propagates exceptions from `visit`.
  bool read(const std::function<void(std::span<const std::byte>)>& visit) const;
  // Like read(), but from the last chunk to the first, for as long as `visit` returns true.
  bool read_backwards(const std::function<bool(std::span<const std::byte>)>& visit) const;

  // Both start a write, and return false if another writer is active or the user lacks permission. An unfinished write is
  // discarded.
  bool begin_append();
  bool begin_replace();
  void add(std::span<const std::byte> chunk);
  void finish(const Journal& journal, const kept_fold::Row& end);

 private:
  using FileOffset = std::uint64_t;

  std::optional<std::string> chunk_at(FileOffset from, FileOffset to) const;
  bool begin(const std::filesystem::path& file, bool appends);
  void discard_write();

  const std::filesystem::path journal_, file_;
  const Symbol shard_;
  const std::uint64_t schema_hash_;
  OpenFile in_, out_;
  std::filesystem::path output_path_;  // the path of `out_`
  FileOffset rows_end_ = 0;
};

// A hint that the reader needs only the newest `count` matching rows. It may still receive older or non-matching rows.
template <class Row>
struct NewestRows {
  std::size_t count = 0;  // 0: all rows
  std::function<bool(const Row&)> matches = [](const Row&) { return true; };
};

// A fold that produces the rows of a history.
template <class State, class Row>
struct RowProducer {
  using Emit = std::function<void(Row&&)>;

  std::function<bool(const State&)> accepts;   // whether a cached state belongs to the fold's input
  std::function<void(State, Offset)> resume;   // restores a state cached at that offset. Changes nothing if it throws StoredError
  std::function<Offset(const Emit&)> advance;  // folds the remaining entries, and returns their number
  std::function<State()> state;
  std::size_t rows_per_chunk = 1'024;
};

// Visits the cached rows that `newest` needs, and resumes the producer after them. Returns false if it must start from the first
// entry instead. `visited` then counts the rows that came before a corrupt chunk.
template <class State, class Row, class Visit>
bool resume_from_cache(CachedRows& cache, const Journal& journal, const RowProducer<State, Row>& producer,
                       const NewestRows<Row>& newest, Visit& visit, std::uint64_t& visited) try {
  const auto end = cache.end(journal);
  if (!end) return false;
  auto state = read_state<State>(end->state);
  if (!producer.accepts(state)) return false;
  std::vector<Row> reversed;
  const auto visit_all = [&](std::span<const std::byte> chunk) {
    for (Row& row : read_state<std::vector<Row>>(chunk)) visit(std::move(row)), ++visited;
  };
  const auto collect = [&](std::span<const std::byte> chunk) {
    auto rows = read_state<std::vector<Row>>(chunk);
    for (auto row = rows.rbegin(); row != rows.rend() && reversed.size() < newest.count; ++row)
      if (newest.matches(*row)) reversed.push_back(std::move(*row));
    return reversed.size() < newest.count;
  };
  if (!(newest.count == 0 ? cache.read(visit_all) : cache.read_backwards(collect))) return false;
  producer.resume(std::move(state), end->offset);
  visited = 0;
  for (auto row = reversed.rbegin(); row != reversed.rend(); ++row) visit(std::move(*row));
  return true;
} catch (const StoredError&) {  // written by another version
  return false;
}

// Passes the rows of a history to `visit(Row&&)`, in order: the cached ones, then the producer's, which it adds to the cache.
// `last` is the last entry of `shard` that the producer reads.
template <class State, class Row, class Visit>
void read_history(const Journal& journal, const std::filesystem::path& journal_directory, Symbol shard, Offset last,
                  std::string fold_id, const RowProducer<State, Row>& producer, const NewestRows<Row>& newest, Visit visit) {
  kept_fold::add_layout<std::pair<State, Row>>(fold_id += '/');
  CachedRows cache(journal_directory, shard, fold_id);
  std::uint64_t visited = 0;
  const bool resumed = resume_from_cache(cache, journal, producer, newest, visit, visited);
  std::optional<bool> writes;  // decided once there is enough to write
  std::vector<Row> chunk;
  const auto flush = [&] {
    if (!writes) writes = resumed ? cache.begin_append() : cache.begin_replace();
    if (*writes && !chunk.empty()) cache.add(store_state(chunk));
    chunk.clear();
  };
  const Offset folded_entries = producer.advance([&](Row&& row) {
    if (writes.value_or(true)) chunk.push_back(row);
    if (visited > 0)
      --visited;
    else
      visit(std::move(row));
    if (chunk.size() >= producer.rows_per_chunk) flush();
  });
  if (!writes && folded_entries < kept_fold::worth_keeping) return;
  flush();
  if (*writes) cache.finish(journal, {last, store_state<State>(producer.state())});
}

// read_history for a fold over one shard. Returns the last entry covered. `fold` provides know(State) to restore its state,
// known() to return it, and fold(entry, std::vector<Row>&) to append an entry's rows.
template <class State, class Row, class Fold, class Visit>
Offset tell_history(const Journal& journal, const std::filesystem::path& journal_directory, Symbol shard, std::string fold_id,
                    Fold& fold, Visit visit, const NewestRows<Row>& newest = {}, std::size_t rows_per_chunk = 1'024) {
  const Offset last = journal.committed(shard);
  Offset before = 0;
  const RowProducer<State, Row> producer{.accepts = [](const State&) { return true; },
                                         .resume =
                                             [&](State state, Offset covered) {
                                               fold.know(std::move(state));
                                               before = covered;
                                             },
                                         .advance =
                                             [&](const auto& emit) {
                                               std::vector<Row> rows;
                                               for_each_entry(journal, shard, before + 1, last, [&](const Entry& entry) {
                                                 fold.fold(entry, rows);
                                                 for (Row& row : rows) emit(std::move(row));
                                                 rows.clear();
                                               });
                                               return last - std::min(before, last);
                                             },
                                         .state = [&] { return fold.known(); },
                                         .rows_per_chunk = rows_per_chunk};
  read_history(journal, journal_directory, shard, last, std::move(fold_id), producer, newest, visit);
  return std::max(before, last);
}

}  // namespace tally

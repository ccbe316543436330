// Cache of the rows that a fold over a shard produced, for results that grow with the journal. The rows are stored in chunks in a
// file of the journal's cache, followed by the fold's position and state. The next reader folds only the newer entries.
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
  // `what` is the fold's name and version, such as "orders/1". A missing file counts as empty.
  CachedRows(const std::filesystem::path& journal_directory, Symbol shard, const std::string& what);
  CachedRows(const CachedRows&) = delete;
  CachedRows& operator=(const CachedRows&) = delete;
  ~CachedRows();

  // The end of the valid rows: the last entry that they cover, and the fold's state at that entry.
  std::optional<kept_fold::Row> end(const Journal& journal);
  // Visits each chunk up to end(). Returns false at the first corrupt chunk. Propagates exceptions from `visit`.
  bool read(const std::function<void(std::span<const std::byte>)>& visit) const;

  // Start a write that appends after end(), or that replaces all rows. They return false if another writer is active or the user
  // lacks permission. A write that is not finished is discarded.
  bool begin_behind();
  bool begin_anew();
  void add(std::span<const std::byte> piece);
  void finish(const Journal& journal, const kept_fold::Row& end);

 private:
  using Place = std::uint64_t;  // in the file

  std::optional<std::string> piece_at(Place from, Place to) const;
  bool begin(const std::filesystem::path& file, bool behind);
  void give_up();

  const std::filesystem::path journal_, file_;
  const Symbol shard_;
  const std::uint64_t meaning_;
  OpenFile in_, out_;
  std::filesystem::path written_;  // through `out_`
  Place rows_end_ = 0;
};
using KeptRows = CachedRows;  // released name

// Passes every row of a history to `visit(Row&&)`, in order, and returns the last entry covered. `fold` provides know(State),
// known() and fold(entry, std::vector<Row>&), which appends the entry's rows.
template <class State, class Row, class Fold, class Visit>
Offset tell_history(const Journal& journal, const std::filesystem::path& journal_directory, Symbol shard, std::string what,
                    Fold& fold, Visit visit) {
  constexpr std::size_t piece_rows = 1'024;
  kept_fold::add_layout<std::pair<State, Row>>(what += '/');
  CachedRows kept(journal_directory, shard, what);
  Offset before = 0;
  std::uint64_t told = 0;
  if (const auto end = kept.end(journal)) try {
      auto state = read_state<State>(end->state);
      const bool whole = kept.read([&](std::span<const std::byte> piece) {
        for (Row& row : read_state<std::vector<Row>>(piece)) visit(std::move(row)), ++told;
      });
      if (whole) {
        fold.know(std::move(state));
        before = end->offset;
        told = 0;
      }
    } catch (const StoredError&) {  // another program's, which looked like ours
    }
  const Offset last = journal.committed(shard);
  const bool keeps = last - before >= kept_fold::worth_keeping && (before > 0 ? kept.begin_behind() : kept.begin_anew());
  std::vector<Row> piece, brought;
  const auto add = [&] {
    if (keeps && !piece.empty()) kept.add(store_state(piece));
    piece.clear();
  };
  for_each_entry(journal, shard, before + 1, last, [&](const Entry& entry) {
    fold.fold(entry, brought);
    for (Row& row : brought) {
      if (keeps) piece.push_back(row);
      if (told > 0)
        --told;  // by pieces before one that was damaged
      else
        visit(std::move(row));
    }
    brought.clear();
    if (piece.size() >= piece_rows) add();
  });
  add();
  if (keeps) kept.finish(journal, {last, store_state<State>(fold.known())});
  return last;
}

}  // namespace tally

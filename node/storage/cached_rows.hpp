// The rows that a fold of a shard's log told, of an answer that grows with it: they lie in a file of the journal's cache, in
// pieces, and behind them is said where the fold stood. The next reader takes them from there, and folds what came since.
//
// Believed only where it is whole, of the same fold and layout, and of this very log; else all is folded, with the same result.
// Rows that are there are never changed: one at a time writes more behind them, and whoever reads meanwhile finds those he was
// told of.
#pragma once

#include <filesystem>
#include <functional>

#include "node/storage/cached_fold.hpp"
#include "persistence/open_file.hpp"

namespace tally {

class CachedRows {
 public:
  // `what`: which fold, and its version, such as "orders/1". A file that is not there is one without rows.
  CachedRows(const std::filesystem::path& journal_directory, Symbol shard, const std::string& what);
  CachedRows(const CachedRows&) = delete;
  CachedRows& operator=(const CachedRows&) = delete;
  ~CachedRows();

  // Where the rows end that may be believed: the last entry that is in them, and the fold's state there.
  std::optional<kept_fold::Row> end(const Journal& journal);
  // Each piece up to there; false at the first that is damaged. Throws what `visit` throws.
  bool read(const std::function<void(std::span<const std::byte>)>& visit) const;

  // To write more: behind the rows that end() found, or instead of all. False where another one writes, or this user may not.
  // What is begun and not finished is gone.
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

// Tells all rows of a history, in order: `fold` has know(State), known() and fold(entry, std::vector<Row>&), which adds what an
// entry brings; `visit(Row&&)` gets each. Answers the last entry that is in them.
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

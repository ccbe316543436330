// Access to the venue's bars for tables that are computed from them, and caching of those tables beside the account's journal.
// Bars come from the local archive or journal if there is one, and otherwise from the venue process that the profile names.
#pragma once

#include "node/venue/bar_tape.hpp"
#include "node/views/table_source.hpp"
#include "persistence/wire.hpp"

namespace tally {

class VenueBars {
 public:
  explicit VenueBars(Where where);
  ~VenueBars();
  VenueBars(VenueBars&&) noexcept;

  // Returns the bars up to their current end. Throws Failure.
  BarTape& upto_now(const OpenedJournal& opened);
  // Whether the venue's journal was replaced since the last call. The reader then continues at offset 1.
  bool was_replaced();
  bool elsewhere() const { return remote_ != nullptr; }  // whether the bars come from a remote venue process
  std::filesystem::path journal_directory() const;

 private:
  Where where_;
  std::unique_ptr<BarTape> local_;
  std::unique_ptr<class RemoteBarTape> remote_;
  std::uint64_t generation_ = 0;
};

// A reader's position in the bars, with a fingerprint that lets a later reader verify that it has the same bars.
struct BarsPlace {
  Offset next = 1;
  Offset last = 0;         // the last entry read, or 0 if none
  std::uint64_t mark = 0;  // the fingerprint of that entry
};
BOOST_DESCRIBE_STRUCT(BarsPlace, (), (next, last, mark))

// place_in() records a position, and is_in() checks that `tape` still has the entry that was read last.
BarsPlace place_in(BarTape& tape, Offset next, Offset last);
bool is_in(BarTape& tape, const BarsPlace& place);

// Reads a table that is computed from bars, using the cache. It visits the cached rows of type R, and then the changes that newer
// bars produce. If R is NoHistory, only the computation's state is cached.
//
// - `name` (with a version) and `settings` form the cache key.
// - `State` is the computation's state. It must have a BarsPlace member named `bars`.
// - `resume(State)` restores a cached state, and `state()` returns the state to cache.
// - `advance(visit)` processes the newer bars, and returns the number of journal entries that it read.
struct NoHistory {};
BOOST_DESCRIBE_STRUCT(NoHistory, (), ())

template <class State, class R, class Settings, class Resume, class Advance, class CurrentState>
void read_bar_table(const OpenedJournal& opened, const VenueBars& bars, BarTape& tape, const std::string& name,
                    const Settings& settings, const NewestRows<R>& newest, const TableSource::Visit& visit, Resume resume,
                    Advance advance, CurrentState state) {
  constexpr bool has_rows = !std::is_same_v<R, NoHistory>;
  const RowProducer<State, R> producer{.accepts = [&](const State& cached) { return is_in(tape, cached.bars); },
                                       .resume = [&](State cached, Offset) { resume(std::move(cached)); },
                                       .advance =
                                           [&]([[maybe_unused]] const auto& emit) {
                                             return advance([&](const tables::Change& change) {
                                               if constexpr (has_rows)
                                                 if (const R* row = std::get_if<R>(&change.row)) return emit(R(*row));
                                               visit(change);
                                             });
                                           },
                                       .state = state};
  read_history(*opened.journal, bars.journal_directory(), opened.account, opened.journal->committed(opened.account),
               name + '/' + std::string(wire::text_of(store_state(settings))), producer, newest, [&]([[maybe_unused]] R&& row) {
                 if constexpr (has_rows) visit({tables::Change::What::appended, std::move(row)});
               });
}

}  // namespace tally

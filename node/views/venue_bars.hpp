// The venue's bars for whoever makes tables of them: of its shard where the journal has it, else of the venue process that the
// profile names. And what such a table came to, kept for the next reader beside the account's journal.
#pragma once

#include "node/storage/cached_fold.hpp"
#include "node/access/node_access.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {

class VenueBars {
 public:
  explicit VenueBars(Where where);
  ~VenueBars();
  VenueBars(VenueBars&&) noexcept;

  // As far as they go now. Throws Failure.
  BarTape& upto_now(const OpenedJournal& opened);
  bool elsewhere() const { return there_ != nullptr; }

 private:
  Where where_;
  std::unique_ptr<BarTape> here_;
  std::unique_ptr<class RemoteBarTape> there_;
};

// Where a reader of bars stands, and by which entry another one knows that they are the same.
struct BarsPlace {
  Offset next = 1;
  Offset last = 0;         // of those that were read; 0: none
  std::uint64_t mark = 0;  // of that one
};
BOOST_DESCRIBE_STRUCT(BarsPlace, (), (next, last, mark))

BarsPlace place_in(BarTape& tape, Offset next, Offset last);
bool is_in(BarTape& tape, const BarsPlace& place);

// `State` has a BarsPlace `bars`, and is described. `what`: as of fold_on. None where it is of another journal, other bars or
// another program.
template <class State>
std::optional<State> kept_of_bars(const OpenedJournal& opened, BarTape& tape, std::string what) {
  kept_fold::add_layout<State>(what += '/');
  if (const auto row = kept_fold::find(*opened.journal, opened.account, what)) try {
      auto state = read_state<State>(row->state);
      if (is_in(tape, state.bars)) return state;
    } catch (const StoredError&) {
    }
  return std::nullopt;
}
template <class State>
void keep_of_bars(const OpenedJournal& opened, std::string what, const State& state) {
  kept_fold::add_layout<State>(what += '/');
  constexpr std::size_t size_max = 2 << 20;  // every opening reads the cache as a whole; what is larger is computed anew
  const Offset end = opened.journal->committed(opened.account);
  if (end == 0 || state.bars.last == 0) return;
  if (Bytes stored = store_state(state); stored.size() <= size_max)
    kept_fold::keep(*opened.journal, opened.account, what, {end, std::move(stored)});
}

}  // namespace tally

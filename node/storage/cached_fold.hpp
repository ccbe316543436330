// Folds of a shard's committed entries that go on from where the last one stood, so that an answer of constant size does not read
// all that ever happened. What is kept lies in the journal's cache, and is believed only where it is whole, of the same fold and
// layout, and of this very log; else all is folded, with the same result.
#pragma once

#include <typeinfo>

#include "messages/stored_codec.hpp"
#include "persistence/journal.hpp"

namespace tally {
namespace kept_fold {

// What a row of the cache says beside the state.
struct Row {
  Offset offset = 0;  // of the last entry that is in it
  Bytes state;
};

// `what`: which fold, and its version, such as "books/1"; another one where it would answer otherwise.
std::optional<Row> find(const Journal& journal, Symbol shard, const std::string& what);
void keep(const Journal& journal, Symbol shard, const std::string& what, const Row& row);

constexpr std::string_view key_begin = "fold/";  // of its rows in the cache
constexpr Offset worth_keeping = 1'024;          // entries that it spares the next one

// How a state is laid out, so that bytes of an older program are never taken for today's.
template <class T>
void add_layout(std::string& out) {
  if constexpr (shape::AnyPair<T>) {
    add_layout<typename T::first_type>(out);
    add_layout<typename T::second_type>(out);
  } else if constexpr (shape::AnyMap<T>) {
    out += 'm';
    add_layout<typename T::key_type>(out);
    add_layout<typename T::mapped_type>(out);
  } else if constexpr (shape::Container<T> || shape::AnyOptional<T>) {
    out += shape::AnyOptional<T> ? '?' : '*';
    add_layout<typename T::value_type>(out);
  } else if constexpr (shape::Described<T>) {
    out += '{';
    shape::for_each_member<T>([&](auto member) {
      out += member.name;
      out += ':';
      add_layout<shape::member_type<T, decltype(member)>>(out);
    });
    out += '}';
  } else {
    out += typeid(T).name();
  }
  out += ',';
}

}  // namespace kept_fold

// Brings a fold to the last committed entry: `begin(State)` takes what was kept, `fold(entry)` each entry since, and `now()` says
// what is to be kept. `State` is described.
template <class State, class Begin, class Fold, class Now>
void fold_on(const Journal& journal, Symbol shard, std::string what, Begin begin, Fold fold, Now now) {
  kept_fold::add_layout<State>(what += '/');
  Offset before = 0;
  if (const auto row = kept_fold::find(journal, shard, what)) {
    try {
      begin(read_state<State>(row->state));
      before = row->offset;
    } catch (const StoredError&) {  // another program's, which looked like ours
    }
  }
  const Offset end = journal.committed(shard);
  for_each_entry(journal, shard, before + 1, end, fold);
  if (end - before >= kept_fold::worth_keeping) kept_fold::keep(journal, shard, what, {end, store_state<State>(now())});
}

// The same of a state that folds itself: `fold(state, entry)`.
template <class State, class Fold>
State folded(const Journal& journal, Symbol shard, const std::string& what, Fold fold) {
  State state{};
  fold_on<State>(
      journal, shard, what, [&](State kept) { state = std::move(kept); }, [&](const Entry& entry) { fold(state, entry); },
      [&]() -> const State& { return state; });
  return state;
}

}  // namespace tally

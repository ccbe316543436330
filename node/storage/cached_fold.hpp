// Cached folds. A fold accumulates a fixed-size result over a shard's journal entries, and caching its state lets the next query
// read only the newer entries. A cached state is used only if it is intact and matches the fold, the state's layout and this
// journal. Otherwise the fold starts from the first entry, with the same result.
#pragma once

#include <typeinfo>

#include "messages/stored_codec.hpp"
#include "persistence/journal.hpp"

namespace tally {
namespace kept_fold {

// A cached state and its position in the journal.
struct Row {
  Offset offset = 0;  // the last entry folded into the state
  Bytes state;
};

// find() loads a cached state, and keep() stores one. `fold_id` is the fold's name and version, such as "books/1". Raise the
// version whenever the fold's result changes.
std::optional<Row> find(const Journal& journal, Symbol shard, const std::string& fold_id);
void keep(const Journal& journal, Symbol shard, const std::string& fold_id, const Row& row);

constexpr std::string_view key_begin = "fold/";  // key prefix of the cache rows
constexpr Offset worth_keeping = 1'024;          // minimum number of new entries before the state is cached again

[[gnu::noinline]] inline void add_field_layout(const char* name, void (*add_type)(std::string&), std::string& out) {
  add_type(out.append(name).append(":"));
}

// Appends a description of T's layout, so that a state cached by another version is never misread.
template <class T>
void add_layout(std::string& out) {
  if constexpr (shape::AnyPair<T>) {
    add_layout<typename T::first_type>(out);
    add_layout<typename T::second_type>(out);
  } else if constexpr (requires { typename T::mapped_type; }) {
    out += 'm';
    add_layout<typename T::key_type>(out);
    add_layout<typename T::mapped_type>(out);
  } else if constexpr (shape::Container<T> || shape::AnyOptional<T>) {
    out += shape::AnyOptional<T> ? '?' : '*';
    add_layout<typename T::value_type>(out);
  } else if constexpr (shape::AnyIndirect<T>) {
    return add_layout<typename T::value_type>(out);
  } else if constexpr (shape::Described<T>) {
    out += '{';
    [&]<template <class...> class List, class... Member>(List<Member...>) {
      (add_field_layout(Member::name, add_layout<shape::member_type<T, Member>>, out), ...);
    }(shape::members<T>{});
    out += '}';
  } else {
    out += typeid(T).name();
  }
  out += ',';
}

}  // namespace kept_fold

// Advances a fold to the last committed entry. `begin(State)` receives the cached state, `fold(entry)` receives each later entry,
// and `current_state()` returns the state to cache. `State` must be described with Boost.Describe.
template <class State, class Begin, class Fold, class CurrentState>
void fold_on(const Journal& journal, Symbol shard, std::string fold_id, Begin begin, Fold fold, CurrentState current_state) {
  kept_fold::add_layout<State>(fold_id += '/');
  Offset before = 0;
  if (const auto row = kept_fold::find(journal, shard, fold_id)) {
    try {
      begin(read_state<State>(row->state));
      before = row->offset;
    } catch (const StoredError&) {  // the row passed the checks but is from another build, so start from the first entry
    }
  }
  const Offset end = journal.committed(shard);
  for_each_entry(journal, shard, before + 1, end, fold);
  if (end - before >= kept_fold::worth_keeping)
    kept_fold::keep(journal, shard, fold_id, {end, store_state<State>(current_state())});
}

// Like fold_on, for a state that `fold(state, entry)` updates in place.
template <class State, class Fold>
State folded(const Journal& journal, Symbol shard, const std::string& fold_id, Fold fold) {
  State state{};
  fold_on<State>(
      journal, shard, fold_id, [&](State kept) { state = std::move(kept); }, [&](const Entry& entry) { fold(state, entry); },
      [&]() -> const State& { return state; });
  return state;
}

}  // namespace tally

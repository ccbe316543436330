// Everything that a mirror has folded, and its stored form.
#pragma once

#include "app/gateway/mirror/recent_activity.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/account_books.hpp"
#include "node/views/orders.hpp"

namespace tally {

struct MirrorState {
  static constexpr std::size_t orders_max = 1'000;  // the newest; open orders are kept beyond it

  // Before the first entry. `journal` outlives it.
  MirrorState(const Journal& journal, Symbol account) : entities(journal, account, ShardReading::FromNothing{}) {}

  ShardReading entities;
  AccountBooks books;
  OrderFold orders{orders_max};
  RecentActivity activity;
  Time first_at;
};

struct MirrorSnapshot {
  // Only valid before an input, when no cascade is under way.
  static std::string store(MirrorState& state);
  // `state` is new. Throws StoredError if another version wrote the bytes.
  static void restore(std::string_view bytes, MirrorState& state);
};

}  // namespace tally

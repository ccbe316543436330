// The state of an account mirror (the console's read-only copy of an account), and its snapshot format.
#pragma once

#include "app/gateway/mirror/recent_activity.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/views/account_books.hpp"
#include "node/views/orders.hpp"

namespace tally {

struct MirrorState {
  static constexpr std::size_t orders_max = 1'000;  // the number of recent orders to keep. Open orders are always kept.

  // Starts before the first entry. `journal` must outlive the state.
  MirrorState(const Journal& journal, Symbol account) : entities(journal, account, ShardReading::FromNothing{}) {}

  ShardReading entities;
  AccountBooks books;
  OrderFold orders{orders_max};
  RecentActivity activity;
  Time first_at;
};

struct MirrorSnapshot {
  // Call this only just before an input entry, when all effects of the previous input have been applied.
  static std::string store(MirrorState& state);
  // `state` must be newly constructed. Throws StoredError if another version wrote the bytes.
  static void restore(std::string_view bytes, MirrorState& state);
};

}  // namespace tally

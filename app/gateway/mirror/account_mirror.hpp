// A read-only copy of an account as of one journal entry: its entities' states, its books and its latest activity. It contains
// only committed entries, and its size does not depend on the length of the journal.
//
// Not thread-safe.
#pragma once

#include <memory>
#include <span>

#include "app/gateway/mirror/mirror_snapshot.hpp"
#include "node/views/history/history_index.hpp"
#include "node/views/statement.hpp"

namespace tally {

struct DisplayNames;

class AccountMirror {
 public:
  enum class Purpose : std::uint8_t {
    present,   // starts from the newest snapshot, and then applies every entry
    past,      // serves historical queries, and skips to the snapshot nearest to the target
    indexing,  // like `present`, and adds its entries and snapshots to the history index
  };
  // The snapshot interval, which bounds the replay after a jump in time. Very large snapshots are taken less often, because
  // loading one costs more than the replay.
  static constexpr std::size_t events_per_snapshot = 12'000;

  // Starts before the first entry. `journal` must outlive the mirror. Without `history`, it creates a temporary index.
  AccountMirror(const Journal& journal, Symbol account, std::shared_ptr<HistoryIndex> history = nullptr,
                Purpose purpose = Purpose::present);

  // Moves to journal offset `upto`, applying about `entries_max` entries at most. Returns whether it reached that offset. It
  // moves backward only with Purpose::past. If the journal or the index throws, the mirror stays valid.
  bool follow(Offset upto, std::size_t entries_max = SIZE_MAX);
  // Applies prices that are newer than those in the journal.
  void see(const std::vector<MarkCaptured>& prices);

  Symbol account() const { return account_; }
  Offset offset() const { return state_->books.offset; }
  Time at() const { return state_->books.at; }
  Time first_at() const { return state_->first_at; }
  ShardReading& states() { return state_->entities; }
  const AccountBooks& books() const { return state_->books; }
  const OrderFold& orders() const { return state_->orders; }
  const RecentActivity& happenings() const { return state_->activity; }
  const AccountStatement& statement();  // valid until the mirror changes
  const std::shared_ptr<const DisplayNames>& names();
  // Thread-safe, so it may be used without the mirror's lock.
  const std::shared_ptr<HistoryIndex>& history() const { return history_; }

 private:
  void restart(Offset upto);
  void skip_to_snapshot(Offset upto);
  bool apply_entries(std::span<const EntryPtr> entries);
  void save_snapshot();

  const Journal& journal_;
  const Symbol account_;
  const std::shared_ptr<HistoryIndex> history_;
  const Purpose purpose_;
  std::unique_ptr<MirrorState> state_;
  std::size_t snapshot_bytes_ = 0;  // the size of the last snapshot
  std::size_t events_since_snapshot_ = 0;
  std::optional<AccountStatement> statement_;
  std::shared_ptr<const DisplayNames> names_;
};

}  // namespace tally

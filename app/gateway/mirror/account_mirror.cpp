// An account mirror is the console's read-only copy of an account. It is built by applying journal entries to the nearest
// snapshot.
#include "app/gateway/mirror/account_mirror.hpp"

#include <algorithm>

#include "actors/treasury/treasury.hpp"
#include "app/gateway/mirror/display_names.hpp"
#include "messages/never_refused.hpp"
#include "messages/stored.hpp"

namespace tally {
namespace {

constexpr std::size_t entries_per_read = 1'024;
constexpr std::size_t snapshot_bytes_per_event = 256;  // the most disk space that snapshots take, before compression
constexpr std::chrono::seconds indexing_timeout{2};

// Counts the entries before the last input. They form complete cascades. A cascade is an input and all entries that it caused.
std::size_t entries_in_complete_cascades(std::span<const EntryPtr> entries) {
  std::size_t count = entries.size() - 1;
  while (count > 0 && !entries[count]->is_input()) --count;
  return count;
}

bool changes_names(const Event& event) { return holds_one_of<InvestorNamed, SubscriptionUpdated>(event.body); }

}  // namespace

AccountMirror::AccountMirror(const Journal& journal, Symbol account, std::shared_ptr<HistoryIndex> history, Purpose purpose)
    : journal_(journal),
      account_(account),
      history_(history ? std::move(history) : std::make_shared<HistoryIndex>(journal, account, std::nullopt)),
      purpose_(purpose),
      state_(std::make_unique<MirrorState>(journal, account)) {}

// Cascades are applied whole, unless `upto` is inside one. A later entry of a cascade may record that an entity stopped, and the
// mirror would have to restart if it had already applied the first part.
bool AccountMirror::follow(Offset upto, std::size_t entries_max) {
  if (purpose_ == Purpose::past && upto < offset())
    restart(upto);
  else if (upto > offset() && (purpose_ == Purpose::past || offset() == 0))
    skip_to_snapshot(upto);
  std::vector<EntryPtr> pending;
  while (offset() < upto && entries_max > 0) {
    const Offset from = offset() + pending.size() + 1;
    const auto read = journal_.read(account_, from, std::min({entries_per_read, entries_max, upto - from + 1}));
    if (read.empty()) return false;
    pending.insert(pending.end(), read.begin(), read.end());
    const std::size_t count = pending.back()->offset == upto ? pending.size() : entries_in_complete_cascades(pending);
    entries_max -= std::min(entries_max, count);
    if (apply_entries(std::span(pending).first(count))) {
      pending.erase(pending.begin(), pending.begin() + static_cast<std::ptrdiff_t>(count));
    } else {
      pending.clear();
      restart(upto);
    }
  }
  return offset() >= upto;
}

void AccountMirror::restart(Offset upto) {
  statement_.reset();
  names_.reset();
  state_ = std::make_unique<MirrorState>(journal_, account_);
  events_since_snapshot_ = 0;
  skip_to_snapshot(upto);
}

void AccountMirror::skip_to_snapshot(Offset upto) {
  const auto snapshot = history_->snapshot(offset(), upto);
  if (!snapshot) return;
  auto restored = std::make_unique<MirrorState>(journal_, account_);
  try {
    MirrorSnapshot::restore(snapshot->bytes, *restored);
  } catch (const StoredError& error) {
    return history_->discard(error.what());
  }
  statement_.reset();
  names_.reset();
  state_ = std::move(restored);
  snapshot_bytes_ = snapshot->bytes.size();
  events_since_snapshot_ = 0;
}

bool AccountMirror::apply_entries(std::span<const EntryPtr> entries) {
  statement_.reset();
  if (purpose_ == Purpose::indexing) history_->add(entries, indexing_timeout);
  while (!entries.empty()) {
    if (purpose_ == Purpose::indexing && entries.front()->is_input() &&
        events_since_snapshot_ >= std::max(events_per_snapshot, snapshot_bytes_ / snapshot_bytes_per_event))
      save_snapshot();
    const auto next_input =
        std::find_if(entries.begin() + 1, entries.end(), [](const EntryPtr& entry) { return entry->is_input(); });
    const auto cascade = entries.first(static_cast<std::size_t>(next_input - entries.begin()));
    if (!state_->entities.follow(cascade)) return false;
    for (const EntryPtr& entry : cascade) {
      if (state_->first_at.ns == 0) state_->first_at = entry->at;  // the first entries may precede the account's clock
      state_->books.fold(*entry);
      state_->orders.fold(*entry);
      state_->activity.fold(*entry);
      events_since_snapshot_ += entry->events.size();
      if (std::ranges::any_of(entry->events, changes_names)) names_.reset();
    }
    entries = entries.subspan(cascade.size());
  }
  return true;
}

void AccountMirror::save_snapshot() {
  const HistoryIndex::Snapshot snapshot{offset(), MirrorSnapshot::store(*state_)};
  history_->put_snapshot(snapshot);
  snapshot_bytes_ = snapshot.bytes.size();
  events_since_snapshot_ = 0;
}

// Applies prices that are newer than those in the journal.
void AccountMirror::see(const std::vector<MarkCaptured>& prices) {
  for (const MarkCaptured& price : prices) state_->books.see(price);
  statement_.reset();
}

const std::shared_ptr<const DisplayNames>& AccountMirror::names() {
  if (!names_) names_ = std::make_shared<const DisplayNames>(display_names(states().state<Treasury>(account_), books()));
  return names_;
}

const AccountStatement& AccountMirror::statement() {
  if (!statement_) statement_ = statement_of(state_->entities, state_->books);
  return *statement_;
}

}  // namespace tally

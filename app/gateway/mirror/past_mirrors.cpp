// Serves historical queries from a small pool of mirrors (read-only copies of an account), which move to the requested journal
// offset. A background worker writes the history index and the snapshots from which they start.
#include "app/gateway/mirror/past_mirrors.hpp"

#include <spdlog/spdlog.h>

#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds indexing_interval{200};  // a reader that needs newer entries indexes them itself
constexpr std::chrono::seconds indexing_retry_interval{2};
constexpr std::size_t entries_per_indexing_step = 1'024;

// Follows one account's journal, and writes its index and snapshots.
class AccountIndexer {
 public:
  // Returns whether more entries are waiting.
  bool step(const Journal& journal, Symbol account, const std::shared_ptr<HistoryIndex>& history) {
    if (std::chrono::steady_clock::now() < next_try_) return false;
    if (!mirror_ || rebuilds_ != history->rebuilds()) {
      rebuilds_ = history->rebuilds();
      mirror_.emplace(journal, account, history, AccountMirror::Purpose::indexing);
    }
    try {
      const bool done = mirror_->follow(journal.committed(account), entries_per_indexing_step);
      last_error_.clear();
      return !done;
    } catch (const TryAgain&) {  // another writer has the index
    } catch (const std::exception& error) {
      if (last_error_ != error.what()) spdlog::warn("cannot index the history of account {}: {}", account.text(), error.what());
      last_error_ = error.what();
      next_try_ = std::chrono::steady_clock::now() + indexing_retry_interval;
    }
    return false;
  }

 private:
  std::optional<AccountMirror> mirror_;
  std::uint64_t rebuilds_ = 0;
  std::string last_error_;
  std::chrono::steady_clock::time_point next_try_;
};

}  // namespace

PastMirrors::PastMirrors(const Journal& journal, DataDirectory data) : journal_(journal), data_(std::move(data)) {
  const auto step = [this, indexers = std::make_shared<std::map<Symbol, AccountIndexer>>()] {
    std::unique_lock lock(mutex_);
    const auto indexes = indexes_;
    lock.unlock();
    for (const auto& [account, history] : indexes)
      if ((*indexers)[account].step(journal_, account, history)) indexer_.wake();
  };
  indexer_.start({.name = "history-index",
                  .step = step,
                  .interval = 5 * indexing_retry_interval,
                  .silence_limit = std::chrono::minutes(15),
                  .consequence = "the past loads slowly"});
}

std::shared_ptr<HistoryIndex> PastMirrors::history_of(Symbol account) {
  const std::lock_guard lock(mutex_);
  std::shared_ptr<HistoryIndex>& index = indexes_[account];
  if (!index) index = std::make_shared<HistoryIndex>(journal_, account, data_);
  return index;
}

void PastMirrors::index_soon() { indexer_.wake_after(indexing_interval); }

// Prefers the mirror that is closest before `upto`, because a user who steps through time moves it only a little.
std::unique_ptr<AccountMirror> PastMirrors::take_nearest(Symbol account, Offset upto) {
  const std::shared_ptr<HistoryIndex> history = history_of(account);
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return leased_ < mirrors_max; });
  ++leased_;
  auto nearest = idle_.end();
  for (auto one = idle_.begin(); one != idle_.end(); ++one)
    if ((*one)->account() == account && (*one)->offset() <= upto &&
        (nearest == idle_.end() || (*one)->offset() > (*nearest)->offset()))
      nearest = one;
  if (nearest == idle_.end()) {
    if (idle_.size() + leased_ > mirrors_max) idle_.pop_back();
    return std::make_unique<AccountMirror>(journal_, account, history, AccountMirror::Purpose::past);
  }
  std::unique_ptr<AccountMirror> mirror = std::move(*nearest);
  idle_.erase(nearest);
  return mirror;
}

std::shared_ptr<AccountMirror> PastMirrors::lease(Symbol account, std::optional<Offset> offset, std::optional<Time> time) {
  const Offset last = journal_.committed(account);
  const Offset upto = time ? entries_between(journal_, account, {}, *time + 1, last).last : offset.value_or(last);
  if (upto == 0 || upto > last)
    throw NotFound("the parameter 'at' is outside the recorded history. Account " + std::string(account.text()) +
                   " has journal entries 1 to " + std::to_string(last));
  std::shared_ptr<AccountMirror> mirror(take_nearest(account, upto).release(), [this](AccountMirror* used) {
    const std::lock_guard lock(mutex_);
    idle_.emplace_front(used);
    --leased_;
    changed_.notify_all();
  });
  if (!mirror->follow(upto))
    throw Failure("cannot read the journal up to entry " + std::to_string(upto) +
                  ". Run tally journal verify to check the journal");
  return mirror;
}

}  // namespace tally

// The console's read-only copies (mirrors) of a running node's accounts. Each account has one current mirror, which a single
// follower thread updates by calling follow(). A few more mirrors serve queries about the past.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>

#include "app/gateway/charts/charts.hpp"
#include "app/gateway/mirror/account_mirror.hpp"
#include "app/gateway/mirror/past_mirrors.hpp"
#include "app/gateway/status/node_monitor.hpp"
#include "app/gateway/status/trading_state.hpp"
#include "node/storage/remote_journal.hpp"

namespace tally {

// A moment in an account's history, as a journal offset or a time. With neither, it means now.
struct AsOf {
  std::optional<Offset> offset{};
  std::optional<Time> time{};
  bool now() const { return !offset && !time; }
};
// Parses "13974" or "2024-01-02T03:04:05Z". An empty text means now. Throws BadRequest.
AsOf as_of(std::string_view text);

// How recent a mirror is.
enum class Freshness : std::uint8_t {
  current,     // it has every entry and price that the leader had when the caller asked
  last_known,  // it was current until the node, or the account's leader, became unreachable
  behind,      // it is still reading the journal
};

struct MirrorStatus {
  bool behind = true;
  std::optional<std::chrono::steady_clock::time_point> complete_at{};  // when it last had every entry of the node
  std::shared_ptr<const TradingState> trading{};                       // as of `complete_at`
};

class Mirrors {
 public:
  static constexpr int node_timeout_seconds = 20;  // the timeout of requests to the node
  static constexpr std::size_t entries_per_batch = 4'096;

  explicit Mirrors(const std::filesystem::path& control_socket);

  // Applies newly committed entries, about `entries_per_batch` per account at most. Returns the accounts whose state or prices
  // changed. Throws Failure if the node does not respond.
  std::vector<Symbol> follow();
  bool connected() const { return connected_; }
  // Whether the mirror had every committed entry after the last follow().
  bool caught_up(Symbol account) const;

  MirrorStatus status(Symbol account) const;  // never waits for the mirror

  bool had_entries() const { return had_entries_; }  // whether the last follow() found new entries. Follower thread only.
  // `wake` is called when a thread waits in synchronize() for the next follow().
  void on_request(std::function<void()> wake);

  // Waits, for a few seconds at most, until the mirror has everything that the leader has committed so far. Must not be called on
  // the follower thread.
  Freshness synchronize(Symbol account);
  // Like synchronize(), but throws TryAgain instead of returning `behind`.
  Freshness require_loaded(Symbol account);

  std::vector<Symbol> accounts() const;
  // Throws NotFound, or TryAgain if the node has not yet listed its accounts.
  Symbol account_named(std::string_view name) const;
  // Calls `use(mirror)` with exclusive access. Throws NotFound if there is no such account.
  template <class Use>
  auto with(Symbol account, const AsOf& moment, Use use) {
    return with_release(account, moment, [&](AccountMirror& mirror, const std::function<void()>&) { return use(mirror); });
  }
  // Like with(), but calls `use(mirror, release)`. `release` unlocks the mirror early, and `use` must not touch it afterwards.
  template <class Use>
  auto with_release(Symbol account, const AsOf& moment, Use use) {
    GuardedMirror& guarded = guarded_mirror(account);
    if (!moment.now())
      return past_.with(account, moment.offset, moment.time, [&](AccountMirror& mirror) { return use(mirror, [] {}); });
    ReaderLock lock(guarded);
    return use(guarded.mirror, [&lock] { lock.release(); });
  }
  // Like with() for the current mirror, but ahead of all waiting readers. Returns false if a reader still holds it after
  // `timeout`.
  bool try_with(Symbol account, std::chrono::milliseconds timeout, const std::function<void(AccountMirror&)>& use);

  const RemoteJournal& journal() const { return journal_; }
  NodeMonitor& node() { return node_; }
  const NodeMonitor& node() const { return node_; }
  Charts& charts() { return charts_; }

 private:
  using Clock = std::chrono::steady_clock;

  // Calls of synchronize() up to `ticket` are served once the mirror has `offset`.
  struct Barrier {
    std::uint64_t ticket = 0;
    Offset offset = 0;
    bool confirmed = false;  // by the leader
  };

  struct GuardedMirror {
    GuardedMirror(const Journal& journal, Symbol account, std::shared_ptr<HistoryIndex> history)
        : mirror(journal, account, std::move(history)) {}

    std::mutex reader_queue;               // queues the readers, so that only one of them competes for `mutex`
    std::atomic<int> priority_waiters{0};  // the number of waiting threads that have priority over readers
    std::atomic<bool> being_read{false};
    std::timed_mutex mutex;
    AccountMirror mirror;

    // Guarded by status_mutex_.
    MirrorStatus status{};
    std::uint64_t last_ticket = 0, last_served_ticket = 0;  // the last ticket that synchronize() took, and the last one served
    bool confirmed = true;                                  // the leader confirmed the barrier that was served last

    // Used only by the follower thread.
    std::optional<Barrier> barrier{};
    std::string prices{};  // as last received
    bool had_leader = true;
  };

  class ReaderLock {
   public:
    explicit ReaderLock(GuardedMirror& guarded);
    ~ReaderLock() { release(); }
    ReaderLock(const ReaderLock&) = delete;
    ReaderLock& operator=(const ReaderLock&) = delete;

    void release();

   private:
    GuardedMirror& guarded_;
    std::unique_lock<std::mutex> queue_lock_;
  };

  static std::unique_lock<std::timed_mutex> lock_before_readers(GuardedMirror& guarded, Clock::time_point give_up_at);
  GuardedMirror& guarded_mirror(Symbol account) const;
  void set_barrier(Symbol account);
  bool follow_account(Symbol account, Clock::time_point polled_at, bool with_prices);
  std::optional<std::vector<MarkCaptured>> new_prices(Symbol account, GuardedMirror& guarded);

  RemoteJournal journal_;
  PastMirrors past_;
  NodeMonitor node_;
  Charts charts_;
  std::atomic<bool> connected_{false};
  mutable std::mutex accounts_mutex_;
  std::map<Symbol, std::unique_ptr<GuardedMirror>> accounts_;
  Clock::time_point prices_received_{};
  std::atomic<bool> accounts_known_{false};
  mutable std::mutex status_mutex_;
  std::condition_variable status_changed_;
  std::function<void()> wake_follower_ = [] {};
  bool had_entries_ = false;
};

}  // namespace tally

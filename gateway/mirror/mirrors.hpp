// The accounts of a running node as this process sees them: one mirror of each as of now, kept up by whoever calls follow(), and
// a few of past moments, which go on from where they are where somebody steps through time.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <list>
#include <mutex>

#include "gateway/mirror/account_mirror.hpp"
#include "node/storage/remote_journal.hpp"

namespace tally {

// An entry's offset or a time; none: now.
struct AsOf {
  std::optional<Offset> offset{};
  std::optional<Time> time{};
  bool now() const { return !offset && !time; }
};
// "13974" or "2024-01-02T03:04:05Z"; empty: now. Throws BadRequest.
AsOf as_of(std::string_view text);

// How recent a mirror is.
enum class Freshness : std::uint8_t {
  current,     // it has every entry and price that the node had when the caller asked
  last_known,  // it was current until the node, or the account's leader, became unreachable
  behind,      // it is still reading the journal
};

class Mirrors {
 public:
  static constexpr std::size_t past_max = 6;  // mirrors of past moments, of all accounts
  static constexpr int answer_seconds = 20;   // of the node
  static constexpr std::size_t entries_at_once = 4'096;

  explicit Mirrors(std::filesystem::path control_socket) : journal_(std::move(control_socket), answer_seconds) {}

  // Takes what was committed since, a piece of it at most. Returns the accounts that moved, or whose prices did. Throws Failure
  // where no node answers.
  std::vector<Symbol> follow();
  bool connected() const { return connected_; }
  // Whether it has all that was committed when it looked last.
  bool caught_up(Symbol account) const;

  // The follower's sleep between two calls of follow(). It ends early if a thread waits in synchronize().
  void pause(std::chrono::milliseconds duration);

  // Waits, for a few seconds at most, for a call of follow() that starts after this call. Not for the follower's thread.
  Freshness synchronize(Symbol account);
  // The same, but throws TryAgain instead of returning `behind`.
  Freshness require_loaded(Symbol account);

  std::vector<Symbol> accounts() const;
  // Throws NotFound, or TryAgain if the node has not yet listed its accounts.
  Symbol account_named(std::string_view name) const;
  // Calls `use(mirror)` while nothing else does. Throws NotFound where there is no such account.
  template <class Use>
  auto with(Symbol account, const AsOf& moment, Use use) {
    if (moment.now()) {
      Held& held = held_of(account);
      std::lock_guard lock(held.mutex);
      return use(held.mirror);
    }
    std::lock_guard lock(past_mutex_);
    return use(past_of(account, moment));
  }
  const RemoteJournal& journal() const { return journal_; }

 private:
  struct Held {
    Held(const Journal& journal, Symbol account) : mirror(journal, account) {}
    mutable std::mutex mutex;
    AccountMirror mirror;
    std::string prices{};  // as they were heard last
    std::atomic<bool> behind{true};
    std::uint64_t caught_up_in = 0;  // the last round that left it with all entries and prices; guarded by rounds_mutex_
    bool has_leader = true;          // in that round
  };

  Held& held_of(Symbol account) const;
  AccountMirror& past_of(Symbol account, const AsOf& moment);
  bool follow_account(Symbol account, std::uint64_t round, bool with_prices);
  std::optional<bool> hear_prices(Symbol account, Held& held);

  RemoteJournal journal_;
  std::atomic<bool> connected_{false};
  mutable std::mutex accounts_mutex_;
  std::map<Symbol, std::unique_ptr<Held>> accounts_;
  std::chrono::steady_clock::time_point prices_heard_{};
  std::atomic<bool> accounts_known_{false};
  std::mutex rounds_mutex_;  // a round is one call of follow()
  std::condition_variable rounds_changed_;
  std::uint64_t rounds_started_ = 0;
  bool round_requested_ = false;
  std::mutex past_mutex_;
  std::list<std::unique_ptr<AccountMirror>> past_;  // used last first
};

}  // namespace tally

// The accounts of a running node as this process sees them: one mirror of each as of now, kept up by whoever calls follow(), and
// a few of past moments, which go on from where they are where somebody steps through time.
#pragma once

#include <atomic>
#include <chrono>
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

  std::vector<Symbol> accounts() const;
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
  };

  Held& held_of(Symbol account) const;
  AccountMirror& past_of(Symbol account, const AsOf& moment);
  bool hear_prices(Symbol account, Held& held);

  RemoteJournal journal_;
  std::atomic<bool> connected_{false};
  mutable std::mutex accounts_mutex_;
  std::map<Symbol, std::unique_ptr<Held>> accounts_;
  std::chrono::steady_clock::time_point prices_heard_{};
  std::mutex past_mutex_;
  std::list<std::unique_ptr<AccountMirror>> past_;  // used last first
};

}  // namespace tally

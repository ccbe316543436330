// Serves historical queries about a node's accounts. It holds their history indexes, a worker that updates the indexes, and a
// small pool of mirrors (read-only copies of an account) that move to the requested moment. Thread-safe.
#pragma once

#include <condition_variable>
#include <list>
#include <mutex>

#include "app/gateway/mirror/account_mirror.hpp"
#include "node/core/worker.hpp"

namespace tally {

class PastMirrors {
 public:
  static constexpr std::size_t mirrors_max = 3;  // shared by all accounts. Further readers wait.

  // `journal` must outlive this object.
  PastMirrors(const Journal& journal, DataDirectory data);

  // The account is indexed from the first call on.
  std::shared_ptr<HistoryIndex> history_of(Symbol account);
  void index_soon();  // call this when the journal has grown

  // Calls `use(mirror)` with the account after entry `offset`, or after the last entry at or before `time`. Throws NotFound if
  // the journal has no such entry.
  template <class Use>
  auto with(Symbol account, std::optional<Offset> offset, std::optional<Time> time, Use use) {
    return use(*lease(account, offset, time));
  }

 private:
  // The mirror becomes idle again when the pointer is dropped.
  std::shared_ptr<AccountMirror> lease(Symbol account, std::optional<Offset> offset, std::optional<Time> time);
  std::unique_ptr<AccountMirror> take_nearest(Symbol account, Offset upto);

  const Journal& journal_;
  const DataDirectory data_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  std::map<Symbol, std::shared_ptr<HistoryIndex>> indexes_;
  std::list<std::unique_ptr<AccountMirror>> idle_;  // the most recently used first
  std::size_t leased_ = 0;
  Worker indexer_;  // declared last, because it uses the other members
};

}  // namespace tally

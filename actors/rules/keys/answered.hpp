// What an entity has answered lately, by idempotency key: the hot index of a dedupe window.
//
// Promises: a key is found again with what was said under it, until `window` of event time has passed or `Bound` newer
// keys came, whichever is first; memory stays within the bound. Where a key must count for ever: answered_for_ever.hpp. Times
// never fall.
#pragma once

#include <boost/describe.hpp>
#include <map>

#include "actors/rules/keys/dedupe_window.hpp"
#include "messages/ids.hpp"

namespace tally {

// A key, and within what it counts (About::key): a source, a subscription; empty: the entity itself.
struct ScopedKey {
  Symbol scope;
  IdempotencyKey key;
  auto operator<=>(const ScopedKey&) const = default;
};
BOOST_DESCRIBE_STRUCT(ScopedKey, (), (scope, key))

template <class Content, std::size_t Bound>
class Answered {
 public:
  static constexpr std::int64_t window_ns = dedupe_window_ns;
  static constexpr std::size_t bound = Bound;

  // nullptr where the key is new or forgotten.
  const Content* find(const ScopedKey& key) const {
    const auto it = answers_.find(key);
    return it == answers_.end() ? nullptr : &it->second.content;
  }
  Content* find(const ScopedKey& key) { return const_cast<Content*>(std::as_const(*this).find(key)); }

  // A key that is known keeps its first content. Forgets what has left the window, and says so to `forgets`.
  template <class Forgets>
  void remember(const ScopedKey& key, Time at, Content content, Forgets forgets) {
    remember_for(window_ns, key, at, std::move(content), forgets);
  }

  // The same with a window other than the default.
  template <class Forgets>
  void remember_for(std::int64_t kept_ns, const ScopedKey& key, Time at, Content content, Forgets forgets) {
    // The keys of a strategy ascend, so the newest is often last and the oldest first. That saves the searches.
    const std::size_t known = answers_.size();
    answers_.try_emplace(answers_.end(), key, Answer{at, std::move(content)});
    if (answers_.size() == known) return;
    order_.emplace_hint(order_.end(), next_++, key);
    for (;;) {
      const ScopedKey& oldest_key = order_.begin()->second;
      const auto oldest = answers_.begin()->first == oldest_key ? answers_.begin() : answers_.find(oldest_key);
      if (order_.size() <= Bound && at - oldest->second.at <= kept_ns) return;
      forgets(oldest->first, oldest->second.content);
      answers_.erase(oldest);
      order_.erase(order_.begin());
    }
  }

  void remember(const ScopedKey& key, Time at, Content content) {
    remember(key, at, std::move(content), [](const ScopedKey&, const Content&) {});
  }

  // ns 0 if no key of the scope is remembered.
  Time newest_in(Symbol scope) const {
    for (auto newest = order_.rbegin(); newest != order_.rend(); ++newest)
      if (newest->second.scope == scope) return answers_.at(newest->second).at;
    return {};
  }

  std::size_t size() const { return answers_.size(); }

 private:
  struct Answer {
    Time at;
    Content content;
    BOOST_DESCRIBE_CLASS(Answer, (), (at, content), (), ())
  };
  std::map<ScopedKey, Answer> answers_;
  std::map<std::uint64_t, ScopedKey> order_;  // by arrival
  std::uint64_t next_ = 0;

  BOOST_DESCRIBE_CLASS(Answered, (), (), (), (answers_, order_, next_))
};

}  // namespace tally

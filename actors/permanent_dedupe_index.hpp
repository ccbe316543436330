// What an entity has answered, by idempotency key, for ever: what moves money never moves it twice, however late it is asked
// again.
//
// The newest answers are kept as they were said (answered.hpp); of each older one there is a print of key and content.
#pragma once

#include "actors/answered.hpp"
#include "actors/key_fingerprints.hpp"

namespace tally {

inline std::uint64_t fingerprint_of(const ScopedKey& key) {
  return fingerprint_of(std::string(key.scope.text()) + ' ' + std::string(key.key.text()));  // a space is in no name
}
inline std::uint64_t print_of(const ScopedKey& key) { return fingerprint_of(key); }  // released name

enum class KeyMatch : std::uint8_t { no, same, other };  // other: with another content
using KeyKnown = KeyMatch;  // released name

template <class Content, std::size_t Bound>  // Content has `std::string text() const`: all of it
class PermanentDedupeIndex {
 public:
  KeyMatch look(const ScopedKey& key, const Content& content) const {
    if (const Content* said = lately_.find(key)) return *said == content ? KeyMatch::same : KeyMatch::other;
    const auto print = before_.find(fingerprint_of(key));
    if (!print) return KeyMatch::no;
    return *print == short_fingerprint_of(content) ? KeyMatch::same : KeyMatch::other;
  }

  // What was said under a key within the cascade that goes on, to say more of it.
  Content* find(const ScopedKey& key) { return lately_.find(key); }

  // A key that is known keeps its first content.
  void remember(const ScopedKey& key, Time at, Content content) {
    lately_.remember(key, at, std::move(content),
                     [this](const ScopedKey& old, const Content& said) { before_.add(fingerprint_of(old), short_fingerprint_of(said)); });
  }

  PermanentDedupeIndex shown() const {  // for people
    PermanentDedupeIndex shown = *this;
    shown.before_ = before_.counted();
    return shown;
  }

 private:
  static std::uint32_t short_fingerprint_of(const Content& content) {
    return static_cast<std::uint32_t>(tally::fingerprint_of(content.text()));
  }

  Answered<Content, Bound> lately_;
  KeyFingerprints before_;

  BOOST_DESCRIBE_CLASS(PermanentDedupeIndex, (), (), (), (lately_, before_))
};
template <class Content, std::size_t Bound>
using AnsweredForEver = PermanentDedupeIndex<Content, Bound>;  // released name

}  // namespace tally

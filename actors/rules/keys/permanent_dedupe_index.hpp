// Permanent deduplication index, by idempotency key. A command that moves money is never applied twice, however late the retry.
//
// Recent commands are stored in full, in `lately_`. Older ones are reduced to fingerprints of their key and content, in
// `before_`.
#pragma once

#include "actors/rules/keys/answered.hpp"
#include "actors/rules/keys/key_fingerprints.hpp"

namespace tally {

inline std::uint64_t fingerprint_of(const ScopedKey& key) {
  return fingerprint_of(std::string(key.scope.text()) + ' ' + std::string(key.key.text()));  // names contain no spaces
}

enum class KeyMatch : std::uint8_t { no, same, other };  // other: same key, different content

template <class Content, std::size_t Bound>  // Content::text() must cover every field
class PermanentDedupeIndex {
 public:
  // Whether the key was used before, and with the same content.
  KeyMatch look(const ScopedKey& key, const Content& content) const {
    if (const Content* earlier = lately_.find(key)) return *earlier == content ? KeyMatch::same : KeyMatch::other;
    const auto stored_fingerprint = before_.find(fingerprint_of(key));
    if (!stored_fingerprint) return KeyMatch::no;
    return *stored_fingerprint == short_fingerprint_of(content) ? KeyMatch::same : KeyMatch::other;
  }

  // Returns the content stored under a key while the current input is processed, so that the caller can complete it.
  Content* find(const ScopedKey& key) { return lately_.find(key); }

  // A known key keeps its first content.
  void remember(const ScopedKey& key, Time at, Content content) {
    lately_.remember(key, at, std::move(content), [this](const ScopedKey& old, const Content& earlier) {
      before_.add(fingerprint_of(old), short_fingerprint_of(earlier));
    });
  }

  PermanentDedupeIndex shown() const {  // for display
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

}  // namespace tally

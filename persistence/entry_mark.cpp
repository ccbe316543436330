// The fingerprint ("mark") of a journal entry: a hash of its stored bytes. Cached data keeps one to detect a replaced journal.
#include "persistence/entry_mark.hpp"

#include "messages/stored.hpp"
#include "persistence/sha256.hpp"

namespace tally {

std::uint64_t place_mark(const Entry& entry) {
  std::vector<std::byte> stored;
  store_entry(entry, stored);
  return state_hash(stored);
}

}  // namespace tally

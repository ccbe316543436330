#include "messages/symbol.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace tally {
namespace {

constexpr auto allowed = [] {
  std::array<bool, 256> table{};
  for (unsigned char c : std::string_view("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._:/@-"))
    table[c] = true;
  return table;
}();

void refuse_foreign_characters(std::string_view text) {
  for (unsigned char c : text)
    if (!allowed[c])
      throw NameError("'" + std::string(text) + "' is not a valid name. Use letters from A to Z, digits, dots and hyphens, " +
                      "without spaces");
}

template <class Word>
std::uint64_t load(const char* from) {
  Word word;
  std::memcpy(&word, from, sizeof word);
  return word;
}

// Eight characters at a time; the last ones again with some before them.
std::uint32_t hash_of(std::string_view text) {
  constexpr std::uint64_t odd = 0x9E37'79B9'7F4A'7C15;
  const char *at = text.data(), *const end = at + text.size();
  std::uint64_t hash = text.size() * odd;
  const auto mix = [&](std::uint64_t bits) {
    hash = (hash ^ bits) * odd;
    hash ^= hash >> 32;
  };
  if (text.size() >= 8) {
    for (; end - at > 8; at += 8) mix(load<std::uint64_t>(at));
    mix(load<std::uint64_t>(end - 8));
  } else if (text.size() >= 4) {
    mix(load<std::uint32_t>(at) << 32 | load<std::uint32_t>(end - 4));
  } else if (!text.empty()) {
    mix(load<std::uint8_t>(at) << 16 | load<std::uint8_t>(at + text.size() / 2) << 8 | load<std::uint8_t>(end - 1));
  }
  return static_cast<std::uint32_t>(hash);
}

// Open addressing, half empty at least. A slot is 0 or (hash << 32 | index) and, once set, never changes.
class Slots {
 public:
  explicit Slots(std::size_t capacity) : mask_(capacity - 1), slots_(new std::atomic<std::uint64_t>[capacity]()) {}

  std::size_t capacity() const { return mask_ + 1; }

  // The index of the first slot of `hash` whose index `is_it`; 0 where there is none.
  template <class IsIt>
  std::uint32_t find(std::uint32_t hash, IsIt is_it) const {
    for (std::size_t at = hash & mask_;; at = (at + 1) & mask_) {
      const std::uint64_t slot = slots_[at].load(std::memory_order_acquire);
      if (slot == 0) return 0;
      if (slot >> 32 == hash && is_it(static_cast<std::uint32_t>(slot))) return static_cast<std::uint32_t>(slot);
    }
  }

  void insert(std::uint32_t hash, std::uint32_t index) {
    std::size_t at = hash & mask_;
    while (slots_[at].load(std::memory_order_relaxed) != 0) at = (at + 1) & mask_;
    slots_[at].store(std::uint64_t{hash} << 32 | index, std::memory_order_release);
  }

 private:
  std::size_t mask_;
  std::unique_ptr<std::atomic<std::uint64_t>[]> slots_;
};

using symbol_table::chunk_size, symbol_table::chunks, symbol_table::Name, symbol_table::text_at;
static_assert(sizeof(Name) == 64);

constinit std::array<Name, chunk_size> first_names{};

// Names live in chunks that never move, and an index is handed out only after its name stands: neither reading a text
// nor finding a known name takes a lock.
class Table {
 public:
  static Table& instance() {
    static Table& table = *new Table;  // never destroyed: threads may read names until the process is gone
    return table;
  }

  // Only a new name is checked: a known one has passed.
  std::uint32_t intern(std::string_view text) {
    if (text.empty()) return 0;
    const std::uint32_t hash = hash_of(text);
    if (const std::uint32_t known = find(*slots_.load(std::memory_order_acquire), hash, text)) return known;
    refuse_foreign_characters(text);
    const std::lock_guard lock(mutex_);
    if (const std::uint32_t known = find(*slots_.load(std::memory_order_relaxed), hash, text)) return known;
    return add(hash, text);
  }

 private:
  static constexpr std::size_t first_capacity = 4096;

  Table() { grow(first_capacity); }

  std::uint32_t find(const Slots& slots, std::uint32_t hash, std::string_view wanted) const {
    return slots.find(hash, [&](std::uint32_t index) { return text_at(index) == wanted; });
  }

  std::uint32_t add(std::uint32_t hash, std::string_view text) {
    if (count_ == Symbol::count_max) throw NameError("too many different names in one process");
    if (count_ % chunk_size == 0) add_chunk(count_);
    Name& name = chunks[count_ / chunk_size].load(std::memory_order_relaxed)[count_ % chunk_size];
    std::copy(text.begin(), text.end(), name.characters.begin());
    name.length = static_cast<std::uint8_t>(text.size());
    if (2 * (count_ + 1) > tables_.back()->capacity()) grow(2 * tables_.back()->capacity());
    tables_.back()->insert(hash, count_);
    return count_++;
  }

  void add_chunk(std::uint32_t index) { chunks[index / chunk_size].store(new Name[chunk_size](), std::memory_order_release); }

  // Smaller tables stay for those who are reading them; all of them together are no larger than the largest.
  void grow(std::size_t capacity) {
    auto larger = std::make_unique<Slots>(capacity);
    for (std::uint32_t index = 1; index < count_; ++index) larger->insert(hash_of(text_at(index)), index);
    slots_.store(larger.get(), std::memory_order_release);
    tables_.push_back(std::move(larger));
  }

  std::atomic<const Slots*> slots_{nullptr};
  std::mutex mutex_;
  std::vector<std::unique_ptr<Slots>> tables_;
  std::uint32_t count_ = 1;  // index 0 is the empty name
};

}  // namespace

constinit std::array<std::atomic<Name*>, Symbol::count_max / chunk_size> symbol_table::chunks{first_names.data()};

Symbol::Symbol(std::string_view text) {
  if (text.size() > length_max)
    throw NameError("the name is longer than 63 characters: '" + std::string(text.substr(0, 24)) + "…'");
  index_ = Table::instance().intern(text);
}

// Names are padded with zeros, so big-endian words compare as the texts do. Different names differ before the length byte.
std::strong_ordering Symbol::compare_different(Symbol a, Symbol b) noexcept {
  for (const char *left = a.text().data(), *right = b.text().data();; left += 8, right += 8)
    if (const std::uint64_t x = load<std::uint64_t>(left), y = load<std::uint64_t>(right); x != y)
      return __builtin_bswap64(x) <=> __builtin_bswap64(y);
}

}  // namespace tally

// How the numbers of two columns stand to each other: a bit a moment, so that what holds of all moments of a block fits in a few
// words.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace tally::strategy {

inline constexpr std::size_t moments_at_once = 256;  // of every column

// Of moment m bit m % 64 of word m / 64.
struct Bits {
  std::array<std::uint64_t, moments_at_once / 64> words{};

  bool operator[](std::size_t moment) const { return (words[moment / 64] >> (moment % 64) & 1) != 0; }
  bool operator==(const Bits&) const = default;

  template <class Operation>
  static Bits each(const Operation& of_words) {
    Bits out;
    for (std::size_t w = 0; w < out.words.size(); ++w) out.words[w] = of_words(w);
    return out;
  }
  friend Bits operator&(const Bits& a, const Bits& b) {
    return each([&](std::size_t w) { return a.words[w] & b.words[w]; });
  }
  friend Bits operator|(const Bits& a, const Bits& b) {
    return each([&](std::size_t w) { return a.words[w] | b.words[w]; });
  }
  friend Bits operator~(const Bits& a) {
    return each([&](std::size_t w) { return ~a.words[w]; });
  }
  // What was so a moment before; in the first one `first`.
  Bits before(bool first) const {
    return each([&](std::size_t w) { return words[w] << 1 | (w == 0 ? std::uint64_t{first} : words[w - 1] >> 63); });
  }
  // The first `count` moments.
  static Bits first(std::size_t count) {
    return each([&](std::size_t w) {
      const std::size_t from = w * 64;
      return count >= from + 64 ? ~std::uint64_t{0} : count > from ? (std::uint64_t{1} << (count - from)) - 1 : 0;
    });
  }
};

struct ColumnOrder {
  Bits less, greater;  // neither where one is not a number
};

// Whole numbers by one divisor: a mean is a sum of prices by how many they are. Of the numbers something is to be taken off
// first, as of sums that began earlier.
struct Quotients {
  const std::int64_t* numbers = nullptr;
  const std::int64_t* less = nothing.data();
  std::uint32_t divisor = 1;

  static constexpr std::array<std::int64_t, moments_at_once> nothing{};
  std::int64_t operator[](std::size_t moment) const {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(numbers[moment]) - static_cast<std::uint64_t>(less[moment]));
  }
};

// Two ways to the same bits: with the instructions of newer processors, and everywhere.
class Comparer {
 public:
  // The best there is here.
  Comparer();
  // For tests. False where the processor cannot: then the plain way is taken.
  explicit Comparer(bool plain);

  ColumnOrder operator()(const double* a, const double* b) const { return doubles_(a, b); }
  // As if each quotient were rounded to a double, and those compared; but nothing is divided. False where a number is so large
  // that this could differ.
  bool operator()(const Quotients& a, const Quotients& b, ColumnOrder& out) const;

 private:
  ColumnOrder (*doubles_)(const double*, const double*);
  bool (*products_)(const Quotients&, double, const Quotients&, double, ColumnOrder&);
};

}  // namespace tally::strategy

// Element-wise comparison of two numeric columns. The result has one bit per time step ("moment"), so a condition over a whole
// block fits in a few machine words.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace tally::strategy {

inline constexpr std::size_t moments_at_once = 256;  // time steps per block, which is the length of every column

// A bit set over one block. Time step m is bit m % 64 of word m / 64.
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
  // Shifts by one time step, so that each step gets the previous step's bit. Step 0 gets `first`.
  Bits before(bool first) const {
    return each([&](std::size_t w) { return words[w] << 1 | (w == 0 ? std::uint64_t{first} : words[w - 1] >> 63); });
  }
  // A mask of the first `count` time steps.
  static Bits first(std::size_t count) {
    return each([&](std::size_t w) {
      const std::size_t from = w * 64;
      return count >= from + 64 ? ~std::uint64_t{0} : count > from ? (std::uint64_t{1} << (count - from)) - 1 : 0;
    });
  }
};

struct ColumnOrder {
  Bits less, greater;  // neither bit is set if an operand is NaN
};

// A column of fractions (numbers[i] - less[i]) / divisor. For a moving average, `numbers` and `less` are prefix sums at the two
// ends of the window, and `divisor` is its length.
struct Quotients {
  const std::int64_t* numbers = nullptr;
  const std::int64_t* less = nothing.data();
  std::uint32_t divisor = 1;

  static constexpr std::array<std::int64_t, moments_at_once> nothing{};
  std::int64_t operator[](std::size_t moment) const {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(numbers[moment]) - static_cast<std::uint64_t>(less[moment]));
  }
};

// Compares columns with AVX2 or with portable scalar code. Both give the same bits.
class Comparer {
 public:
  // Selects the fastest implementation that the CPU supports.
  Comparer();
  // For tests: `force_scalar` forces the scalar code. Without AVX2 the scalar code is always used.
  explicit Comparer(bool force_scalar);

  ColumnOrder operator()(const double* a, const double* b) const { return doubles_(a, b); }
  // Gives the same result as comparing the quotients rounded to doubles, but without dividing. Returns false if a number is too
  // large to guarantee that.
  bool operator()(const Quotients& a, const Quotients& b, ColumnOrder& out) const;

 private:
  ColumnOrder (*doubles_)(const double*, const double*);
  bool (*products_)(const Quotients&, double, const Quotients&, double, ColumnOrder&);
};

}  // namespace tally::strategy

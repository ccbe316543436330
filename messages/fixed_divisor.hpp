// Fast division of many 128-bit numbers by the same divisor, using multiplication instead of a divide instruction.
#pragma once

#include <bit>
#include <cstdint>

#include "messages/decimal.hpp"

namespace tally {

// Exact for every number and every divisor above zero. Method: N. Möller and T. Granlund, Improved division by invariant integers
// (2011).
class FixedDivisor {
 public:
  using Wide = unsigned __int128;
  struct Result {
    Wide quotient;
    Wide remainder;  // < divisor
  };

  explicit constexpr FixedDivisor(Wide divisor) : divisor_(divisor) {
    if (divisor == 0 || divisor >> 64 != 0) return;
    narrow_ = static_cast<std::uint64_t>(divisor);
    shift_ = std::countl_zero(narrow_);
    normal_ = narrow_ << shift_;
    reciprocal_ = static_cast<std::uint64_t>((static_cast<Wide>(~normal_) << 64 | ~std::uint64_t{0}) / normal_);
  }

  constexpr Wide divisor() const { return divisor_; }

  constexpr Result of(Wide number) const {
    const auto high = static_cast<std::uint64_t>(number >> 64);
    const auto low = static_cast<std::uint64_t>(number);
    if (high >= narrow_) [[unlikely]]
      return {number / divisor_, number % divisor_};  // the quotient or the divisor exceeds 64 bits
    const std::uint64_t top = high << shift_ | low >> 1 >> (63 - shift_);
    const std::uint64_t rest = low << shift_;
    const Wide estimate = static_cast<Wide>(reciprocal_) * top + (static_cast<Wide>(top) << 64 | rest);
    std::uint64_t quotient = static_cast<std::uint64_t>(estimate >> 64) + 1;
    std::uint64_t remainder = rest - quotient * normal_;
    // This correction is unpredictable, so it is branchless.
    const std::uint64_t high_by_one = remainder > static_cast<std::uint64_t>(estimate) ? ~std::uint64_t{0} : 0;
    quotient += high_by_one;
    remainder += high_by_one & normal_;
    if (remainder >= normal_) [[unlikely]] {
      ++quotient;
      remainder -= normal_;
    }
    return {quotient, remainder >> shift_};
  }

 private:
  Wide divisor_;
  std::uint64_t narrow_ = 0;      // the divisor if it fits in 64 bits, otherwise 0
  std::uint64_t normal_ = 0;      // narrow_, shifted left until its top bit is set
  std::uint64_t reciprocal_ = 0;  // 2^128 / normal_ - 2^64, rounded down
  int shift_ = 0;
};

// Division of exact multiples with two multiplications. The first is by the inverse of the divisor's odd part modulo 2^64, and
// the second verifies the result.
class ExactDivisor {
 public:
  using Wide = unsigned __int128;

  explicit constexpr ExactDivisor(Wide divisor) {
    if (divisor == 0 || divisor >> 64 != 0) return;
    divisor_ = static_cast<std::uint64_t>(divisor);
    shift_ = std::countr_zero(divisor_);
    const std::uint64_t odd = divisor_ >> shift_;
    inverse_ = odd * 3 ^ 2;  // correct to five bits. Each Newton iteration doubles that
    for (int bits = 5; bits < 64; bits *= 2) inverse_ *= 2 - odd * inverse_;
  }

  // Returns false if `number` is not a multiple, or if the quotient or the divisor exceeds 64 bits.
  constexpr bool of(Wide number, std::uint64_t& quotient) const {
    const auto high = static_cast<std::uint64_t>(number >> 64);
    quotient = (static_cast<std::uint64_t>(number) >> shift_ | high << 1 << (63 - shift_)) * inverse_;
    return static_cast<Wide>(quotient) * divisor_ == number;
  }

 private:
  std::uint64_t divisor_ = 0;
  std::uint64_t inverse_ = 0;
  int shift_ = 0;
};

// The remainder of floor division, in [0, divisor).
constexpr Int128 floor_remainder(Int128 value, const FixedDivisor& divisor) {
  using Wide = FixedDivisor::Wide;
  const Wide rest = divisor.of(value < 0 ? -static_cast<Wide>(value) : static_cast<Wide>(value)).remainder;
  return static_cast<Int128>(value < 0 && rest != 0 ? divisor.divisor() - rest : rest);
}

// The same as whole_units(value, unit), for many amounts and one unit.
constexpr WholeUnits whole_units(Money value, const FixedDivisor& unit) {
  const Money residual = Money::from_units(floor_remainder(value.units(), unit));
  return {value - residual, residual};
}

}  // namespace tally

// The price model of synthetic bars: a random walk with the fat tails and volatility clustering of real one-minute bars.
//
// Every machine gets the same prices. The arithmetic is integer, except for one square root, which IEEE 754 defines exactly.
// Below, z is a fresh, nearly normal draw with variance 1: the sum of four uniform 16-bit numbers minus its mean. Draws come from
// splitmix64. Draws common to all products use the seed, and a product's own draws use the seed XOR a hash of its name.
//
// - Volatility per minute is v = v_base x 2^(calm + hour + minutes + days). `hour` is the product's intraday pattern (UTC).
//   `minutes` and `days` are mean-reverting terms that all products share. Each minute they decay by 1/32 and 1/4096
//   respectively, and get a shock proportional to z.
// - A minute's size is v x sqrt(2 / W), where W is the sum of four squared z. Returns thus follow Student's t with 4 degrees of
//   freedom.
// - The price takes eight steps a minute: p += p x size x (a x common z + b x own z) / sqrt(8), with a^2 + b^2 = 1. The common
//   term correlates the products.
// - Jumps occur once in two days on average, and make one common step 24 times as large.
//
// The direction of a step is unpredictable, so a strategy can profit only by luck. The exception is a trending walk. It has a
// drift of a tenth of a step's size, which is redrawn every 180 minutes as up, zero or down with equal probability.
// Prices are reflected at 1/4 and 4 times the starting price, and a step is capped at 25 %.
#pragma once

#include <array>
#include <string_view>

#include "files/bars/split_mix.hpp"

namespace tally::job {

// The model parameters of one product.
struct Character {
  std::string_view product;
  std::int64_t first_ticks;
  std::int64_t volatility;  // v_base: the typical volatility per minute, in millionths of the price
  std::int64_t volume_lots;
  std::int64_t common;                // the weight a, in fifths: 3 or 4, and b is then 4 or 3
  std::array<std::int8_t, 24> hours;  // log2 of the volatility at each full hour, in sixteenths
};

// The random factors that all products with the same seed share.
class CommonMoves {
 public:
  explicit CommonMoves(std::uint64_t seed);

  void new_minute();
  std::int64_t step();                                          // the common z, scaled like draw()
  std::int64_t volatility() const { return minutes_ + days_; }  // log2, in units of 2^-32

 private:
  SplitMix64 random_;
  std::int64_t minutes_ = 0;
  std::int64_t days_ = 0;
  int steps_to_jump_ = 0;  // 0 if this minute has no jump
};

class RandomWalk {
 public:
  static constexpr int steps = 8;  // per minute

  RandomWalk(const Character& character, std::uint64_t seed, bool trending);

  std::int64_t ticks() const { return (price_ + (1 << 15)) >> 16; }
  void new_minute(std::int64_t minute, std::int64_t minute_of_day);
  void step();  // call `steps` times after each new_minute()

 private:
  const Character& character_;
  CommonMoves common_;
  SplitMix64 random_;
  bool trending_;
  std::int64_t price_;      // ticks, with 16 bits after the point
  std::int64_t size_ = 0;   // this minute's size as a fraction of the price, in units of 2^-40
  std::int64_t drift_ = 0;  // per step, scaled like draw()
};

}  // namespace tally::job

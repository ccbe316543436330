// How a generated price moves: like real minutes in its tails and bursts, and like a fair game in its direction.
//
// The same on every machine: integers alone, but for one square root, which IEEE 754 defines to the last bit. z stands for a
// fresh draw that is nearly normal with variance 1: the sum of four uniform 16-bit numbers less its mean. Draws come from
// splitmix64: what all products have in common from the seed alone, what is a product's own from the seed XOR a hash of its name.
//
//   volatility  of a minute: v = v_base x 2^(calm + hour + minutes + days). `hour` is the shape of the product's day (UTC). The
//               other two are remembered, and common to all products of a seed: each is drawn to 0 by 1/32 a minute, or by
//               1/4096, and pushed by a z
//   tails       the minute's size is v x sqrt(2 / W), W the sum of four z squared: a return by Student's t with 4 degrees of
//   freedom price       eight steps of   p += p x size x (a x common z + b x own z) / sqrt(8),   a^2 + b^2 = 1: products move
//   together jumps       once in two days, by chance, a common step is 24 times as large
//
// No step can be told from what was before, so no rule earns on these prices by anything but luck. Only a trending walk has a
// drift: every 180 minutes up, none or down with equal chance, of a tenth of a step's size. Prices stay within [1/4, 4] of where
// they began: a step beyond is reflected, and none is more than a quarter.
#pragma once

#include <array>
#include <string_view>

#include "files/bars/split_mix.hpp"

namespace tally::job {

// Where a product begins and how it moves.
struct Character {
  std::string_view product;
  std::int64_t first_ticks;
  std::int64_t volatility;  // the usual one of a minute, in millionths of the price
  std::int64_t volume_lots;
  std::int64_t common;                // a, in fifths: 3 or 4, for b is the other
  std::array<std::int8_t, 24> hours;  // log2 of the volatility at each full hour, in sixteenths
};

// What moves all products of a seed.
class CommonMoves {
 public:
  explicit CommonMoves(std::uint64_t seed);

  void new_minute();
  std::int64_t step();                                          // z, of the scale of draw()
  std::int64_t volatility() const { return minutes_ + days_; }  // log2, in units of 2^-32

 private:
  SplitMix64 random_;
  std::int64_t minutes_ = 0;
  std::int64_t days_ = 0;
  int steps_to_jump_ = 0;  // 0: none in this minute
};

class RandomWalk {
 public:
  static constexpr int steps = 8;  // a minute

  RandomWalk(const Character& character, std::uint64_t seed, bool trending);

  std::int64_t ticks() const { return (price_ + (1 << 15)) >> 16; }
  void new_minute(std::int64_t minute, std::int64_t minute_of_day);
  void step();  // `steps` of them after each new_minute

 private:
  const Character& character_;
  CommonMoves common_;
  SplitMix64 random_;
  bool trending_;
  std::int64_t price_;      // ticks, with 16 bits after the point
  std::int64_t size_ = 0;   // of this minute, as a share of the price, in units of 2^-40
  std::int64_t drift_ = 0;  // of a step, of the scale of draw()
};

}  // namespace tally::job

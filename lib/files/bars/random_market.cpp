// The price model of synthetic bars: a random walk with fat tails, volatility clustering and rare jumps. It uses fixed-point
// arithmetic, so that every machine gets the same prices. random_market.hpp has the formulas.
#include "files/bars/random_market.hpp"

#include <algorithm>
#include <cmath>

namespace tally::job {
namespace {

constexpr std::int64_t regime_minutes = 180;
constexpr std::uint64_t minutes_per_jump = 2'880;
constexpr std::int64_t jump_size_factor = 24;
constexpr std::int64_t price_step_max = std::int64_t{1} << 38;   // 25 % of the price, in units of 2^-40
constexpr std::int64_t fixed_point_one = std::int64_t{1} << 32;  // 1.0 in the fixed-point format of logarithms
constexpr std::int64_t calm = -fixed_point_one * 3 / 4;          // offsets the bursts, so that v_base is the typical volatility

std::uint64_t hash_of(std::string_view text) {  // FNV-1a
  std::uint64_t hash = 0xCBF29CE484222325ull;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001B3ull;
  return hash;
}

// A nearly normal draw z, scaled by 65536 / sqrt(3).
std::int64_t draw(SplitMix64& random) {
  const std::uint64_t bits = random();
  return static_cast<std::int64_t>((bits & 0xFFFF) + (bits >> 16 & 0xFFFF) + (bits >> 32 & 0xFFFF) + (bits >> 48)) - 2 * 0xFFFF;
}

// 2^(log / 2^32) in units of 2^-16, to four digits.
std::int64_t power_of_two(std::int64_t log) {
  log = std::clamp(log, -6 * fixed_point_one, 6 * fixed_point_one);
  const std::int64_t part = (log & (fixed_point_one - 1)) >> 16;
  const std::int64_t power = 65'536 + (part * (45'559 + (part * (14'919 + (part * 5'058 >> 16)) >> 16)) >> 16);
  const std::int64_t whole = log >> 32;
  return whole < 0 ? power >> -whole : power << whole;
}

// The fat-tail factor sqrt(2 / W), in units of 2^-16. In the scale of draw(), it equals 2^32 x sqrt(2 / 3) / sqrt(sum of the
// squared draws).
std::int64_t fat_tail_factor(SplitMix64& random) {
  std::int64_t sum = 0;
  for (int i = 0; i < 4; ++i) {
    const std::int64_t z = draw(random);
    sum += z * z;
  }
  return 3'506'826'000 / std::max<std::int64_t>(2'048, static_cast<std::int64_t>(std::sqrt(static_cast<double>(sum))));
}

std::int64_t intraday_log_volatility(const Character& character, std::int64_t minute_of_day) {
  const auto hour = static_cast<std::size_t>(minute_of_day / 60);
  const std::int64_t part = minute_of_day % 60;
  return (character.hours[hour] * (60 - part) + character.hours[(hour + 1) % 24] * part) * (fixed_point_one / (16 * 60));
}

}  // namespace

CommonMoves::CommonMoves(std::uint64_t seed) : random_(seed) {
  days_ = draw(random_) * 35'000;  // start from the stationary distribution
}

void CommonMoves::new_minute() {
  // Two mean-reverting terms of the log volatility, which decay within minutes and within days.
  minutes_ += draw(random_) * 28'000 - minutes_ / 32;
  days_ += draw(random_) * 777 - days_ / 4'096;
  const std::uint64_t chance = random_.below(minutes_per_jump * RandomWalk::steps);
  steps_to_jump_ = chance < RandomWalk::steps ? static_cast<int>(chance) + 1 : 0;
}

std::int64_t CommonMoves::step() {
  const std::int64_t z = draw(random_);
  return steps_to_jump_ > 0 && --steps_to_jump_ == 0 ? z * jump_size_factor : z;
}

RandomWalk::RandomWalk(const Character& character, std::uint64_t seed, bool trending)
    : character_(character),
      common_(seed),
      random_(seed ^ hash_of(character.product)),
      trending_(trending),
      price_(character.first_ticks << 16) {}

void RandomWalk::new_minute(std::int64_t minute, std::int64_t minute_of_day) {
  common_.new_minute();
  if (trending_ && minute % regime_minutes == 0) drift_ = (static_cast<std::int64_t>(random_.below(3)) - 1) * 3'784;
  const std::int64_t volatility =
      character_.volatility * power_of_two(calm + intraday_log_volatility(character_, minute_of_day) + common_.volatility());
  size_ = volatility * fat_tail_factor(random_) / 1'000'000 << 8;
}

void RandomWalk::step() {
  const std::int64_t own = 7 - character_.common;  // the weights are 3/5 and 4/5, so the variance stays 1
  const std::int64_t z = (character_.common * common_.step() + own * draw(random_)) / 5 + drift_;
  // 40132 / 65536 is sqrt(3 / 8). It cancels the 1 / sqrt(3) of draw() and spreads the variance over eight steps.
  const __int128 share = static_cast<__int128>(size_) * (z * 40'132 >> 16) >> 16;         // in units of 2^-40
  const __int128 bounded = std::clamp<__int128>(share, -price_step_max, price_step_max);  // so that one reflection is enough
  price_ += static_cast<std::int64_t>((price_ * bounded + (std::int64_t{1} << 39)) >> 40);
  const std::int64_t first = character_.first_ticks << 16;
  // Reflect the price at 1/4 and 4 times its starting value.
  if (price_ < first / 4) price_ = first / 2 - price_;
  if (price_ > first * 4) price_ = first * 8 - price_;
}

}  // namespace tally::job

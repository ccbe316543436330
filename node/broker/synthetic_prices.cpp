#include "node/broker/synthetic_prices.hpp"

#include <algorithm>

#include "actors/rules/keys/key_fingerprints.hpp"

namespace tally {
namespace {

constexpr std::int64_t synthetic_scale = 1'000'000;

// A value between -synthetic_scale and synthetic_scale, by the SplitMix64 finalizer.
std::int64_t synthetic_knot(std::uint64_t seed, int octave, std::int64_t index) {
  std::uint64_t bits = seed + static_cast<std::uint64_t>(index * 32 + octave) * 0x9e3779b97f4a7c15U;
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9U;
  bits = (bits ^ (bits >> 27)) * 0x94d049bb133111ebU;
  return static_cast<std::int64_t>((bits ^ (bits >> 31)) % (2 * synthetic_scale + 1)) - synthetic_scale;
}

}  // namespace

// Each octave interpolates between random knots that are twice as far apart as the previous one's. The amplitudes grow with the
// square root of that distance, and add up to less than 60 % of the base.
Price synthetic_price(const ProductDefined& product, Time at) {
  constexpr std::int64_t amplitude_max = synthetic_scale / 20;
  const std::uint64_t seed = fingerprint_of(product.product.text());
  const std::int64_t second = at.ns / ns_per_s;
  std::int64_t level = synthetic_scale, amplitude = synthetic_scale / 5'000;
  for (int octave = 0; octave < 24; ++octave, amplitude = std::min(amplitude * 1'414 / 1'000, amplitude_max)) {
    const std::int64_t period = std::int64_t{1} << octave;
    const std::int64_t left = synthetic_knot(seed, octave, second / period);
    const std::int64_t right = synthetic_knot(seed, octave, second / period + 1);
    level += (left + (right - left) * (second % period) / period) * amplitude / synthetic_scale;
  }
  const std::int64_t tick = product.tick.units();
  const std::int64_t base_ticks = std::max<std::int64_t>(Price::whole(100).units() / tick, 1'000);
  return Price::from_units(base_ticks * level / synthetic_scale * tick);
}

BarObserved synthetic_bar(const ProductDefined& product, Time opened_at, std::int64_t length_ns) {
  const std::int64_t seconds = length_ns / ns_per_s, samples = std::min<std::int64_t>(seconds, 60);
  const Price open = synthetic_price(product, opened_at);
  BarObserved bar{product.product, open, open, open, open, Quantity::whole(100'000 * seconds), opened_at, opened_at + length_ns};
  for (std::int64_t sample = 1; sample <= samples; ++sample) {
    bar.close = synthetic_price(product, opened_at + length_ns * sample / samples);
    bar.high = std::max(bar.high, bar.close);
    bar.low = std::min(bar.low, bar.close);
  }
  return bar;
}

}  // namespace tally

#include "strategy/engine/intent.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "strategy/engine/hash_text.hpp"

namespace tally::strategy {
namespace {

// Where it fits into 64 bits. nearbyint rounds halves to even.
template <class D>
std::optional<D> nearest(double value) {
  const double units = std::nearbyint(value * 1e9);
  if (!(std::fabs(units) < 9.2e18)) return std::nullopt;
  return D::from_units(static_cast<std::int64_t>(units));
}

}  // namespace

IdempotencyKey signal_key_of(const StrategyIntent& intent) {
  const auto of =
      TextHash().add(intent.strategy.text()).add("/").add(intent.params_hash.text()).add("/").add(intent.product.text()).hex();
  std::array<char, 64> text{'v'};  // two numbers of at most 20 characters, and 19 others
  char* end = std::to_chars(text.data() + 1, text.end(), intent.version).ptr;
  *end++ = '-';
  end = std::copy(of.begin(), of.end(), end);
  *end++ = '-';
  end = std::to_chars(end, text.end(), intent.anchor_closed_at.ns).ptr;
  return IdempotencyKey({text.data(), static_cast<std::size_t>(end - text.data())});
}

SendSignal signal_of(const StrategyIntent& intent) {
  return {signal_key_of(intent), intent.strategy, intent.product, intent.direction, intent.stop_loss_ratio};
}

std::optional<Ratio> stop_loss_ratio_of(double value) {
  const auto ratio = nearest<Ratio>(value);
  return ratio && *ratio > Ratio{} && *ratio <= Ratio::whole(1) ? ratio : std::nullopt;
}

std::optional<Ratio> confidence_of(double value) {
  const auto ratio = nearest<Ratio>(value);
  return ratio && *ratio >= Ratio{} && *ratio <= Ratio::whole(1) ? ratio : std::nullopt;
}

std::optional<Quantity> size_hint_of(double value) {
  const auto quantity = nearest<Quantity>(value);
  return quantity && *quantity > Quantity{} ? quantity : std::nullopt;
}

Price exact_price_of(std::int64_t units) { return Price::from_units(units); }

}  // namespace tally::strategy

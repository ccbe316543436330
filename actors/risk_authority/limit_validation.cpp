// Finds risk limits that are missing or out of range.
#include "actors/risk_authority/rules.hpp"
#include "messages/shape.hpp"

namespace tally {

std::string missing_limits(const RiskLimits& limits) {
  std::string names;
  shape::for_each_member<RiskLimits>([&](auto member) {
    const auto& value = limits.*member.pointer;
    if constexpr (shape::is_optional<std::remove_cvref_t<decltype(value)>>)
      if (!value) names += (names.empty() ? "" : ", ") + std::string(member.name);
  });
  return names;
}

RiskLimits limits_at_equity(RiskLimits limits, const EquityLimits& fractions, Money equity) {
  limits.order_notional_max = lower_limit(limits.order_notional_max, fractions.order_notional_fraction_max, equity);
  limits.gross_notional_max = lower_limit(limits.gross_notional_max, fractions.gross_notional_fraction_max, equity);
  limits.daily_loss_max = lower_limit(limits.daily_loss_max, fractions.daily_loss_fraction_max, equity);
  return limits;
}

// The upper bounds catch a percentage or an amount that was given in place of a fraction.
std::optional<InvalidLimit> invalid_equity_limit(const EquityLimits& limits) {
  const auto is_outside = [](const std::optional<Ratio>& fraction, std::int64_t most) {
    return fraction && (*fraction < Ratio{} || *fraction > Ratio::whole(most));
  };
  constexpr const char* multiple = "is a multiple of equity and must be between 0 and 1000 (2 means 200%)";
  if (is_outside(limits.order_notional_fraction_max, 1'000)) return InvalidLimit{"order_notional_fraction_max", multiple};
  if (is_outside(limits.gross_notional_fraction_max, 1'000)) return InvalidLimit{"gross_notional_fraction_max", multiple};
  if (is_outside(limits.daily_loss_fraction_max, 1))
    return InvalidLimit{"daily_loss_fraction_max", "is a fraction of equity and must be between 0 and 1 (0.03 means 3%)"};
  return std::nullopt;
}

std::optional<InvalidLimit> invalid_limit(const RiskLimits& limits) {
  std::optional<InvalidLimit> first_invalid;
  const auto reject = [&](const char* name, const char* because) {
    if (!first_invalid) first_invalid = InvalidLimit{name, because};
  };
  shape::for_each_member<RiskLimits>([&](auto member) {
    const auto& value = limits.*member.pointer;
    using Value = std::remove_cvref_t<decltype(value)>;
    if constexpr (shape::is_optional<Value>) {
      if (value && *value < typename Value::value_type{}) reject(member.name, "is below zero");
    } else if constexpr (std::same_as<Value, std::int64_t>) {
      if (value < 1) reject(member.name, "is below 1");
    }
  });
  if (limits.reject_alert_count > reject_alert_count_max) reject("reject_alert_count", "is above 10000");
  return first_invalid;
}

}  // namespace tally

// Reads and writes the risk limits of a backtest configuration. They are divided between the sections `limits` and `tradepicker`,
// as in a profile.
#include "app/backtest/config/config_limits.hpp"

#include <algorithm>
#include <array>

#include "actors/risk_authority/rules.hpp"
#include "node/core/risk_text.hpp"

namespace tally::backtest {
namespace {

constexpr std::array<const char*, 2> limit_sections{"limits", "tradepicker"};

std::string_view section_of_limit(std::string_view field) {
  constexpr std::array<std::string_view, 5> picker_fields{"open_positions_max", "sell_requires_long", "allow_short",
                                                          "reserve_on_open", "reservation_ttl_ms"};
  return limit_sections[std::ranges::count(picker_fields, field) == 0 ? 0 : 1];
}

std::string key_of_limit(std::string_view field) {
  return field == "open_positions_max" ? "maxOpenPositions" : camel_case(field);
}

std::string limit_value_text(bool value) { return value ? "true" : "false"; }
std::string limit_value_text(std::int64_t value) { return std::to_string(value); }
template <class Tag, class Rep, int Scale>
std::string limit_value_text(Decimal<Tag, Rep, Scale> value) {
  return value.text();
}
template <class T>
std::string limit_value_text(const std::optional<T>& value) {
  return value ? limit_value_text(*value) : "none";
}

}  // namespace

RiskLimits nonbinding_limits() {
  constexpr std::int64_t huge = 1'000'000'000'000'000;
  RiskLimits limits;
  limits.position_max = limits.order_quantity_max = Quantity::whole(1'000 * huge);
  limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(huge);
  limits.leverage_max = Ratio::whole(1'000);
  limits.drawdown_max = Ratio::whole(1);
  limits.open_positions_max = 1'000'000;
  limits.mark_age_ms_max = 365 * (ns_per_day / ns_per_ms);
  return limits;
}

void read_limit_overrides(YamlSection& top, RiskLimits& limits, EquityLimits& equity_limits) {
  for (const char* name : limit_sections) {
    if (!top.has(name)) continue;
    YamlSection section = top.section(name);
    if (name == limit_sections.front()) section.fill_optional(equity_limits);
    if (const auto wrong = invalid_equity_limit(equity_limits)) section.refuse(key_of_limit(wrong->field), wrong->why);
    shape::for_each_member<RiskLimits>([&](auto member) {
      using Value = std::remove_cvref_t<decltype(limits.*member.pointer)>;
      const std::string key = key_of_limit(member.name);
      if (!section.has(key)) return;
      if (section_of_limit(member.name) != name)
        section.refuse(key, "belongs in the section '" + std::string(section_of_limit(member.name)) + "'");
      limits.*member.pointer = section.value<Value>(key);
      if constexpr (shape::is_optional<Value>)
        if (!(limits_at_equity(limits, equity_limits).*member.pointer))
          section.refuse(key,
                         "must be a number, because a missing limit denies every entry. To lift the limit, use a large value");
    });
    section.finish();
    if (const char* doubt = doubt_about_drawdown(limits)) section.refuse("drawdownMax", doubt);
    if (const auto wrong = invalid_limit(limits)) section.refuse(key_of_limit(wrong->field), wrong->why);
  }
}

std::string default_limits_text() {
  const RiskLimits limits = nonbinding_limits();
  std::string text = "# All risk limits in force. These values do not restrict the strategy. Lower them to match your account.\n";
  for (const char* name : limit_sections) {
    text.append(name).append(":\n");
    shape::for_each_member<RiskLimits>([&](auto member) {
      if (section_of_limit(member.name) == name)
        text += "  " + key_of_limit(member.name) + ": " + limit_value_text(limits.*member.pointer) + '\n';
    });
  }
  return text;
}

}  // namespace tally::backtest

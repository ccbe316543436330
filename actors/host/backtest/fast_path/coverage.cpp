#include "actors/host/backtest/fast_path/coverage.hpp"

#include <array>

namespace tally::backtest::fast_path {

std::span<const std::string_view> covered_rules() {
  static constexpr auto ids = std::to_array<std::string_view>({
      // Checked by Account::may_open and Account::within_limits. If one would apply, the entities take over.
      "ORDER_QUANTITY_EXCEEDED",
      "ORDER_NOTIONAL_EXCEEDED",
      "POSITION_LIMIT_EXCEEDED",
      "GROSS_NOTIONAL_EXCEEDED",
      "LEVERAGE_EXCEEDED",
      "DRAWDOWN_EXCEEDED",
      "DAILY_LOSS_EXCEEDED",
      "DAILY_LOSS_PAUSE",
      "OPEN_LIMIT_EXCEEDED",
      "NO_OPEN_POSITION",
      "SHORT_NOT_ALLOWED",
      "MEASURE_OVERFLOW",
      // Ruled out by Account::signal, which takes a signal only at the close of its product's newest bar.
      "MARK_MISSING",
      "MARK_STALE",
      "STALE",
      // Ruled out by the state that read() accepts, which only the entities can change.
      "NOT_RECONCILED",
      "CLOCK_UNCHECKED",
      "CLOCK_SET_BACK",
      "TRADING_HALTED",
      "INPUT_QUARANTINED",
      "DRIFT_OPEN",
      "LIMIT_MISSING",
      "BUDGET_MISSING",
      "BUDGET_EXCEEDED",
      "ENTITY_STOPPED",
      "PRICE_UNCONFIRMED",
      // Ruled out because read() accepts only products in the account's currency.
      "RATE_MISSING",
      "RATE_STALE",
      // Ruled out because only the entities take facts.
      "LIMITS_NOT_SPLIT",
      // Ruled out because the entities take over before any denial or rejection.
      "REJECT_RATE",
  });
  return ids;
}

std::string_view first_uncovered(std::span<const OpeningRule> entry_rules, std::span<const NamedRule> alerts) {
  const auto is_covered = [](std::string_view id) { return std::ranges::count(covered_rules(), id) != 0; };
  for (const OpeningRule& rule : entry_rules)
    if (!is_covered(rule.id)) return rule.id;
  for (const NamedRule& rule : alerts)
    if (!is_covered(rule.id)) return rule.id;
  return {};
}

}  // namespace tally::backtest::fast_path

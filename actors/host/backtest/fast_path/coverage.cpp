// The risk rules that the backtest fast path covers. Any other rule turns it off, and the full engine (the "entities") runs
// instead.
#include "actors/host/backtest/fast_path/coverage.hpp"

#include <array>

namespace tally::backtest::fast_path {

std::span<const Code> covered_rules() {
  static constexpr auto ids = std::to_array<Code>({
      // Checked by Account::passes_entry_checks and Account::within_limits. If one would apply, the entities take over.
      Code::ORDER_QUANTITY_EXCEEDED,
      Code::ORDER_NOTIONAL_EXCEEDED,
      Code::POSITION_LIMIT_EXCEEDED,
      Code::GROSS_NOTIONAL_EXCEEDED,
      Code::LEVERAGE_EXCEEDED,
      Code::DRAWDOWN_EXCEEDED,
      Code::DAILY_LOSS_EXCEEDED,
      Code::DAILY_LOSS_PAUSE,
      Code::OPEN_LIMIT_EXCEEDED,
      Code::NO_OPEN_POSITION,
      Code::SHORT_NOT_ALLOWED,
      Code::MEASURE_OVERFLOW,
      // Ruled out by Account::signal, which takes a signal only at the close of its product's newest bar.
      Code::MARK_MISSING,
      Code::MARK_STALE,
      Code::STALE,
      // Ruled out by the state that read() accepts, which only the entities can change.
      Code::NOT_RECONCILED,
      Code::CLOCK_UNCHECKED,
      Code::CLOCK_SET_BACK,
      Code::TRADING_HALTED,
      Code::INPUT_QUARANTINED,
      Code::INVARIANT_BROKEN,
      Code::DRIFT_OPEN,
      Code::LIMIT_MISSING,
      Code::BUDGET_MISSING,
      Code::BUDGET_EXCEEDED,
      Code::ENTITY_STOPPED,
      Code::PRICE_UNCONFIRMED,
      // Ruled out because read() accepts only products in the account's currency.
      Code::RATE_MISSING,
      Code::RATE_STALE,
      // Ruled out because only the entities handle corporate actions.
      Code::LIMITS_NOT_SPLIT,
      // Ruled out because the entities take over before any denial or rejection.
      Code::REJECT_RATE,
  });
  return ids;
}

std::string_view first_uncovered(std::span<const OpeningRule> entry_rules, std::span<const NamedRule> alerts) {
  const auto is_covered = [](std::string_view id) {
    return std::ranges::any_of(covered_rules(), [&](Code code) { return id == code; });
  };
  for (const OpeningRule& rule : entry_rules)
    if (!is_covered(rule.id)) return rule.id;
  for (const NamedRule& rule : alerts)
    if (!is_covered(rule.id)) return rule.id;
  return {};
}

}  // namespace tally::backtest::fast_path

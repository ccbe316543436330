#include "app/backtest/inputs/withheld_prices.hpp"

#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/treasury/facts/fact_booking.hpp"
#include "market/calendar/civil_day.hpp"

namespace tally::backtest {
namespace {

const DeadlineReached* deadline_in(const Message& input, EntityKind kind, std::string_view name) {
  const auto* deadline = get_if<DeadlineReached>(&input);
  return deadline && deadline->target.kind == kind && deadline->name == name ? deadline : nullptr;
}

}  // namespace

WithheldPrices withheld_daily_prices() {
  // The host still needs the stock splits from the risk authority's watch.
  auto watch_splits = [seen = std::uint64_t{}](const AnyCell& cell, PriceWatch& out) mutable {
    const RiskState& risk = cell.state_of<RiskAuthority>();
    if (std::exchange(seen, risk.conversions) == risk.conversions) return false;
    out.splits = risk.splits;
    return true;
  };
  // The treasury's day end needs no prices that its last one has had, as on a weekend.
  using BarCount = std::optional<std::uint64_t>;
  auto needs_none = [at_day_end = BarCount()](const Message& input, BarCount bars) mutable {
    if (const auto* day = deadline_in(input, EntityKind::risk_authority, deadlines::day_begin))
      return civil_day(utc_day_number(day->at) + 1).day != 1;
    if (!deadline_in(input, EntityKind::treasury, treasury_deadline::day_end)) bars.reset();
    return std::exchange(at_day_end, bars) == bars && bars.has_value();
  };
  return {watch_splits, needs_none, std::string(deadlines::day_begin)};
}

}  // namespace tally::backtest

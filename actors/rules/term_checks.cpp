// Validation of amounts and subscription settings. Each judge_ function returns an empty Denial if its input is valid.
#include "actors/rules/term_checks.hpp"

#include <cstdlib>

#include "actors/investor/investor.hpp"

namespace tally::investor_checks {

Denial judge_amount(Money amount, Money unit) {
  if (amount <= Money{}) return {Code::AMOUNT_NOT_POSITIVE, "the amount must be above zero"};
  if (amount > Investor::amount_max) return {Code::AMOUNT_TOO_LARGE, "the amount must not exceed 1,000,000,000,000,000"};
  if (unit <= Money{} || whole_units(amount, unit).residual != Money{})
    return {Code::AMOUNT_NOT_WHOLE_UNITS, "the amount is not a whole number of the currency's minimum units"};
  return {};
}

Denial judge_terms(const SubscriptionTerms& terms) {
  const auto refuse = [](const char* reason) { return Denial{Code::TERMS_OUT_OF_RANGE, reason}; };
  if (terms.risk_fraction <= Ratio{} || terms.risk_fraction > Ratio::whole(1))
    return refuse("risk_fraction must be above 0 and at most 1");
  if (terms.leverage_max <= Ratio{} || terms.leverage_max > Investor::leverage_max)
    return refuse("leverage_max must be above 0 and at most 10000");
  if (terms.loss_max && *terms.loss_max <= Money{}) return refuse("loss_max must be above 0");
  if (terms.notional_max && *terms.notional_max <= Money{}) return refuse("notional_max must be above 0");
  return {};
}

Denial judge_entry(const std::optional<EntryTerms>& entry) {
  const auto refuse = [](const char* reason) { return Denial{Code::ENTRY_OUT_OF_RANGE, reason}; };
  if (!entry) return {};
  const auto is_too_far = [](std::int64_t ticks) { return std::abs(ticks) > Investor::entry_ticks_max; };
  if (is_too_far(entry->ticks) || is_too_far(entry->limit_ticks))
    return refuse("an entry order's price must be within 1,000,000 ticks of the mark price");
  if (entry->patience_ms < 0 || entry->patience_ms > Investor::patience_ms_max)
    return refuse("an entry order's timeout must be between zero and one day");
  const bool ends_by_itself = entry->type == OrderType::market || entry->time_in_force != TimeInForce::until_cancelled;
  if (!ends_by_itself && entry->patience_ms == 0)
    return refuse("a GTC limit or stop entry order requires a timeout (patience_ms)");
  return {};
}

Denial judge_timing(const GroupTiming& timing) {
  constexpr std::int64_t wait_ms_max = 30 * (ns_per_day / ns_per_ms);
  for (const std::int64_t ms : {timing.window_ms, timing.exit_wait_ms})
    if (ms < 0 || ms > wait_ms_max)
      return {Code::GROUP_OUT_OF_RANGE, "the window and the wait for exits must be from 0 to 30 days"};
  return {};
}

}  // namespace tally::investor_checks

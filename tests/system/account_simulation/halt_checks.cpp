// Simulation checks that trading is halted only for a cause. The rules are those of docs/reference/risk-rules.md.
#include "tests/system/account_simulation/halt_checks.hpp"

#include <algorithm>
#include <limits>

#include "messages/codes.hpp"
#include "tests/system/account_simulation/accounting_oracle.hpp"

namespace tally::account_simulation {
namespace {

constexpr long double no_bound = std::numeric_limits<long double>::infinity();

// Without a positive base, any loss exceeds any fraction.
long double fraction_lost(long double base, long double equity) {
  if (base > 0) return 1 - equity / base;
  return equity < base ? no_bound : 0;
}

// A deposit or a withdrawal scales the peak with the equity. If the equity is not positive, it moves the peak by its amount.
long double highest_peak_after(long double peak, Bounds<long double> before, long double amount) {
  const long double moved = peak + amount;
  if (peak < 0 || before.high <= 0 || before.high + amount < 0) return moved;
  if (amount > 0) return before.low > 0 ? peak * (1 + amount / before.low) : no_bound;
  const long double scaled = peak == no_bound ? no_bound : peak * (1 + amount / before.high);
  return before.low + amount < 0 ? std::max(scaled, moved) : scaled;
}

template <class... Events>
bool is_one_of(const Message& event) {
  return (std::holds_alternative<Events>(event) || ...);
}

}  // namespace

void HaltChecks::on_event(const Message& event, Time now) {
  if (const std::int64_t day = now.ns / ns_per_day; std::exchange(day_, day) != day) day_start_ = equity_.high;
  track_commands(event);
  if (const auto* flow = get_if<InvestorLedgerUpdated>(&event)) on_flow(*flow);
  if (is_one_of<MarkCaptured, ClosingMarksRecorded, InvestorLedgerUpdated, OrderFilled, FillSplit, FillCorrected, DriftResolved,
                CashAttributed, PositionsConverted, PositionsSettled>(event))
    revalue();
  if (const auto* resumed = get_if<TradingRearmed>(&event); resumed && resumed->peak) {
    peak_ = recent_peak_;
    if (peak_ == equity_.high) recent_losses_.drawdown = fraction_lost(peak_, equity_.low);
  }
  const auto* halted = get_if<TradingHalted>(&event);
  if (!halted) return;
  if (!has_cause(*halted))
    violate("every halt has a cause", halted->rule, "at an equity of at least", std::to_string(equity_.low),
            "after a peak of at most", std::to_string(peak_), "and a day's start of at most", std::to_string(day_start_) + ':',
            halted->reason);
  log_.coverage.count(sentence("halt with a cause:", halted->rule));
}

void HaltChecks::forget_earlier_losses() {
  recent_peak_ = equity_.high;
  recent_losses_ = {};
  note_losses();
}

void HaltChecks::track_commands(const Message& event) {
  if (const auto* halt = get_if<HaltTrading>(&event)) halt_commands_[halt->key] = *halt;
  if (const auto* change = get_if<ChangeLimits>(&event)) limit_commands_.try_emplace(change->key, *change);
  if (const auto* changed = get_if<LimitsChanged>(&event); changed && limit_commands_.contains(changed->key))
    limits_ = limit_commands_.at(changed->key);
  if (std::holds_alternative<InvariantBroken>(event)) ++findings_;
  if (const auto* quarantined = get_if<InputQuarantined>(&event)) {
    ++quarantines_;
    risk_has_lost_input_ = risk_has_lost_input_ || quarantined->entity.kind == EntityKind::risk_authority;
  }
}

void HaltChecks::on_flow(const InvestorLedgerUpdated& flow) {
  const Bounds<Money> after = equity_at_(prices_.with_prices_before_jumps());
  const Bounds<long double> before{as_long_double(after.low - flow.amount), as_long_double(after.high - flow.amount)};
  const long double amount = as_long_double(flow.amount);
  peaks_before_flows_.try_emplace(flow.at, peak_);
  peak_ = highest_peak_after(peak_, before, amount);
  if (flow.reverses) peak_ = std::max(peak_, peaks_before_flows_[*flow.reverses]);  // a reversal brings the earlier peak back
  recent_peak_ = highest_peak_after(recent_peak_, before, amount);
  day_start_ += amount;
}

void HaltChecks::revalue() {
  const Bounds<Money> equity = equity_at_(prices_.current());
  equity_ = {as_long_double(equity.low), as_long_double(equity.high)};
  peak_ = std::max(peak_, equity_.high);
  recent_peak_ = std::max(recent_peak_, equity_.high);
  note_losses();
}

// Withdrawn money takes its share of the day's loss with it. That only widens the limit, so the bound ignores it.
void HaltChecks::note_losses() {
  recent_losses_ = {std::max(recent_losses_.drawdown, fraction_lost(peak_, equity_.low)),
                    std::max(recent_losses_.daily_fraction, fraction_lost(day_start_, equity_.low)),
                    std::max(recent_losses_.daily, day_start_ - equity_.low)};
}

bool HaltChecks::has_cause(const TradingHalted& halted) {
  if (halted.until.has_value() != (halted.rule == Code::DAILY_LOSS_PAUSE)) return false;
  if (halted.rule == Code::TRADING_HALTED) {
    const auto command = halt_commands_.extract(halted.key);
    return command && command.mapped().by == halted.by && command.mapped().scope == halted.scope;
  }
  if (halted.rule == Code::INPUT_QUARANTINED) return quarantines_-- > 0;
  if (halted.rule == Code::INVARIANT_BROKEN) return findings_-- > 0;

  // If the quarantined input was a fill or a payment, the risk authority measures another equity from then on.
  const auto exceeds = [&](long double loss, const auto& limit) {
    return limit && (loss > as_long_double(*limit) || risk_has_lost_input_);
  };
  if (halted.rule == Code::DRAWDOWN_EXCEEDED) return exceeds(recent_losses_.drawdown, limits_.limits.drawdown_max);
  return halted.rule == (limits_.equity_limits.daily_loss_halt_ends ? Code::DAILY_LOSS_PAUSE : Code::DAILY_LOSS_EXCEEDED) &&
         (exceeds(recent_losses_.daily, limits_.limits.daily_loss_max) ||
          exceeds(recent_losses_.daily_fraction, limits_.equity_limits.daily_loss_fraction_max));
}

}  // namespace tally::account_simulation

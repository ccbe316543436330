// The simulated operator of a backtest. Between two bars, after the signals, it submits the scheduled commands and resumes
// trading after a loss halt.
#include <algorithm>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "app/backtest/run.hpp"
#include "messages/codes.hpp"

namespace tally::backtest {

// Sets the next time at which the operator acts: the next bar's close, or earlier if a command is due before that bar opens.
void Run::plan_visit(Time after) {
  next_visit_.reset();
  if (!config_.resume_after_ns && next_command_ == config_.commands.size()) return;
  const auto bar = std::ranges::upper_bound(bars_, after, {}, &BarObserved::closed_at);
  if (bar == bars_.end()) return;
  next_visit_ = bar->closed_at;
  if (next_command_ < config_.commands.size() && config_.commands[next_command_].first <= bar->opened_at)
    next_visit_ = std::max(after, config_.commands[next_command_].first);
}

void Run::visit(Time now) {
  if (config_.resume_after_ns) resume(now);
  for (; next_command_ < config_.commands.size() && config_.commands[next_command_].first <= now; ++next_command_) {
    for (const BarSource& bars : config_.bars) renew_mark(bars.product, now);
    const Message& command = config_.commands[next_command_].second;
    if (std::holds_alternative<SetFeeTerms>(command)) market_.expect_fees();
    submit_or_throw(command, now, "the account denied a scheduled command");
  }
  plan_visit(now);
}

// Follows the advice of `tally status`: resume with a new equity peak, and then enter the positions that the halt blocked.
void Run::resume(Time now) {
  DeterministicHost& account = engine_.pair().account();
  const auto risk = [&]() -> const RiskState& { return account.state<RiskAuthority>(config_.profile.account.account.text()); };
  const RuleId drawdown(Code::DRAWDOWN_EXCEEDED), daily_loss(Code::DAILY_LOSS_EXCEEDED);
  const bool resets_peak = risk().halts.contains(drawdown);
  if ((!resets_peak && !risk().halts.contains(daily_loss)) || record_.happened().liquidations > 0) return;
  halted_since_ = halted_since_.value_or(now);
  if (now - *halted_since_ < *config_.resume_after_ns) return;
  const auto key = [&] { return IdempotencyKey("resume-" + std::to_string(++resume_keys_)); };
  const OperatorId by("backtest");
  RequestRearm request{key(), by, "resumed by the backtest"};
  request.reset_peak = resets_peak;
  engine_.pair().submit(request, now, "backtest");
  engine_.pair().submit(ConfirmRearm{key(), by, risk().rearm_count}, now, "backtest");
  if (risk().halts.contains(drawdown) || risk().halts.contains(daily_loss)) return;  // the day of the loss has not ended
  halted_since_.reset();
  std::vector<SubscriptionId> missed;
  for (const auto& subscriber : risk().subscribers)
    if (const auto& entry = account.state<Subscription>(subscriber.first.text()).missed)
      if (entry->rule == drawdown || entry->rule == daily_loss || entry->rule == Code::TRADING_HALTED ||
          entry->rule == Code::OPENINGS_STOPPED)
        missed.push_back(subscriber.first);
  for (const SubscriptionId subscription : missed) engine_.pair().submit(EnterLate{key(), by, subscription}, now, "backtest");
}

}  // namespace tally::backtest

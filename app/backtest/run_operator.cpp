// The simulated operator of a backtest. Between two bars, after the signals, it submits the scheduled commands and resumes
// trading after a loss halt. It also submits the commands of the plans (inputs/plan_schedule.hpp).
#include <algorithm>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/backtest/run.hpp"
#include "messages/codes.hpp"

namespace tally::backtest {
namespace {

// A rebalance would leave its investor out.
bool has_open_payout(Engine& engine, const Config& config) {
  return !engine.pair().account().state<Treasury>(config.profile.account.account.text()).payouts.empty();
}

}  // namespace

// Sets the next time at which the operator acts: the next bar's close, or earlier if a command is due before that bar opens.
void Run::plan_visit(Time after) {
  next_visit_.reset();
  if (!config_.resume_after_ns && next_command_ == config_.commands.size() && postponed_.empty()) return;
  const auto bar = std::ranges::upper_bound(chunk_->bars, after, {}, &BarObserved::closed_at);
  if (bar == chunk_->bars.end()) return;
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
  if (!postponed_.empty() && !has_open_payout(engine_, config_))
    for (const RebalanceInvestors& rebalance : std::exchange(postponed_, {}))
      try_submit(rebalance, now, "the account denied a rebalance");
  plan_visit(now);
}

void Run::set_up_plans() {
  for (Message& command : plan_schedule_.setup()) submit(std::move(command), "the plan");
  record_.begin_plans(*began_, [this](ProductId product) { return current_price(product); });
}

// A denial does not end the run. The summary lists it.
void Run::take_plan_command(Time now) {
  PlanCommand next = plan_schedule_.pop();
  const auto* withdrawal = get_if<WithdrawFunds>(&next.command);
  if (record_.happened().liquidations > 0 || record_.plan()->is_spent() ||
      (withdrawal && record_.plan()->is_spent(withdrawal->investor)))
    return;
  if (next.at_open) engine_.open_for_command(*chunk_);
  for (const BarSource& bars : config_.bars) renew_mark(bars.product, now);
  if (const auto* rebalance = get_if<RebalanceInvestors>(&next.command); rebalance && has_open_payout(engine_, config_)) {
    if (std::ranges::count(postponed_, rebalance->plan, &RebalanceInvestors::plan) == 0) postponed_.push_back(*rebalance);
    return plan_visit(now);
  }
  try_submit(std::move(next.command), now, "the account denied a command of the plan");
}

// The opening price while the product's bar is open, and otherwise its mark.
Price Run::current_price(ProductId product) const {
  const std::optional<MarkCaptured> shown = market_.mark(product);
  const BarObserved* last = last_bar(product);
  const auto restated = restated_.find(product);
  const bool is_newer =
      shown && (!last || shown->at > last->closed_at) && (restated == restated_.end() || shown->at > restated->second.first);
  return is_newer ? shown->price : mark(product);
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

// Turns a backtest's plans and their calendar into dated commands, as the bars arrive.
#include "app/backtest/inputs/plan_schedule.hpp"

#include <algorithm>
#include <set>

#include "actors/rules/epoch.hpp"
#include "actors/treasury/facts/fact_register.hpp"
#include "app/backtest/results/trading_day.hpp"
#include "files/time_text.hpp"
#include "market/calendar/civil_day.hpp"

namespace tally::backtest {

bool has_plans_at_open(const Config& config) {
  const FillModel fills = config.profile.venue.fills;
  return !config.plans.empty() && fills != FillModel::same_close && fills != FillModel::next_close && config.books.empty();
}

std::vector<Message> PlanSchedule::setup() {
  const OperatorId by("backtest");
  std::vector<Message> commands;
  for (const auto& [plan, investors, reinvests] : config_.plans) {
    commands.emplace_back(SetPlan{next_key(), by, plan});
    if (reinvests) commands.emplace_back(ReinvestIncome{next_key(), by, plan.name, Reinvestment::always});
    for (const InvestorId investor : investors) commands.emplace_back(FollowPlan{next_key(), by, investor, plan.name});
  }
  return commands;
}

void PlanSchedule::extend(const MarketChunk& chunk) {
  bool has_new_product = false;
  for (std::size_t i = 0; i < chunk.bars.size(); ++i) {
    const BarObserved& bar = chunk.bars[i];
    if (std::optional<Time>& first = first_bars_[chunk.series[i]]; !first) {
      first = bar.opened_at;
      has_new_product = true;
    }
    if (i + 1 == chunk.bars.size() || chunk.bars[i + 1].closed_at != bar.closed_at)
      add_step(bar, chunk.series[i], std::exchange(has_new_product, false));
  }
}

void PlanSchedule::add_step(const BarObserved& bar, std::size_t series, bool has_new_product) {
  const Time opens_at = std::max(bar.opened_at, std::exchange(last_close_, bar.closed_at));
  const CivilDay date =
      civil_day(config_.timeframe_ns > ns_per_day ? utc_day_number(bar.opened_at + ns_per_day / 2)
                                                  : trading_day_of(config_, config_.bars[series], bar.closed_at));
  const std::int32_t month = std::max(date.year * 12 + static_cast<std::int32_t>(date.month) - 1, month_.value_or(0));
  if (month == month_ && !has_new_product) return;
  const bool is_first = !month_;
  if (is_first) first_open_ = bar.opened_at;
  if (has_plans_at_open(config_)) {
    // Each kind of command gets time to finish, while the venue still holds the opening price (matching::with_open_held).
    return add_commands(opens_at, std::min((bar.closed_at - opens_at) / 72, 10 * ns_per_s), month);
  }
  if (is_first) {  // the strategies need their capital before their first signals
    auto priced = std::exchange(first_bars_, std::vector<std::optional<Time>>(first_bars_.size()));
    add_commands(opens_at, 0, month);
    first_bars_ = std::move(priced);
  }
  add_commands(bar.closed_at, 0, month);
}

void PlanSchedule::add_commands(Time at, std::int64_t pause_ns, std::int32_t month) {
  const std::int32_t previous = std::exchange(month_, month).value_or(month);
  const auto periods_begun = [&](std::int32_t months) { return months == 0 ? 0 : month / months - previous / months; };
  const auto amount_of = [&](const RecurringPayment& payment) {
    return Money::from_units(payment.amount.units() * periods_begun(payment.months));
  };
  const auto add = [&](std::int64_t turn, Message command) {
    const Time due = at + turn * pause_ns;
    due_.insert(std::ranges::upper_bound(due_, due, {}, &PlanCommand::at), PlanCommand{due, std::move(command), pause_ns > 0});
  };
  const OperatorId by("backtest");
  const Money payment = amount_of(config_.calendar.deposit) - amount_of(config_.calendar.withdrawal);
  for (std::size_t i = 0; i < config_.plans.size(); ++i) {
    InvestmentPlan plan = config_.plans[i].plan;
    std::erase_if(plan.parts, [&](const PlanPart& part) { return part.is_held() && !first_bar_of(part); });
    if (plan.parts.empty()) continue;
    const bool has_grown = std::exchange(part_counts_[i], plan.parts.size()) != plan.parts.size();
    if (has_grown) add(1, SetPlan{next_key(), by, plan, PlanAction::change});
    for (const InvestorId investor : config_.plans[i].investors) {
      if (payment > Money{}) add(1, DepositFunds{next_key(), investor, payment});
      if (payment < Money{}) add(1, WithdrawFunds{next_key(), investor, -payment, true});
    }
    if (has_grown || periods_begun(config_.calendar.rebalance_months) > 0)
      add(3, RebalanceInvestors{next_key(), by, {}, plan.name});
  }
}

std::optional<Time> PlanSchedule::first_bar_of(const PlanPart& part) const {
  return first_bars_[static_cast<std::size_t>(config_.bars_of(part.products.front()) - config_.bars.data())];
}

PlanCommand PlanSchedule::pop() {
  PlanCommand next = std::move(due_.front());
  due_.pop_front();
  return next;
}

std::vector<std::string> PlanSchedule::warnings() const {
  constexpr std::int64_t holidays_ns = 5 * ns_per_day;
  std::set<std::string> all;
  for (const FollowedPlan& followed : config_.plans)
    for (const PlanPart& part : followed.plan.parts) {
      if (!part.is_held()) continue;
      const std::string name(part.products.front().text());
      if (const std::optional<Time> first = first_bar_of(part); !first)
        all.insert(name + " has no prices in this period, so its weight stayed cash. Check its file, --from and --until.");
      else if (*first - first_open_ > holidays_ns)
        all.insert(
            name +
            " has no prices at the start, so its weight was cash until its first bar. To test the whole plan, pass --from " +
            iso_date(*first) + '.');
      for (const ScheduledFact& scheduled : config_.facts)
        if (const AccountFact& fact = scheduled.fact;
            fact.product == part.products.front() && ends_product(fact) && scheduled.due < last_close_)
          all.insert(name + " was delisted on " + iso_date(fact.effective_at) +
                     ", so its weight stays cash from then on. To invest it, test the later period with a plan without it.");
    }
  return {all.begin(), all.end()};
}

}  // namespace tally::backtest

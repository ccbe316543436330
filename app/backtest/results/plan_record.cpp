// Records the payments, weights and turnover of a backtest's plans.
#include "app/backtest/results/plan_record.hpp"

#include "actors/rules/entry_obstacles.hpp"
#include "app/backtest/results/figures.hpp"
#include "files/time_text.hpp"
#include "messages/money_text.hpp"

namespace tally::backtest {

void PlanRecord::take(const Message& event, Time at) {
  if (const auto* settled = get_if<WithdrawalSettled>(&event))
    if (settled->paid < settled->asked && settled->key.text().starts_with("scheduled-"))
      shortfalls_.emplace(settled->investor, *settled);
  if (const auto* denied = get_if<RiskRejected>(&event); denied && !temporary_obstacle(denied->rule))
    denials_.try_emplace(denied->rule, at, at).first->second.second = at;
}

// Once next to nothing is left, its changes are no return.
void PlanRecord::add_payment(const CashFlow& payment) {
  CashFlow& flow = payments_.emplace_back(payment);
  if ((flow.equity + flow.amount).units() < flow.equity.units() / 1'000) flow.role = FlowRole::final_payout;
  chain_.add(flow, config_.profile.account.minimum_unit);
  net_payments_ += flow.amount;
}

void PlanRecord::sample(Time at, Money equity, const std::function<std::vector<Money>()>& values) {
  const double total = number_of(equity);
  equity_sum_ += total;
  equity_.add(at.ns, total);
  deposits_.add(at.ns, number_of(opening_.equity + net_payments_));
  if (samples_++ % stride_ != 0 || total <= 0) return;
  if (weights_.size() == weight_samples_max) {
    for (std::size_t i = 1; i < weight_samples_max / 2; ++i) weights_[i] = std::move(weights_[2 * i]);
    weights_.resize(weight_samples_max / 2);
    stride_ *= 2;
  }
  std::vector<double>& weights = weights_.emplace_back(WeightSample{at, {}}).weights;
  for (const Money value : values()) {
    weights.push_back(number_of(value) / total);
    equity -= value;
  }
  weights.push_back(number_of(equity) / total);
}

Money PlanRecord::without_payments(Money equity) const {
  if (payments_.empty()) return equity;
  const double growth = chain_.growth(equity, config_.profile.account.minimum_unit).value_or(0);
  return Money::from_units(static_cast<Int128>(std::min(growth * static_cast<double>(opening_.equity.units()), 1e37)));
}

void PlanRecord::add_figures(Time now, Money equity, std::vector<Figure>& figures) const {
  const PeriodReturns returns =
      period_returns(opening_, payments_, {now, equity, {}}, config_.profile.account.minimum_unit, config_.statistics.zone);
  const auto rate = [](const std::optional<Ratio>& ratio) {
    return ratio ? static_cast<double>(ratio->units()) / 1e9 : Conduct::none;
  };
  const double years = static_cast<double>(now - opening_.at) / (365.0 * ns_per_day);
  const double mean_equity = equity_sum_ / static_cast<double>(samples_);
  figures.insert(figures.end(), {{"deposits", number_of(returns.deposits)},
                                 {"withdrawals", number_of(returns.withdrawals)},
                                 {"net_deposits", number_of(opening_.equity + net_payments_)},
                                 {"net_profit", number_of(returns.profit)},
                                 {"money_weighted_return", rate(returns.money_weighted)},
                                 {"annual_money_weighted_return", rate(returns.money_weighted_annualized)},
                                 {"annual_turnover", number_of(std::min(bought_, sold_)) / mean_equity / years}});
}

std::vector<std::string> PlanRecord::notices() const {
  const Money unit = config_.profile.account.minimum_unit;
  std::vector<std::string> all;
  all.reserve(shortfalls_.size() + denials_.size());
  for (const auto& [investor, settled] : shortfalls_)
    all.push_back("the money " + (config_.investors.size() > 1 ? "of " + std::string(investor.text()) + ' ' : "") +
                  "ran out on " + iso_date(settled.at + -1) + ", when a withdrawal paid " + money_text(settled.paid, unit) +
                  " of " + money_text(settled.asked, unit) + '.');
  if (is_spent()) all.back() += " The backtest ends there.";
  for (const auto& [rule, times] : denials_)
    all.push_back("a risk limit (" + std::string(rule.text()) + ") stopped purchases first on " + iso_date(times.first + -1) +
                  " and last on " + iso_date(times.second + -1) + ". Their money stayed in cash.");
  return all;
}

}  // namespace tally::backtest

// Time-weighted and money-weighted (IRR) returns.
#include "node/views/statements/returns.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <vector>

namespace tally {
namespace {

constexpr double days_per_return_year = 365;
constexpr double log_growth_max = 32;
constexpr double leaver_remainder_max = 0.05;  // as a fraction of the withdrawal. Allows for late income and unpaid dividends

double money_as_double(Money amount) { return static_cast<double>(amount.units()); }

std::optional<Ratio> rate_as_ratio(double rate) {
  if (!(std::abs(rate) < 1e9)) return std::nullopt;
  return Ratio::from_units(std::llround(rate * 1e9));
}

std::optional<Ratio> time_weighted_return(const CashFlow& opening, std::span<const CashFlow> flows, Money closing, Money unit) {
  GrowthChain chain(opening.equity, opening.role == FlowRole::final_payout);
  for (const CashFlow& flow : flows) chain.add(flow, unit);
  const auto growth = chain.growth(closing, unit);
  return growth ? return_of_growth(*growth) : std::nullopt;
}

struct InvestedAmount {
  double amount = 0;
  double time_fraction = 0;  // the fraction of the period for which the amount is invested
};

// Solves for the internal rate of return: the log growth over the period at which the compounded amounts sum to zero. Returns the
// root nearest to zero.
std::optional<double> solve_log_growth(const std::vector<InvestedAmount>& amounts) {
  const auto value_at = [&](double log_growth) {
    double sum = 0;
    for (const InvestedAmount& one : amounts) sum += one.amount * std::exp(log_growth * one.time_fraction);
    return sum;
  };
  const double value_at_zero = value_at(0);
  if (value_at_zero == 0) return 0;
  const auto changes_sign = [&](double log_growth) {
    return value_at_zero > 0 ? value_at(log_growth) < 0 : value_at(log_growth) > 0;
  };
  for (int doublings = 12; doublings >= 0; --doublings) {
    const double bracket = std::ldexp(log_growth_max, -doublings);
    for (double outer : {bracket, -bracket}) {
      if (!changes_sign(outer)) continue;
      double inner = 0;
      for (int step = 0; step < 60; ++step) {
        const double middle = (inner + outer) / 2;
        (changes_sign(middle) ? outer : inner) = middle;
      }
      return outer;
    }
  }
  return std::nullopt;
}

// Returns when the investor left, which is at the final payout or at the withdrawal that left only a small, idle remainder.
// Without this end date, the return of the invested days would be compounded over all later days.
std::optional<Time> time_of_leaving(std::span<const CashFlow> flows, Money closing, std::optional<Time> flat_since,
                                    const Zone& zone) {
  std::optional<Time> left_at;
  bool closed = true;
  Money remainder = abs(closing);  // the largest equity since this flow
  for (const CashFlow& flow : std::views::reverse(flows)) {
    if (flow.invested() == Money{}) continue;
    closed = closed && flow.role == FlowRole::final_payout;
    remainder = std::max(remainder, abs(flow.equity + flow.amount));
    const bool idle = flat_since && zone.day_number(flat_since->ns) <= zone.day_number(flow.at.ns);
    if (closed || (idle && money_as_double(remainder) <= leaver_remainder_max * money_as_double(-flow.amount))) left_at = flow.at;
    remainder = std::max(remainder, abs(flow.equity));
  }
  return left_at;
}

// Flows after `left_at`, when the investor left, count on that day.
void add_money_weighted(PeriodReturns& returns, std::span<const CashFlow> flows, std::optional<Time> left_at, const Zone& zone) {
  const Time end = left_at.value_or(returns.to);
  const std::int64_t last_day = zone.day_number(end.ns);
  const auto days = static_cast<double>(last_day - zone.day_number(returns.from.ns));
  std::vector<InvestedAmount> amounts{{money_as_double(returns.opening), 1}, {-money_as_double(returns.closing), 0}};
  for (const CashFlow& flow : flows) {
    const auto remaining = static_cast<double>(last_day - zone.day_number(std::min(flow.at, left_at.value_or(flow.at)).ns));
    const double same_day_fraction = flow.amount > Money{} ? 1 : 0;
    amounts.push_back({money_as_double(flow.invested()), days > 0 ? remaining / days : same_day_fraction});
  }
  const auto log_growth = solve_log_growth(amounts);
  if (!log_growth) return;
  returns.money_weighted = rate_as_ratio(std::expm1(*log_growth));
  if (days >= days_per_return_year)
    returns.money_weighted_annualized = rate_as_ratio(std::expm1(*log_growth * days_per_return_year / days));
}

}  // namespace

void GrowthChain::add(const CashFlow& flow, Money minimum_unit) {
  if (flow.is_excluded_from_returns()) return;
  negative_ = negative_ || start_ <= -minimum_unit || flow.equity <= -minimum_unit;
  if (start_ >= minimum_unit && !closed_) {
    growth_ *= money_as_double(flow.equity) / money_as_double(start_);
    invested_ = true;
  }
  start_ = flow.equity + flow.amount;
  if (flow.amount != Money{}) closed_ = flow.role == FlowRole::final_payout;
}

std::optional<double> GrowthChain::growth(Money closing, Money minimum_unit) const {
  GrowthChain closed = *this;
  closed.add({{}, closing, {}}, minimum_unit);
  return closed.invested_ && !closed.negative_ ? std::optional(closed.growth_) : std::nullopt;
}

std::optional<Ratio> return_of_growth(double growth) { return rate_as_ratio(growth - 1); }

PeriodReturns period_returns(const CashFlow& opening, std::span<const CashFlow> flows, const CashFlow& closing,
                             Money minimum_unit, const Zone& zone, std::optional<Time> flat_since) {
  PeriodReturns returns;
  const bool opens_empty = abs(opening.equity) < minimum_unit;
  const auto first = std::ranges::find_if_not(flows, &CashFlow::is_excluded_from_returns);
  returns.from = opens_empty && first != flows.end() ? first->at : opening.at;
  returns.to = closing.at;
  returns.opening = opening.equity;
  returns.closing = closing.equity;
  for (const CashFlow& flow : flows) {
    if (flow.role == FlowRole::returns_only) continue;
    if ((flow.amount > Money{}) != (flow.role == FlowRole::reversal))
      returns.deposits += flow.amount;
    else
      returns.withdrawals -= flow.amount;
  }
  returns.profit = returns.closing - returns.opening - returns.deposits + returns.withdrawals;
  returns.time_weighted = time_weighted_return(opening, flows, closing.equity, minimum_unit);
  const auto is_deposit = [](const CashFlow& flow) { return flow.invested() > Money{}; };
  if ((opening.equity >= minimum_unit && opening.role != FlowRole::final_payout) || std::ranges::any_of(flows, is_deposit))
    add_money_weighted(returns, flows, time_of_leaving(flows, closing.equity, flat_since, zone), zone);
  return returns;
}

}  // namespace tally

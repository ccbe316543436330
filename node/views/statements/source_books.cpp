// The track record of each signal source: the time-weighted growth of the capital in all subscriptions that follow it.
//
// It is after commissions and before the fees of the manager and the provider, so it does not depend on who follows the source.
#include <algorithm>

#include "actors/treasury/fees/fee_register.hpp"
#include "node/views/statements/equity_history.hpp"
#include "strategy/statistics/drawdown.hpp"

namespace tally {
namespace {

// Resamples the returns at even time intervals, because recent samples are denser. Requires at least one point, each with a
// return.
std::vector<Ratio> evenly_spaced_returns(std::span<const EquityChartPoint> points) {
  const auto steps = static_cast<std::int64_t>(std::min(points.size(), SourceReturn::curve_points_max)) - 1;
  std::vector<Ratio> curve;
  for (std::int64_t step = 0; step < steps; ++step) {
    const Time at = points.front().at + (points.back().at - points.front().at) / steps * step;
    curve.push_back(*std::prev(std::ranges::upper_bound(points, at, {}, &EquityChartPoint::at))->time_weighted);
  }
  curve.push_back(*points.back().time_weighted);
  return curve;
}

}  // namespace

std::optional<Ratio> drawdown_of_returns(const std::vector<EquityChartPoint>& points) {
  if (points.empty()) return std::nullopt;
  const auto index = [](Ratio gain) { return Money::from_units((Ratio::whole(1) + gain).units()); };
  statistics::DrawdownMeter meter(index({}));
  for (const EquityChartPoint& point : points)
    if (point.time_weighted || point.equity < Money{})
      meter.observe(index(point.time_weighted.value_or(Ratio::whole(-1))), point.at.ns);
  return return_of_growth(1 + meter.deepest().depth);
}

std::vector<SourceReturn> EquityHistory::source_returns(std::optional<Time> to) const {
  std::vector<SourceReturn> rows;
  for (const auto& [source, index] : source_index_) {
    const EquityQuery query{.to = to, .source = source};
    const PerformanceReport report = performance(query);
    if (!report.at) continue;
    std::vector<EquityChartPoint> chart_points = points(query);
    rows.push_back({source, report.total.time_weighted, drawdown_of_returns(chart_points)});
    std::erase_if(chart_points, [](const EquityChartPoint& point) { return !point.time_weighted; });
    if (!chart_points.empty()) rows.back().curve = evenly_spaced_returns(chart_points);
  }
  return rows;
}

// Applies a subscription's ledger change to the book of the source that it follows.
void EquityHistory::apply_source_change(const LedgerChange& change, Multiplier multiplier, std::span<const LateGain> gains) {
  const auto value = [&] {
    Portfolio moved;
    moved.apply(change, {}, multiplier);
    return moved.value(prices_).equity();
  };
  // Delivered shares leave the source at their value, so that an exercise or a spin-off is no loss.
  if (change.delivery && followers_.contains(change.converted->subscription))
    source_flows_[followers_.at(change.converted->subscription).book] -= value();
  const auto found = followers_.find(change.subscription);
  if (found == followers_.end()) return;
  Follower& follower = found->second;
  if (change.moves_position()) {
    if (follower.position == Quantity{}) follower.entered_at = now_;
    follower.position += change.quantity;
    if (follower.position == Quantity{}) follower.exited_at = now_;
  }
  // Income earned while flat counts as a cash flow. As a return, it could be measured against a tiny remainder of the capital
  // that earned it.
  const Time earned_at = gains.empty() ? now_ : gains.front().earned.from;
  const bool was_flat = earned_at >= follower.exited_at &&
                        (follower.position == Quantity{} || (!gains.empty() && gains.back().earned.to < follower.entered_at));
  const bool is_income = change.row || change.cause == ChangeCause::cash_drift;
  // The rounding residual belongs to the investor, not the source. It would otherwise remain after all capital has been released.
  const Money residual = change.currency.empty() && !change.row ? change.residual : Money{};
  PeriodBook& book = all_[follower.book].period;
  if (change.delivery || (is_income && was_flat) || (change.row && is_fee(change.kind))) {
    source_flows_[follower.book] += value();
  } else if (!change.converted || change.converted->receiver.empty()) {
    for (const LateGain& gain : gains) book.restate(gain.earned, [&](Time at) { return gain.value(at) - residual; });
  }
  book.portfolio.apply(change, {}, multiplier);
  book.portfolio.balances[""].cash -= residual;
}

// Tracks new subscriptions and capital movements, and records the event's cash flows in the sources' books.
void EquityHistory::update_source_books(const Message& event) {
  if (const auto* updated = get_if<SubscriptionUpdated>(&event); updated && !followers_.contains(updated->subscription)) {
    const auto [index, added] = source_index_.try_emplace(updated->source, all_.size());
    if (added) open_book();
    followers_[updated->subscription] = {updated->investor, index->second};
  } else if (const auto* allotted = get_if<CapitalAllotted>(&event)) {
    move_capital(allotted->investor, allotted->subscription, allotted->amount);
  } else if (const auto* released = get_if<CapitalReleased>(&event)) {
    move_capital(released->investor, released->subscription, -released->amount);
  }
  if (!source_flows_.empty() && now_ != sampled_through_)
    late_.record_valuation_prices(now_);  // a sample has already recorded them
  for (const auto& [index, amount] : source_flows_) {
    Book& book = all_[index];
    std::vector<CashFlow>& flows = book.period.flows;
    const Money before = book.period.portfolio.value(prices_).equity() - amount;
    if (!flows.empty() && flows.back().entry == books_.offset && flows.back().equity + flows.back().amount == before) {
      flows.back().amount += amount;  // merges one entry's flows, such as several fees
    } else {
      compact_old_flows(book);
      flows.push_back({now_, before, amount, {}, FlowRole::ordinary, books_.offset});
    }
    add_to_net_deposits(book, amount);
  }
  source_flows_.clear();
}

// Ignores capital allotted under another investor's subscription name, because it is returned at once.
void EquityHistory::move_capital(InvestorId investor, SubscriptionId subscription, Money amount) {
  const auto follower = followers_.find(subscription);
  if (follower == followers_.end() || follower->second.investor != investor) return;
  all_[follower->second.book].period.portfolio.balances[""].cash += amount;
  source_flows_[follower->second.book] += amount;
}

}  // namespace tally

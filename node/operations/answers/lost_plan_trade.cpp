// Checks a lost order against the trade that its supposed owners would have made, and divides it if the two are close.
#include "node/operations/answers/lost_plan_trade.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/treasury/treasury.hpp"
#include "node/operations/answers/lost_rebalance.hpp"
#include "node/operations/answers/lost_signal.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace restoring {
namespace {

std::string mismatch_text(const LostOrder& order, std::string_view owners, std::int64_t expected) {
  return fmt::format(
      "the fill's order traded {} {}, but {} would have traded about {}. First record the missing investors, payments and "
      "subscriptions, and a provider's last signal. If none is missing, the order had other owners: choose another option "
      "from `tally drift list`, or name them with --share.",
      order.quantity_of(order.size).text(), order.fill.product.text(), owners, order.quantity_of(expected).text());
}

// A signal closes the old positions, and sizes each new one by its subscription's own capital and terms.
PlanShares divide_entry(const LostOrder& order, const SourceFollowers& followers, SignalSourceId source) {
  const std::int64_t entered = order.size - sum_over(followers, &SourceFollower::exits);
  const Ratio stop_ratio = closest_stop_ratio(order, followers, source);
  const auto [tightest, widest] = possible_stop_ratios(order, source);
  std::vector<PlannedHolder> owners;
  bool is_estimate = order.lots_of_decision() != order.size;
  for (const SourceFollower& follower : followers) {
    owners.push_back({follower.investor, follower.subscription, entry_value(order, follower.terms, follower.capital, stop_ratio),
                      follower.kept});
    is_estimate = is_estimate || follower.is_capital_estimated || follower.kept > 0 ||
                  (tightest != widest && follower.terms != followers.front().terms);
  }
  LotCounts lots(owners.size());
  if (entered > 0) {
    const std::int64_t expected = lots_of_signal(order, followers, stop_ratio);
    const std::int64_t gap = explained_gap(owners.size(), entered, sum_over(followers, &SourceFollower::kept));
    lots = level_lots(owners, entered, true);
    if (lots.empty() || order.size > expected + gap || order.lots_of_decision() < expected - gap)
      return {{}, false, mismatch_text(order, fmt::format("the followers of {}", source.text()), expected)};
  }
  for (std::size_t i = 0; i < lots.size(); ++i) lots[i] += followers[i].exits;
  return {order.shares_of_fill(owners, std::move(lots)), is_estimate && entered > 0};
}

// Lots that the rule does not explain leave the sizes in proportion to the equities.
PlanShares divide_rebalance(const LostOrder& order, const PlanHolders& planned, bool adds) {
  const auto [best, is_of_deposits, is_estimate] = closest_rule_order(order, planned, adds);
  const std::int64_t expected = sum_of_lots(best), missing = order.size - expected;
  const std::int64_t gap = explained_gap(planned.holders.size(), expected, is_of_deposits ? 0 : order.lots_in(planned.net));
  if (missing > gap || order.lots_of_decision() < expected - gap) return {{}, false, mismatch_text(order, "the plan", expected)};
  if (missing == 0) return {order.shares_of_fill(planned.holders, best), is_estimate};
  if (missing < 0 || is_of_deposits) return {order.shares_of_fill(planned.holders, lots_in_proportion(best, order.size)), true};
  std::vector<PlannedHolder> after = planned.holders;
  for (std::size_t i = 0; i < after.size(); ++i) after[i].lots += adds ? best[i] : -best[i];
  LotCounts lots = level_lots(after, missing, adds);
  for (std::size_t i = 0; i < lots.size(); ++i) lots[i] += best[i];
  return {order.shares_of_fill(planned.holders, std::move(lots)), true};
}

PlanShares divide_by_plan(const LostOrder& order, const InvestmentPlan& plan, const PlanPart& part) {
  const PlanHolders planned = holders_of(order, plan, part);
  if (planned.holders.empty()) return {};
  const bool adds = sign(planned.net) != -sign(order.fill.quantity);
  if (planned.net != Quantity{} && (adds || order.size < order.lots_in(planned.net)))
    return divide_rebalance(order, planned, adds);
  SourceFollowers followers = followers_of(order, part.source);
  std::erase_if(followers, [&](const SourceFollower& follower) {
    return follower.plan != plan.name && (follower.kept > 0 || order.size == order.lots_in(planned.net));
  });
  return order.size < sum_over(followers, &SourceFollower::exits) ? divide_rebalance(order, planned, adds)
                                                                  : divide_entry(order, followers, part.source);
}

// Only a further order of the same entry adds to positions.
PlanShares divide_by_signal(const LostOrder& order, SignalSourceId source) {
  const SourceFollowers followers = followers_of(order, source);
  const bool continues =
      std::ranges::any_of(order.fills, [&](const LostFill& other) { return order.is_sibling(other) && !other.open; });
  if (followers.empty() || order.size < sum_over(followers, &SourceFollower::exits)) return {};
  return sum_over(followers, &SourceFollower::kept) > 0 && !continues ? PlanShares{} : divide_entry(order, followers, source);
}

std::string refusal_for_follower(const LostOrder& order, const SourceFollower& own, const SourceFollowers& followers,
                                 SignalSourceId source) {
  if (order.size <= own.exits) return "";
  const Ratio stop_ratio = closest_stop_ratio(order, followers, source);
  const std::int64_t alone = lots_of_signal(order, {own}, stop_ratio), together = lots_of_signal(order, followers, stop_ratio);
  if (sum_over(followers, &SourceFollower::kept) == 0 && together > alone &&
      (own.exits > 0 || std::abs(order.size - together) <= std::abs(order.size - alone)))
    return fmt::format(
        "the fill's order traded {} {}, which fits a signal for several followers of {}. Use --source {}, or "
        "name the owners with --share.",
        order.quantity_of(order.size).text(), order.fill.product.text(), source.text(), source.text());
  SourceFollower richest = own;
  richest.capital = own.capital_max;
  richest.terms.active = own.terms.active || order.past.changed_later.contains(own.subscription);
  const std::int64_t most = lots_of_signal(order, {richest}, possible_stop_ratios(order, source).first);
  return order.size > most + explained_gap(1, most, own.kept) ? mismatch_text(order, own.investor.text(), most) : "";
}

std::string refusal_for_investor(const LostOrder& order, InvestorId investor) {
  std::string refusal;
  for (const auto& [name, holding] : order.past.investors.at(investor).holdings) {
    if (holding.product != order.fill.product) continue;
    const SourceFollowers followers = followers_of(order, holding.source);
    const auto own = std::ranges::find(followers, name, &SourceFollower::subscription);
    if (own == followers.end()) continue;
    refusal = refusal_for_follower(order, *own, followers, holding.source);
    if (refusal.empty()) break;
  }
  return refusal;
}

}  // namespace
}  // namespace restoring

PlanShares plan_shares(const LostFill& fill, PlanId plan, AdmissionContext& context) {
  const auto& offered = context.reading().state<Treasury>(context.account).plans.offered;
  if (!offered.contains(plan)) return {};
  const std::vector<PlanPart>& parts = offered.at(plan).parts;
  const auto trades_product = [&](const PlanPart& part) { return std::ranges::count(part.products, fill.product) > 0; };
  if (std::ranges::count_if(parts, trades_product) != 1) return {};  // with two parts in the product, the fill may be of either
  return restoring::divide_by_plan({fill, context}, offered.at(plan), *std::ranges::find_if(parts, trades_product));
}

PlanShares signal_shares(const LostFill& fill, SignalSourceId source, AdmissionContext& context) {
  if (!context.reading().state<Treasury>(context.account).markets.contains(fill.product)) return {};
  return restoring::divide_by_signal({fill, context}, source);
}

std::string sole_owner_refusal(const LostFill& fill, InvestorId investor, AdmissionContext& context) {
  const TreasuryState& books = context.reading().state<Treasury>(context.account);
  if (!books.account_index.contains(investor) || !books.markets.contains(fill.product)) return "";  // the account denies it
  return restoring::refusal_for_investor({fill, context}, investor);
}

}  // namespace tally

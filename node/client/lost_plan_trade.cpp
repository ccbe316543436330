// Divides a lost order in proportion to the trades that its owners would have made. The order is a fact, so a different size is
// reported, and not refused.
#include "node/client/lost_plan_trade.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/reconciliation/restore.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/rules/payments/transfer_match.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/money_text.hpp"
#include "node/client/lost_plan_order.hpp"
#include "node/client/lost_signal.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace restoring {
namespace {

std::string distance_text(const LostOrder& order, std::string_view owners, std::int64_t expected) {
  return fmt::format("the fill's order traded {} {}, but {} would have traded about {}", order.quantity_of(order.size).text(),
                     order.fill.product.text(), owners, order.quantity_of(expected).text());
}

std::string mismatch_text(const LostOrder& order, std::string_view owners, std::int64_t expected) {
  return distance_text(order, owners, expected) +
         ". First record the missing investors, payments and subscriptions, and a provider's last signal. If none is missing, "
         "the order had other owners: choose another option from `tally drift list`, or name them with --share.";
}

// The broker's cash that no recorded payment explains. A withdrawal that is under way can only be recorded after its sales. Less
// than a hundredth of the order, such as interest, cannot have given it another owner.
Money missing_payments(const LostOrder& order) {
  const ReconciliationState& state = order.context.reading().state<Reconciliation>(order.context.account);
  const std::optional<Money> excess = reconciling::unrecorded_cash(state);
  if (!excess) return {};
  const Money small =
      std::max(small_balance_limit(state.minimum_unit), Money::from_units(order.lot_terms.value.units() * order.size / 100));
  Money missing = match_transfers(state.pending.list(), *excess, small).residual;
  for (const auto& [investor, payout] : order.past.books.payouts) missing += std::clamp(-missing, Money{}, payout.request.amount);
  return abs(missing) < small ? Money{} : missing;
}

// `lots` divides the order, and is empty if it has no owners. A division that is not exact must wait for all payments.
PlanShares checked_shares(const LostOrder& order, const std::vector<PlannedHolder>& holders, LotCounts lots,
                          std::string_view owners, std::int64_t expected, bool is_estimate) {
  if (lots.empty()) return {.refusal = mismatch_text(order, owners, expected)};
  const bool differs = order.distance_from(expected) != 0;
  if (const Money missing = differs || is_estimate ? missing_payments(order) : Money{}; missing != Money{})
    return {.refusal = fmt::format("a payment is missing, because the broker has {} {} {} than the books. Also, {}",
                                   money_text(abs(missing), order.past.books.minimum_unit), order.past.books.currency,
                                   missing > Money{} ? "more" : "less", mismatch_text(order, owners, expected))};
  return {order.shares_of_fill(holders, std::move(lots)), is_estimate, "", differs ? distance_text(order, owners, expected) : ""};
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
  LotCounts lots = entered > 0 ? level_lots(owners, entered, true) : LotCounts(owners.size());
  for (std::size_t i = 0; i < lots.size(); ++i) lots[i] += followers[i].exits;
  return checked_shares(order, owners, std::move(lots), fmt::format("the followers of {}", source.text()),
                        entered > 0 ? lots_of_signal(order, followers, stop_ratio) : order.size, is_estimate && entered > 0);
}

// Nobody sells more than they held. Empty if the owners held too little, or if there are none.
LotCounts divided_lots(const LostOrder& order, const PlanHolders& planned, LotCounts weights, bool adds) {
  LotCounts lots(weights.size());
  for (std::int64_t left = order.size; left > 0; left = order.size - sum_of_lots(lots)) {
    if (sum_of_lots(weights) == 0) return {};
    const LotCounts more = lots_in_proportion(weights, left);
    for (std::size_t i = 0; i < lots.size(); ++i) {
      lots[i] += more[i];
      if (adds || lots[i] < planned.holders[i].lots) continue;
      lots[i] = planned.holders[i].lots;
      weights[i] = 0;
    }
  }
  return lots;
}

// An estimated stop ratio misjudges all positions alike, so the further lots keep those in proportion to the equities.
LotCounts with_further_lots(const LostOrder& order, std::vector<PlannedHolder> holders, const LotCounts& ruled, bool adds) {
  for (std::size_t i = 0; i < holders.size(); ++i) holders[i].lots += adds ? ruled[i] : -ruled[i];
  LotCounts lots = level_lots(holders, order.size - sum_of_lots(ruled), adds);
  for (std::size_t i = 0; i < lots.size(); ++i) lots[i] += ruled[i];
  return lots;
}

PlanShares divide_by_rule(const LostOrder& order, const PlanHolders& planned, bool adds) {
  const RuleOrder rule = rule_order(order, planned, adds);
  const std::int64_t expected = sum_of_lots(rule.lots);
  LotCounts lots = rule.is_rebalance && rule.is_estimate && expected > 0 && expected < order.size
                       ? with_further_lots(order, planned.holders, rule.lots, adds)
                       : divided_lots(order, planned, rule.weights, adds);
  return checked_shares(order, planned.holders, std::move(lots), "the plan", expected,
                        rule.is_estimate || order.distance_from(expected) != 0);
}

PlanShares divide_by_plan(const LostOrder& order, const InvestmentPlan& plan, const PlanPart& part) {
  const PlanHolders planned = holders_of(order, plan, part);
  if (planned.holders.empty()) return {};
  const bool adds = sign(planned.net) != -sign(order.fill.quantity);
  if (planned.net != Quantity{} && (adds || order.size < order.lots_in(planned.net))) return divide_by_rule(order, planned, adds);
  SourceFollowers followers = followers_of(order, part.source);
  std::erase_if(followers, [&](const SourceFollower& follower) {
    return follower.plan != plan.name && (follower.kept > 0 || order.size == order.lots_in(planned.net));
  });
  return order.size < sum_over(followers, &SourceFollower::exits) ? divide_by_rule(order, planned, adds)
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
  // The order was sized at another price than its fill's, and the other products are valued at their close.
  const std::int64_t allowance = 1 + (most * 10 + own.kept * 2) / 100;
  return order.size > most + allowance ? mismatch_text(order, own.investor.text(), most) : "";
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

#include "node/client/lost_owners.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/reconciliation/restore.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/rules/payments/transfer_match.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/money_text.hpp"
#include "messages/stop_order_id.hpp"
#include "node/account/admission/lost_fill_shares.hpp"
#include "node/client/lost_plan_order.hpp"
#include "node/client/lost_signal.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace restoring {
namespace {

// Keeps the proposal whose trades come closest to the order. Of equally close ones, it keeps the first.
class OwnerSearch {
 public:
  OwnerSearch(const LostOrder& order, const OwnerChoice& choice) : order_(order) {
    for (const auto& [investor, state] : order.past.investors)
      for (const auto& [name, holding] : state.holdings) {
        const InvestmentPlan* plan = holding.plan ? plan_of(order.past.books, investor) : nullptr;
        if (holding.product != order.fill.product || choice.investor.value_or(investor) != investor ||
            choice.source.value_or(holding.source) != holding.source || (choice.plan && (!plan || plan->name != *choice.plan)))
          continue;
        chosen_.insert(name);
        sources_.insert(holding.source);
      }
    std::vector<SourceFollowers> groups;
    for (const SignalSourceId source : sources_) {
      SourceFollowers followers = followers_of(order, source);
      if (!choice.investor) {
        groups.push_back(followers);
        offer(OwnerBasis::exit, pro_rata_shares(order.fill, source, order.context), exit_distance(followers));
      }
      if (std::erase_if(followers, [&](const SourceFollower& one) { return !chosen_.contains(one.subscription); }) > 0 ||
          choice.investor)
        offer_exit(groups.emplace_back(std::move(followers)), 0);
    }
    if (is_stop_id(order.fill.order.text()) && !best_.shares.empty()) return;
    if (sources_.size() > 1) {  // the signals of one bar share an order
      SourceFollowers all;
      for (const SignalSourceId source : sources_) all.append_range(followers_of(order, source));
      std::erase_if(all, [&](const SourceFollower& one) { return !chosen_.contains(one.subscription); });
      offer_exit(groups.emplace_back(std::move(all)), 0);
    }
    for (const bool adds : {true, false}) {
      const ResizeEstimate resize = estimate_resize(order, chosen_, adds);
      offer(resize.by_payments ? OwnerBasis::payments : OwnerBasis::equity, resize);
    }
    for (const SourceFollowers& followers : groups) {
      // Without its stop ratio, an entry fits nearly any size. So it must not displace a good estimate.
      const EntryEstimate entry = estimate_entry(order, followers);
      const std::int64_t score_before = score_;
      offer(OwnerBasis::entry, entry, entry.is_size_known ? 0 : 1 + order.size / 10);
      if (score_ < score_before && std::ranges::any_of(followers, &SourceFollower::has_undated_change)) best_.is_estimate = true;
      for (const SourceFollower& one : followers)  // flattened, or stopped by its loss limit
        if (one.exits == order.size) offer_exit({one}, 2 + order.size / 10);
    }
  }

  const ProposedOwners& best() const { return best_; }
  bool fits_exactly() const { return score_ == 0; }

 private:
  std::int64_t exit_distance(const SourceFollowers& followers) const {
    return order_.distance_from(sum_over(followers, &SourceFollower::exits));
  }

  void offer_exit(const SourceFollowers& followers, std::int64_t handicap) {
    std::vector<Claim> claims;
    for (const SourceFollower& one : followers) claims.push_back({one.subscription, one.exits, 0, one.exits});
    offer(OwnerBasis::exit, {level_lots(claims, order_.size), exit_distance(followers)}, handicap);
  }

  void offer(OwnerBasis basis, const Estimate& estimate, std::int64_t handicap = 0) {
    if (!estimate.lots.empty()) offer(basis, order_.shares_of_fill(estimate.lots), estimate.distance, handicap);
  }

  void offer(OwnerBasis basis, std::vector<DriftShare> shares, std::int64_t distance, std::int64_t handicap = 0) {
    if (basis == OwnerBasis::exit) handicap += 3 * distance;  // the size of an exit is known, so a small difference rules it out
    if (shares.empty() || distance + handicap >= score_) return;
    score_ = distance + handicap;
    best_ = {basis, std::move(shares), distance != 0};
  }

  const LostOrder& order_;
  std::set<SubscriptionId> chosen_;
  std::set<SignalSourceId> sources_;
  ProposedOwners best_;
  std::int64_t score_ = INT64_MAX;
};

// The broker's cash that no recorded payment explains. A withdrawal that is under way can only be recorded after its sales. Less
// than a hundredth of the order, such as interest, cannot have given it another owner.
std::string missing_payment_text(const LostOrder& order) {
  if (has_uncompared_trade(order.context.reading(), order.context.account))
    return "The cash has not been compared with the broker since the last trade, so a payment may be missing. Reconcile first.";
  const ReconciliationState& state = order.context.reading().state<Reconciliation>(order.context.account);
  const std::optional<Money> excess = reconciling::unrecorded_cash(state);
  if (!excess) return "";
  const Money small =
      std::max(small_balance_limit(state.minimum_unit), Money::from_units(order.lot_terms.value.units() * order.size / 100));
  Money missing = match_transfers(state.pending.list(), *excess, small).residual;
  for (const auto& [investor, payout] : order.past.books.payouts) missing += std::clamp(-missing, Money{}, payout.request.amount);
  if (abs(missing) < small) return "";
  return fmt::format(
      "A payment is missing, because the broker has {} {} {} than the books. Record it first, or its trades go to "
      "the wrong investors.",
      money_text(abs(missing), state.minimum_unit), state.currency, missing > Money{} ? "more" : "less");
}

// Whether the order fits other owners exactly, and this investor alone does not.
bool belongs_to_others(const LostOrder& order, InvestorId investor) {
  const OwnerSearch among_all(order, {});
  const auto is_other = [&](const DriftShare& share) {
    return !order.past.investors.at(investor).holdings.contains(share.subscription);
  };
  return among_all.fits_exactly() && !among_all.best().is_estimate && std::ranges::any_of(among_all.best().shares, is_other) &&
         !OwnerSearch(order, {.investor = investor}).fits_exactly();
}

// The order was sized at another price than its fill's, and the other products are valued at their close.
ProposedOwners of_one_investor(const LostOrder& order, InvestorId investor, std::vector<DriftShare> shares) {
  if (!is_stop_id(order.fill.order.text()) && belongs_to_others(order, investor))
    return {.problem =
                fmt::format("Other investors would have traded exactly this order, and {} alone would not. Keep the proposed "
                            "owners, or state the shares.",
                            investor.text())};
  const SubscriptionId own = shares.front().subscription;
  const Quantity held = order.past.investors.at(investor).holdings.at(own).stake.position;
  const std::int64_t most = affordable_lots(order, investor, own);
  if (order.fill.quantity < Quantity{} || held < Quantity{} || order.size <= 1 + most + most / 10 + order.lots_in(held) / 50)
    return {OwnerBasis::edited, std::move(shares)};
  return {.problem = fmt::format("The order bought {} {}, but {} had the cash for only {}. Record a missing deposit first, or "
                                 "name other owners.",
                                 order.quantity_of(order.size).text(), order.fill.product.text(), investor.text(),
                                 order.quantity_of(most).text())};
}

}  // namespace
}  // namespace restoring

bool has_uncompared_trade(ShardReading& reading, Symbol account) {
  const ReconciliationState& state = reading.state<Reconciliation>(account);
  return state.is_restoring() && state.balance &&
         std::ranges::any_of(state.positions, [](const auto& line) { return !line.first.empty() && line.second.moved; });
}

ProposedOwners propose_owners(const LostFill& fill, const OwnerChoice& choice, AdmissionContext& context) {
  if (choice.shares) return {OwnerBasis::edited, *choice.shares};
  if (context.reading().state<Treasury>(context.account).markets.contains(fill.product)) {
    const restoring::LostOrder order(fill, context);
    if (auto shares = investor_shares(fill, choice.investor.value_or(InvestorId{}), context); !shares.empty())
      return restoring::of_one_investor(order, *choice.investor, std::move(shares));
    const restoring::OwnerSearch search(order, choice);
    ProposedOwners owners = search.best();
    if (!search.fits_exactly() && !is_stop_id(fill.order.text())) owners.doubt = restoring::missing_payment_text(order);
    if (!owners.shares.empty()) return owners;
  }
  const std::string of = choice.investor ? fmt::format(" of an investor named {}", choice.investor->text())
                         : choice.plan   ? fmt::format(" of a plan named {}", choice.plan->text())
                         : choice.source ? fmt::format(" of a source named {}", choice.source->text())
                                         : "";
  return {.problem = fmt::format("No subscription{} can have {} {} {}. First add the missing investors and subscriptions.", of,
                                 fill.quantity > Quantity{} ? "bought" : "sold", abs(fill.quantity).text(), fill.product.text())};
}

}  // namespace tally

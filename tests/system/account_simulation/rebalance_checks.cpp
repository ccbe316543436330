// Account simulation checks of a rebalance during which no price moves and nobody else trades. Each part of the investment plan
// must return to its weight. A part with `slots` divides its capital among that many positions. The oracle is an independent
// ledger.
#include <algorithm>

#include "actors/subscription/subscription.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"

namespace tally::account_simulation {
namespace {

bool comes_to_rest(AccountingWorld& world) {
  const auto waits = [&](const auto& one) {
    const Subscription::State& state = world.node().state<Subscription>(one.first.symbol());
    return state.pending || state.stage != Subscription::Stage::none;
  };
  for (int round = 0; round < 3; ++round) {
    world.fill_and_deliver();
    if (world.is_idle() && world.plans().first_unfinished_work(world.node()).empty() &&
        std::ranges::none_of(world.plans().holdings(), waits))
      return true;
  }
  return false;
}

Money dollar_value(AccountingWorld& world, ProductId product, Quantity quantity) {
  const Money value = abs(traded_value(product, world.broker().price(product), quantity));
  return product == euro_share ? world.oracle().in_dollars(value) : value;
}

// Checks that the position has the size of a new entry with `target` as capital. Derivatives are skipped, because margins and
// strikes also limit their size, and AccountingWorld checks that for every entry.
void check_rebalanced_size(AccountingWorld& world, SubscriptionId subscription, Money target, Money slack) {
  const PlanChecks::Holding& holding = world.plans().holdings().at(subscription);
  const ProductDefined& product = accounting_universe().definition(holding.terms.product);
  const Quantity position = world.oracle().subscriptions().at(subscription).position;
  if (abs(position) < product.lot || !holding.stop_ratio || product.contract || product.margin) return;
  const SubscriptionTerms& terms = holding.terms.terms;
  const Ratio exposure =
      std::min(fraction_of(terms.risk_fraction, Ratio::whole(1).units(), holding.stop_ratio->units()), terms.leverage_max);
  const Money value = dollar_value(world, product.product, position);
  if (abs(value - times_ratio(target, exposure)) >
      dollar_value(world, product.product, product.lot) + times_ratio(slack, exposure))
    violate("a rebalanced position has the size of an entry, within a lot", subscription, "holds", value, "instead of",
            times_ratio(target, exposure));
  world.log().coverage.count("rebalanced size checked");
}

// Checks each part's equity against its weight. The tolerance is one lot plus the trading costs and the receivables, none of
// which a rebalance can move between parts.
void check_rebalanced_weights(AccountingWorld& world, InvestorId investor, const InvestmentPlan& plan, Money costs) {
  const AccountingOracle& oracle = world.oracle();
  std::map<SubscriptionId, const PlanPart*> parts;
  Money lot;
  for (const PlanPart& part : plan.parts) {
    const auto members = world.plans().members_of(investor, part);
    if (!members) return;
    for (const SubscriptionId member : *members) parts[member] = &part;
    for (const ProductId product : part.products)
      lot = std::max(lot, dollar_value(world, product, accounting_universe().definition(product).lot));
  }
  Money total = oracle.equity(investor);
  for (const auto& [subscription, holding] : world.plans().holdings()) {
    if (holding.terms.investor != investor) continue;
    if (holding.terms.loss_limit || holding.terms.source == delivery_source()) return;  // these have a claim on the capital
    if (parts.contains(subscription)) continue;
    if (holding.terms.group) return;  // a group's pool has a claim too
    total -= std::max(oracle.equity(oracle.subscriptions().at(subscription)), Money{});
  }
  const Money slack = lot + costs + oracle.receivables(investor);
  for (const auto& [subscription, part] : parts) {
    const auto holds_slot = [&](const auto& one) {
      const AccountingOracle::Holding& member = oracle.subscriptions().at(one.first);
      return one.second == part && abs(member.position) >= accounting_universe().definition(member.product).lot;
    };
    const auto slots = std::max<std::int64_t>({1, part->slots, std::ranges::count_if(parts, holds_slot)});
    const Money target = fraction_of(times_ratio(std::max(total, Money{}), part->weight), 1, slots);
    const Money equity = oracle.equity(oracle.subscriptions().at(subscription));
    if (part->slots == 0 && abs(equity - target) > slack)
      violate("a rebalance restores the plan's weights, within a lot", subscription, "has", equity, "instead of", target);
    check_rebalanced_size(world, subscription, target, slack);
  }
  world.log().coverage.count("weights checked");
}

void check_rebalance_orders(const AccountingWorld& world, Offset from) {
  std::set<std::pair<ProductId, bool>> ordered;
  bool buys = false;
  for (const EntryPtr& entry : world.journal().read(universe().account.symbol(), from, 100'000))
    for (const Event& event : entry->events) {
      if (const auto* due = std::get_if<InvestmentDue>(&event.body)) buys = due->step == InvestmentStep::purchase;
      if (const auto* ended = std::get_if<IntentsReturned>(&event.body); ended && ended->batch.product == euro_pair)
        ordered.erase({euro_share, true});  // the purchases that have waited for their currency share another order
      const auto* order = std::get_if<OrderCommanded>(&event.body);
      if (order && order->batch.product != euro_pair && !ordered.emplace(order->batch.product, buys).second)
        violate("a rebalance sends at most one sale and one purchase for each product", order->batch.product);
    }
}

}  // namespace

void check_undisturbed_rebalance(AccountingWorld& world, PlanId plan) {
  world.publish_all_prices();
  world.reconcile();
  if (!comes_to_rest(world)) return;
  const AccountingOracle before = world.oracle();
  const Offset from = world.journal().end(universe().account.symbol()) + 1;
  if (!world.command(RebalanceInvestors{world.next_key(), universe().operator_name, {}, plan}) || !comes_to_rest(world)) return;
  check_rebalance_orders(world, from);

  const auto& followers = world.plans().followers();
  const auto takes_part = [&](InvestorId investor) { return followers.contains(investor) && followers.at(investor) == plan; };
  for (const auto& [subscription, earlier] : before.subscriptions()) {
    const AccountingOracle::Holding& current = world.oracle().subscriptions().at(subscription);
    // The broker takes some commissions in the coin, whose holders are paid for it.
    const bool is_same = earlier.product == fee_coin
                             ? world.oracle().equity(earlier.investor) > before.equity(earlier.investor) - one_cent
                             : current.position == earlier.position && current.euros == earlier.euros;
    if (!takes_part(earlier.investor) && !is_same) violate("a rebalance takes nothing from another investor", subscription);
  }
  for (const auto& [investor, earlier] : before.investors()) {
    const Money costs = before.equity(investor) - world.oracle().equity(investor);
    if (takes_part(investor))
      check_rebalanced_weights(world, investor, world.plans().plans().at(plan), abs(costs));
    else if (costs > one_cent && investor != FeeChecks::recipient())  // the payers' fees are assessed again
      violate("a rebalance takes nothing from another investor", investor, "loses", costs);
  }
}

}  // namespace tally::account_simulation

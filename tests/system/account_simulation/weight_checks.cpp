// Account simulation checks of a rebalance or a payout during which no price moves and nobody else trades. Each part of the
// investment plan must end at its weight. A part with `slots` divides its capital among that many positions. The oracle is an
// independent ledger.
#include <algorithm>

#include "actors/subscription/subscription.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"

namespace tally::account_simulation {
namespace {

bool comes_to_rest(AccountingWorld& world) {
  const auto waits = [&](const auto& one) {
    const Subscription::State& state = world.node().state<Subscription>(one.first.symbol());
    return state.pending || state.loss_exit || (unwanted(state) && abs(state.position) >= state.lot) ||
           state.stage != Subscription::Stage::none;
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
void check_rebalanced_size(AccountingWorld& world, SubscriptionId subscription, Money target, Money slack, Money coins_taken) {
  const PlanChecks::Holding& holding = world.plans().holdings().at(subscription);
  const ProductDefined& product = accounting_universe().definition(holding.terms.product);
  const Quantity position = world.oracle().subscriptions().at(subscription).position;
  if (abs(position) < product.lot || !holding.stop_ratio || product.contract || product.margin) return;
  const SubscriptionTerms& terms = holding.terms.terms;
  const Ratio exposure =
      std::min(fraction_of(terms.risk_fraction, Ratio::whole(1).units(), holding.stop_ratio->units()), terms.leverage_max);
  const Money value = dollar_value(world, product.product, position);
  const Money excess = value - times_ratio(target, exposure);
  const Money tolerance = dollar_value(world, product.product, product.lot) + times_ratio(slack, exposure);
  if (excess > tolerance || -excess > tolerance + coins_taken)
    violate("a rebalanced position has the size of an entry, within a lot", subscription, "holds", value, "instead of",
            times_ratio(target, exposure));
  world.log().coverage.count("rebalanced size checked");
}

// A written option ties up its strike, in addition to its premium. Zero unless the source is short in such a product.
Money strike_of_written_lot(AccountingWorld& world, SignalSourceId source, const ProductDefined& product) {
  const auto writes = [&](const auto& one) {
    return one.second.terms.source == source && one.second.terms.product == product.product && one.second.direction < 0;
  };
  if (!product.contract || product.contract->kind == ContractKind::future ||
      std::ranges::none_of(world.plans().holdings(), writes))
    return {};
  return traded_value(product.product, product.contract->strike, product.lot);
}

// The capital that the plan's dearest lot needs, at the widest stop ratio of these histories.
Money capital_of_dearest_lot(AccountingWorld& world, const InvestmentPlan& plan) {
  Money capital;
  for (const PlanPart& part : plan.parts)
    for (const ProductId product : part.products) {
      const Ratio risk = part.terms.risk_fraction, stop = std::max(Ratio::parse("0.12"), risk);
      const ProductDefined& definition = accounting_universe().definition(product);
      const Money value = dollar_value(world, product, definition.lot);
      capital = std::max({capital, fraction_of(value, stop.units(), risk.units()),
                          value + strike_of_written_lot(world, part.source, definition)});
    }
  return capital;
}

// The equity to which the weights apply. None if something else has a claim on it.
std::optional<Money> planned_equity_of(AccountingWorld& world, InvestorId investor, const InvestmentPlan& plan) {
  const AccountingOracle& oracle = world.oracle();
  std::set<SubscriptionId> planned;
  for (const PlanPart& part : plan.parts) {
    const auto members = world.plans().members_of(investor, part);
    if (!members) return std::nullopt;
    planned.insert(members->begin(), members->end());
  }
  Money total = oracle.equity(investor);
  for (const auto& [subscription, holding] : world.plans().holdings()) {
    if (holding.terms.investor != investor) continue;
    if (holding.terms.loss_limit || holding.terms.source == delivery_source()) return std::nullopt;
    if (planned.contains(subscription)) continue;
    if (holding.terms.group) return std::nullopt;  // its pool
    total -= std::max(oracle.equity(oracle.subscriptions().at(subscription)), Money{});
  }
  return std::max(total, Money{});
}

// Checks each part's equity against its weight. `slack` is the tolerance of one position.
void check_weights(AccountingWorld& world, std::string_view invariant, InvestorId investor, const InvestmentPlan& plan,
                   Money total, Money slack) {
  for (const PlanPart& part : plan.parts) {
    const std::optional<Money> equity = world.plans().equity_of(investor, part);
    const Money target = times_ratio(total, part.weight);
    if (equity && abs(*equity - target) > fraction_of(slack, std::ssize(part.products), 1))
      violate(invariant, investor, "has", *equity, "instead of", target, "in", part.source, part.products.front());
  }
}

// The quantity that this holder has lost, for cash, in bookings of this kind.
Quantity taken_from(AccountingWorld& world, SubscriptionId subscription, FactKind kind, Offset from) {
  Quantity taken;
  for (const EntryPtr& entry : world.journal().read(universe().account.symbol(), from, 100'000))
    for (const Event& event : entry->events)
      if (const auto* booked = get_if<PositionsConverted>(&event.body); booked && booked->kind == kind)
        for (const ConvertedRow& row : booked->rows)
          taken += row.subscription == subscription ? row.before - row.after : Quantity{};
  return taken;
}

// The value of the coins that the broker has taken from this holder for commissions.
Money coins_taken_from(AccountingWorld& world, SubscriptionId subscription, Offset from) {
  return dollar_value(world, fee_coin, taken_from(world, subscription, FactKind::broker_fee, from));
}

// The tolerance is one lot plus the trading costs and the receivables, none of which a rebalance can move between parts.
bool check_rebalanced_investor(AccountingWorld& world, InvestorId investor, const InvestmentPlan& plan, Money costs,
                               Offset from) {
  const std::optional<Money> total = planned_equity_of(world, investor, plan);
  if (!total) return false;
  const Money slack = capital_of_dearest_lot(world, plan) + costs + world.oracle().receivables(investor);
  check_weights(world, "a rebalance restores the plan's weights, within a lot", investor, plan, *total, slack);
  const auto holds_slot = [&](SubscriptionId subscription) {
    const AccountingOracle::Holding& member = world.oracle().subscriptions().at(subscription);
    return abs(member.position) >= accounting_universe().definition(member.product).lot;
  };
  for (const PlanPart& part : plan.parts) {
    const std::vector<SubscriptionId> members = *world.plans().members_of(investor, part);
    const auto slots = std::max<std::int64_t>({1, part.slots, std::ranges::count_if(members, holds_slot)});
    for (const SubscriptionId member : members)
      check_rebalanced_size(world, member, fraction_of(times_ratio(*total, part.weight), 1, slots), slack,
                            coins_taken_from(world, member, from));
  }
  world.log().coverage.count("weights checked");
  return true;
}

// The equity behind the sold share of each position, less one lot of each. A position above its leverage limit, which a change of
// the plan has lowered, must first be reduced to that limit.
Money equity_behind_sales(AccountingWorld& world, const AccountingOracle& before, InvestorId investor) {
  long double sum = 0;
  for (const auto& [subscription, earlier] : before.subscriptions()) {
    const Quantity sold = abs(earlier.position) - abs(world.oracle().subscriptions().at(subscription).position) -
                          accounting_universe().definition(earlier.product).lot;
    if (earlier.investor != investor || sold <= Quantity{}) continue;
    const Money equity = before.equity(earlier), value = dollar_value(world, earlier.product, earlier.position);
    const auto part = world.plans().holdings().find(subscription);
    const Money allowed =
        part == world.plans().holdings().end() ? value : times_ratio(equity, part->second.terms.terms.leverage_max);
    const long double excess_share =
        value > allowed && allowed > Money{} ? 1 - as_long_double(allowed) / as_long_double(value) : 0;
    sum += as_long_double(equity) * std::max(as_long_double(sold) / as_long_double(abs(earlier.position)) - excess_share, 0.0L);
  }
  return Money::whole(static_cast<std::int64_t>(sum));
}

void check_rebalance_orders(const AccountingWorld& world, Offset from) {
  std::set<std::pair<ProductId, bool>> ordered;
  bool buys = false;
  int repairs = 0;  // a commission in the coin took a part of what was being sold, so the subscription covers the difference
  for (const EntryPtr& entry : world.journal().read(universe().account.symbol(), from, 100'000))
    for (const Event& event : entry->events) {
      if (const auto* due = get_if<InvestmentDue>(&event.body)) buys = due->step == InvestmentStep::purchase;
      if (const auto* ended = get_if<IntentsReturned>(&event.body); ended && ended->batch.product == euro_pair)
        ordered.erase({euro_share, true});  // the purchases that have waited for their currency share another order
      if (const auto* pooled = get_if<PositionsConverted>(&event.body); pooled && pooled->kind == FactKind::cash_in_lieu)
        ordered.erase({pooled->product, false});  // the fractions that the sales have left complete another lot
      if (const auto* exit = get_if<IntentCreated>(&event.body);
          exit && exit->product == fee_coin && exit->reason != IntentReason::rebalance && exit->open == Quantity{})
        ++repairs;
      const auto* order = get_if<OrderCommanded>(&event.body);
      if (order && order->batch.product != euro_pair && !ordered.emplace(order->batch.product, buys).second &&
          (order->batch.product != fee_coin || repairs-- == 0))
        violate("a rebalance sends at most one sale and one purchase for each product", order->batch.product);
    }
}

}  // namespace

std::vector<InvestorId> check_undisturbed_rebalance(AccountingWorld& world, PlanId plan) {
  world.publish_all_prices();
  world.reconcile();
  if (!comes_to_rest(world)) return {};
  const AccountingOracle before = world.oracle();
  const Offset from = world.journal().end(universe().account.symbol()) + 1;
  if (!world.command(RebalanceInvestors{world.next_key(), universe().operator_name, {}, plan}) || !comes_to_rest(world))
    return {};
  check_rebalance_orders(world, from);

  const auto& followers = world.plans().followers();
  const auto takes_part = [&](InvestorId investor) { return followers.contains(investor) && followers.at(investor) == plan; };
  for (const auto& [subscription, earlier] : before.subscriptions()) {
    const AccountingOracle::Holding& current = world.oracle().subscriptions().at(subscription);
    // The broker takes some commissions in the coin, whose holders are paid for it. So is a holder whose fraction is crossed.
    const Quantity crossed = taken_from(world, subscription, FactKind::cash_in_lieu, from);
    const bool is_paid = crossed != Quantity{} && current.position == earlier.position - crossed;
    const bool is_same = earlier.product == fee_coin || is_paid
                             ? world.oracle().equity(earlier.investor) > before.equity(earlier.investor) - one_cent
                             : current.position == earlier.position && current.euros == earlier.euros;
    if (!takes_part(earlier.investor) && !is_same) violate("a rebalance takes nothing from another investor", subscription);
  }
  std::vector<InvestorId> checked;
  for (const auto& [investor, earlier] : before.investors()) {
    const Money costs = before.equity(investor) - world.oracle().equity(investor);
    if (takes_part(investor) && check_rebalanced_investor(world, investor, world.plans().plans().at(plan), abs(costs), from))
      checked.push_back(investor);
    if (!takes_part(investor) && costs > one_cent && investor != FeeChecks::recipient())  // the payers' fees are assessed again
      violate("a rebalance takes nothing from another investor", investor, "loses", costs);
  }
  return checked;
}

void check_undisturbed_payout(AccountingWorld& world, InvestorId investor, std::int64_t percent) {
  const InvestmentPlan& plan = world.plans().plans().at(world.plans().followers().at(investor));
  const Money planned = *planned_equity_of(world, investor, plan), receivables = world.oracle().receivables(investor);
  const Money amount = multiple_of(fraction_of(planned - receivables, percent, 100), one_cent);
  const AccountingOracle before = world.oracle();
  const WithdrawFunds command{world.next_key(), investor, amount, true, one_cent, universe().operator_name};
  const Money held_back_max = world.hold_causes().held_back_max(investor);
  if (!world.command(command) || !comes_to_rest(world)) return;
  const auto payout = std::ranges::find(world.transfers(), command.key, [](const auto& one) { return one.second.key; });
  if (payout != world.transfers().end() && payout->second.status == TransferStatus::requested) return;  // it needs an approval
  const bool is_solvent =
      std::ranges::all_of(before.investors(), [&](const auto& one) { return before.equity(one.first) >= Money{}; });
  const Money payable = planned - receivables - held_back_max;
  const Money paid = payout == world.transfers().end() ? Money{} : payout->second.amount;
  const Money dust = Money::whole(100), paid_min = payable > dust && payable >= amount ? amount : payable - dust;
  if (is_solvent && (paid < paid_min || paid > amount))
    violate("a payout that the plan covers is paid in full", investor, "has asked for", amount);

  const Money total = *planned_equity_of(world, investor, plan), costs = abs(planned - total - amount);
  // A sale also repays the cash that a purchase has spent against an unpaid dividend.
  if (const Money sold = equity_behind_sales(world, before, investor);
      sold > fraction_of(amount + costs + receivables, 105, 100) + fraction_of(planned, 1, 100))
    violate("a payout sells little more than it pays", investor, "sells", sold, "for", amount);
  const Money slack = fraction_of(total, 2, 100) + capital_of_dearest_lot(world, plan) + costs + receivables;
  check_weights(world, "a payout leaves a follower near the weights", investor, plan, total, slack);
  world.log().coverage.count("payout checked");
  for (const PlanPart& part : plan.parts)
    if (part.slots > 0 && world.plans().equity_of(investor, part)) world.log().coverage.count("group checked after a payout");
}

}  // namespace tally::account_simulation

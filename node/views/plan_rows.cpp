// Queries about investment plans (model portfolios): who follows them, who needs a rebalance, and which terms to suggest.
#include "node/views/plan_rows.hpp"

#include <algorithm>

#include "actors/investor/plan_allocation.hpp"
#include "actors/investor/portfolio.hpp"
#include "actors/rules/proportion.hpp"
#include "actors/rules/stake_changes.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/order_conditions.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "node/core/phrase.hpp"
#include "node/views/plan_notes.hpp"

namespace tally {
namespace {

constexpr int shown_deviation_points = 5;
constexpr std::int64_t copied_weight_step = 1'000;  // in units of a Ratio, so six decimals

Money present_equity(const TreasuryState& treasury, const Investor::Holding& holding, std::span<const MarkCaptured> marks) {
  const HeldMarket& market = treasury.markets.at(holding.product);
  const auto mark = std::ranges::find(marks, holding.product, &MarkCaptured::product);
  Stake stake = holding.stake;
  if (!holding.currency.empty()) see_rate(stake, rate_of(treasury, holding.currency));
  return equity(stake, mark != marks.end() && mark->at > market.priced_at ? mark->price : market.price.value_or(Price{}));
}

// The sum of the deposits that are not posted yet or wait to be invested by a plan. A deposit that an operator has already
// allotted no longer fits in `cash`, and is skipped.
Money uninvested_pending_deposits(ShardReading& reading, Symbol account, InvestorId investor, Money cash) {
  const PlanRegister& plans = reading.state<Treasury>(account).plans;
  auto pending = plans.unposted;
  for (const WaitingInvestment& waiting : plans.waiting) pending[{waiting.investor, waiting.key}] = waiting.deposit();
  for (const auto& [number, transfer] : reading.state<Transfers>(account).open)
    if (transfer.is_recorded_deposit()) pending[{transfer.investor, transfer.key}] = transfer.amount;
  std::multiset<Money, std::greater<>> amounts;
  for (const auto& [deposit, amount] : pending)
    if (deposit.first == investor) amounts.insert(amount);
  Money sum;
  for (const Money amount : amounts)
    if (sum + amount <= cash) sum += amount;
  return sum;
}

// The investor's balances at the newest prices. An investor entity knows only those of its own commands and fills.
Investor::State revalued(const Investor::State& recorded, const TreasuryState& treasury, const NewestMarks& marks) {
  Investor::State state = recorded;
  for (auto& [subscription, holding] : state.holdings) {
    const auto market = treasury.markets.find(holding.product);
    if (market == treasury.markets.end() || !market->second.price) continue;
    const auto mark = marks.find(holding.product);
    state.marks[holding.product] =
        mark != marks.end() && mark->second.at > market->second.priced_at ? mark->second.price : *market->second.price;
    if (!holding.currency.empty()) see_rate(holding.stake, rate_of(treasury, holding.currency));
  }
  return state;
}

bool must_be_closed(const PlanPortfolio::Member& member) { return member.is_dropped() && !member.is_retired(); }

bool has_other_terms(const Investor::State& state, const PlanPortfolio::Part& part) {
  const PlanPart& planned = *part.planned;
  if (part.is_active && part.group && state.groups.at(*part.group).slots != planned.slots) return true;
  return std::ranges::any_of(part.members, [&](const PlanPortfolio::Member& member) {
    if (!part.is_active || !member.is_listed || !member.is_active()) return must_be_closed(member);
    if (!member.holding) return part.group.has_value();  // otherwise the part's weight decides
    return member.holding->terms != planned_terms(state, planned, member.holding) || member.holding->entry != planned.entry;
  });
}

std::vector<LotTerms> lots_in_use(const TreasuryState& treasury, const Investor::State& state, const PlanPortfolio& portfolio) {
  std::vector<LotTerms> lots;
  for (const PlanPortfolio::Part& part : portfolio.parts)
    for (const PlanPortfolio::Member& member : part.members) {
      if (part.planned->slots > 0 && !member.holds_slot()) continue;
      LotTerms& lot = lots.emplace_back(current_lot_terms(treasury, member.product));
      if (const Price mark = mark_of(state, member.product); member.holding && mark > Price{} && lot.value > Money{})
        lot.value = proportion_of(lot.value, mark.units(), treasury.markets.at(member.product).price->units());
    }
  std::ranges::sort(lots, {}, &LotTerms::product);
  return lots;
}

std::vector<FixedCosts> costs_in_use(const TreasuryState& treasury, std::span<const LotTerms> lots) {
  std::vector<FixedCosts> costs;
  for (const LotTerms& lot : lots) add_fixed_costs(treasury, lot.product, costs);
  return costs;
}

Money unposted_deposits(const PlanRegister& plans, InvestorId investor) {
  Money sum;
  for (auto deposit = plans.unposted.lower_bound({investor, {}});
       deposit != plans.unposted.end() && deposit->first.first == investor; ++deposit)
    sum += deposit->second;
  return sum;
}

// A weight that whole lots cannot meet does not count.
bool has_correctable_weight(const TreasuryState& treasury, const Investor::State& state, const InvestmentPlan& plan,
                            const PlanPortfolio& portfolio, Money cash) {
  const std::vector<LotTerms> lots = lots_in_use(treasury, state, portfolio);
  const std::vector<FixedCosts> costs = costs_in_use(treasury, lots);
  const std::vector<SourceDirection> sources = open_sources(treasury, plan);
  PlanAllocation allocation(state, portfolio,
                            {Flow::rebalance, cash, treasury.minimum_unit, lots, sources, treasury.allows_credit, costs});
  allocate_by_weight(allocation.parts, {Flow::rebalance, treasury.minimum_unit, {}, tolerated_overdraft(state, {})});

  Money total;
  Ratio weights;
  for (const AllocationPart& share : allocation.parts) {
    total += share.equity;
    weights += share.weight;
  }
  if (total <= Money{}) return false;
  const Money point = Money::from_units(total.units() / 100);
  std::map<const PlanPortfolio::Part*, Money> deviations;
  bool helps = allocation.trades();
  for (std::size_t i = 0; i < allocation.parts.size(); ++i) {
    const AllocationPart& share = allocation.parts[i];
    // A part may have its capital, and yet a position that is far too small or too large for it.
    if (!plan.waits_for_signal &&
        abs(share.capital_of(share.lots - share.held)).units() > shown_deviation_points * point.units() &&
        abs(share.equity - share.capital_of(share.held)) > share.smallest_order())
      return true;
    deviations[allocation.places[i].part] += share.equity - scaled(total, share.weight, weights, Rounding::down);
    helps = helps || (allocation.places[i].part && !share.is_counted() && abs(allocation.change(i)) > point);
  }
  return helps && std::ranges::any_of(deviations, [&](const auto& part) {
           return abs(part.second).units() > shown_deviation_points * point.units();
         });
}

}  // namespace

bool differs_from_plan(ShardReading& reading, Symbol account, InvestorId investor, const NewestMarks& marks) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const InvestmentPlan* plan = plan_of(treasury, investor);
  if (!plan) return false;
  const Investor::State state = revalued(reading.state<Investor>(investor.symbol()), treasury, marks);
  const Money pending = unposted_deposits(treasury.plans, investor);
  const Money cash = investable_cash(state, pending), minimum_amount = small_balance_limit(treasury.minimum_unit);
  if (state.holdings.empty()) return cash >= minimum_amount;
  const PlanPortfolio portfolio = portfolio_of(state, *plan);
  for (const PlanPortfolio::Member& other : portfolio.others)
    if (must_be_closed(other) || can_join_plan(reading, portfolio, other)) return true;
  if (cash < minimum_amount &&
      std::ranges::none_of(portfolio.parts, [&](const PlanPortfolio::Part& part) { return part.equity >= minimum_amount; }))
    return false;  // all their money is outside the plan
  if (std::ranges::any_of(portfolio.parts, [&](const PlanPortfolio::Part& part) { return has_other_terms(state, part); }))
    return true;
  // The weights mean nothing while a pending deposit is allotted already, as in a new account.
  const bool has_spent_deposit = pending > Money{} && investable_cash(state, {}) + state.payable < pending;
  return !state.withdrawal && !has_spent_deposit && has_correctable_weight(treasury, state, *plan, portfolio, cash);
}

Money large_idle_income(ShardReading& reading, Symbol account, InvestorId investor) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  const Investor::State& recorded = reading.state<Investor>(investor.symbol());
  const Money small = Money::from_units(equity_of(treasury, treasury.account_index.at(investor)).units() / 100);
  Money income = recorded.income;
  for (const auto& [subscription, holding] : recorded.holdings) income += holding.income;
  if (income <= small) return {};

  const Investor::State state = revalued(recorded, treasury, {});
  const InvestmentPlan& plan = *plan_of(treasury, investor);
  const PlanPortfolio portfolio = without_receivables(portfolio_of(state, plan));
  const std::vector<LotTerms> lots = lots_in_use(treasury, state, portfolio);
  std::vector<SourceDirection> sources = open_sources(treasury, plan);
  if (plan.waits_for_signal) std::erase_if(sources, [](const SourceDirection& open) { return open.source != holding_source(); });
  const Money cash = investable_cash(state, unposted_deposits(treasury.plans, investor));
  income = std::min(state.income, cash);  // an overdraft is repaid first
  const std::vector<FixedCosts> costs = costs_in_use(treasury, lots);
  PlanAllocation allocation(
      state, portfolio,
      {Flow::deposit, cash - income, treasury.minimum_unit, lots, sources, treasury.allows_credit, costs, true});
  for (const PlanPortfolio::Member& other : portfolio.others) income += income_outside_plan(other);
  Money kept;
  for (std::size_t i = 0; i < allocation.parts.size(); ++i) {
    AllocationPart& part = allocation.parts[i];
    if (part.income == Money{}) continue;
    if (is_resizing(reading.state<Subscription>(allocation.places[i].member->subscription.symbol()))) return {};
    const Money idle = part.idle_income();
    (part.keeps_income ? kept : income) += idle;
    if (!part.keeps_income) part.locked = part.equity -= idle;
  }
  income = whole_units(std::max(income, Money{}), treasury.minimum_unit).whole;
  if (income + kept <= small) return {};
  allocate_by_weight(allocation.parts, {Flow::deposit, treasury.minimum_unit, income});
  return allocation.trades() ? income + kept : Money{};
}

std::vector<PlanRow> plan_rows(ShardReading& reading, Symbol account, const std::optional<std::string>& only,
                               const NewestMarks& marks) {
  const PlanRegister& plans = reading.state<Treasury>(account).plans;
  std::vector<PlanRow> rows;
  for (const auto& [name, plan] : plans.offered) {
    PlanRow row{plan};
    row.reinvest = reinvestment_of(plans, name);
    for (const PlanPart& part : plan.parts) row.cash_weight -= part.weight;
    for (const auto& [investor, follower] : plans.followers) {
      if (follower.plan != name || (only && *only != investor.text())) continue;
      row.investors.push_back(investor);
      if (differs_from_plan(reading, account, investor, marks)) row.differing.push_back(investor);
    }
    if (!only || !row.investors.empty()) rows.push_back(std::move(row));
  }
  return rows;
}

// Derives the parts and weights of a plan from an investor's current portfolio.
std::vector<PlanPart> plan_parts_from_portfolio(ShardReading& reading, Symbol account, InvestorId investor,
                                                std::span<const MarkCaptured> marks) {
  const Investor::State& state = reading.state<Investor>(investor.symbol());
  std::map<std::pair<SignalSourceId, ProductId>, std::pair<PlanPart, Money>> found;  // a group's key has an empty product
  std::set<GroupId> pools;
  Money total = std::max(state.unallotted, Money{}) -
                uninvested_pending_deposits(reading, account, investor, state.unallotted - pooled_cash(state));
  for (const auto& [name, holding] : state.holdings) {
    if (!holding.terms.active || holding.source == delivery_source()) continue;
    PlanPart first{holding.source, {}, {}, holding.terms, 0, holding.entry, holding.auto_convert};
    if (first.is_held()) {  // the investor may have lower terms, which a held part cannot specify
      first.terms = {Ratio::whole(1), Ratio::whole(1), holding.terms.loss_max, holding.terms.notional_max, false};
      const TreasuryState& treasury = reading.state<Treasury>(account);
      first.auto_convert = holding.auto_convert || !borrows_by_choice(treasury, treasury.book_of(name));
    }
    auto& [part, sum] =
        found.try_emplace({holding.source, holding.group ? ProductId{} : holding.product}, first, Money{}).first->second;
    if (std::ranges::count(part.products, holding.product) == 0) part.products.push_back(holding.product);
    const Money holding_equity = std::max(present_equity(reading.state<Treasury>(account), holding, marks), Money{});
    sum += holding_equity;
    total += holding_equity;
    if (!holding.group || !pools.insert(*holding.group).second) continue;
    const Investor::Group& group = state.groups.at(*holding.group);
    sum += group.pool;
    part.slots += group.slots;
    part.timing = group.timing;
    part.same_open = group.same_open;
  }
  std::vector<PlanPart> parts;
  for (auto& [key, entry] : found) {
    auto& [part, sum] = entry;
    const Int128 steps = sum.units() / std::max<Int128>(total.units() / (Ratio::whole(1).units() / copied_weight_step), 1);
    part.weight = Ratio::from_units(static_cast<std::int64_t>(steps) * copied_weight_step);
    if (steps > 0) parts.push_back(std::move(part));
  }
  return parts;
}

std::map<SignalSourceId, SuggestedTerms> suggested_terms(ShardReading& reading, SubscriptionId except) {
  std::map<std::tuple<SignalSourceId, Ratio, Ratio, bool>, std::uint32_t> counts;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (!state.investor.empty() && state.terms.active && state.source != delivery_source() && name != except.symbol())
      ++counts[{state.source, state.terms.risk_fraction, state.terms.leverage_max, state.terms.stop_required}];
  });
  std::map<SignalSourceId, SuggestedTerms> suggested;
  for (const auto& [key, count] : counts) {  // in a tie, the lowest risk wins
    const auto& [source, risk, leverage, stop_required] = key;
    if (count > suggested[source].followers) suggested[source] = {source, {risk, leverage, {}, {}, stop_required}, count};
  }
  return suggested;
}

std::string abridged_names(const std::vector<std::string>& names) {
  return abridged(std::vector<Phrase>(names.begin(), names.end()), abridged_names_max).terminal;
}

}  // namespace tally

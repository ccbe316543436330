// The order of a rebalance's steps. The first two are taken only if one of its investors may have lots to move.
//
//   pause --> move, repeated while a move is proposed --> sale --> purchase
#include <algorithm>

#include "actors/rules/rule_changes.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/valuation.hpp"

namespace tally {
namespace {

// The longest that one investor's purchases wait for the sales of others. It covers a long weekend.
constexpr std::int64_t rebalance_timeout_ns = 4 * ns_per_day;
constexpr std::int64_t market_check_interval_ns = 120 * ns_per_s;

// Whether one of the investors has a position that satisfies `counts`, in a product that another part of the plan trades.
bool may_move_lots(const TreasuryState& state, const InvestmentPlan& plan, const std::vector<InvestorId>& investors,
                   const auto& counts) {
  for (const PlanPart& part : plan.parts)
    for (const ProductId product : part.products)
      for (const auto& [name, holder] : state.markets.at(product).holders) {
        const SubscriptionBook& book = state.subscriptions[holder.book];
        const bool is_this_part = book.source == part.source && book.in_group == (part.slots > 0) && !book.is_receiver;
        if (holder.position != Quantity{} && !is_this_part && counts(book) &&
            std::ranges::binary_search(investors, state.accounts[holder.investor].investor))
          return true;
      }
  return false;
}

// A move replaces the giver's resting stop, which protects other investors too. So the broker must be taking orders.
bool moves_await_market(const TreasuryState& state, const OpenRebalance& rebalance) {
  const StandingInstructions& instructions = state.instructions.in_force;
  return rebalance.next == InvestmentStep::move && !instructions.stops.empty() &&
         may_move_lots(state, rebalance.plan, rebalance.investors, [&](const SubscriptionBook& book) {
           return instructions.stop_of(book.source) && !state.markets.at(book.product).orders.trades;
         });
}

// The command checked the prices, but a split or a drift may have appeared during the pause. Returns the affected investors.
std::vector<InvestorId> report_new_doubts(const std::vector<InvestorId>& investors, TreasuryDraft& draft) {
  std::vector<InvestorId> doubted;
  for (const InvestorId investor : investors) {
    const auto doubt = check_positions(draft.base(), draft.base().account_index.at(investor), draft.now());
    if (!doubt) continue;
    doubted.push_back(investor);
    const std::string name(investor.text());
    std::string text = "The rebalance of " + name + " was cancelled before its sales, because ";
    text.append(doubt->reason)
        .append(". Then run `tally investor rebalance ")
        .append(name)
        .append("` again, which also invests any waiting money.");
    draft(AlertTriggered{Code::REBALANCE_CANCELLED, Severity::warning, name, std::move(text), draft.now()});
  }
  return doubted;
}

InvestmentDue rebalance_step(const TreasuryState& state, InvestmentStep step, const InvestmentPlan* plan,
                             const std::vector<InvestorId>& investors, Time now) {
  InvestmentDue due = next_investment(state, step, plan, now);
  const InvestorAmounts reserved = reserved_deposits(state.plans);
  const bool raises_fees = step == InvestmentStep::sale || step == InvestmentStep::move;
  for (const InvestorId investor : investors)
    due.rows.push_back({investor, raises_fees ? unpaid_fees(state, investor) : Money{},
                        reserved.contains(investor) ? reserved.at(investor) : Money{}});
  return due;
}

}  // namespace

InvestmentDue first_rebalance_step(const TreasuryState& state, const std::vector<InvestorId>& investors, Time now) {
  const InvestmentPlan* plan = plan_of(state, investors.front());
  const bool moves = moves_lots(state.rules) && plan && may_move_lots(state, *plan, investors, [](const auto&) { return true; });
  return rebalance_step(state, moves ? InvestmentStep::pause : InvestmentStep::sale, plan, investors, now);
}

std::vector<InvestorId> investors_ready_in(const TreasuryState& state, const OpenRebalance& rebalance, Time now) {
  std::vector<InvestorId> investors;
  if (now - rebalance.at < rebalance_timeout_ns && (rebalance.open_sales > 0 || moves_await_market(state, rebalance)))
    return investors;
  const auto is_selling = [&](SubscriptionId subscription) { return state.book_of(subscription).rebalance != 0; };
  std::ranges::copy_if(rebalance.investors, std::back_inserter(investors), [&](InvestorId investor) {
    return !state.payouts.contains(investor) &&
           (rebalance.open_sales == 0 ||
            std::ranges::none_of(state.accounts[state.account_index.at(investor)].subscriptions, is_selling));
  });
  return investors;
}

bool continue_rebalance(const OpenRebalance& rebalance, TreasuryDraft& draft) {
  const TreasuryState& state = draft.base();
  if (rebalance.open_sales > 0 && draft.now() - rebalance.at < rebalance_timeout_ns)
    draft.set_deadline("rebalance", rebalance.at + rebalance_timeout_ns);
  const std::vector<InvestorId> ready = investors_ready_in(state, rebalance, draft.now());
  if (ready.empty()) return false;
  const bool precedes_sales = rebalance.next == InvestmentStep::move || rebalance.next == InvestmentStep::sale;
  const std::vector<InvestorId> doubted = precedes_sales ? report_new_doubts(ready, draft) : std::vector<InvestorId>();
  InvestmentDue due = doubted.empty() ? rebalance_step(state, rebalance.next, &rebalance.plan, ready, draft.now())
                                      : rebalance_step(state, InvestmentStep::cancel, &rebalance.plan, doubted, draft.now());
  due.key = rebalance.key;
  due.by = rebalance.by;
  if (due.step == InvestmentStep::purchase) collect_unpaid_fees(ready, true, draft);
  draft(std::move(due));
  return true;
}

void await_market_for_moves(TreasuryDraft& draft) {
  const auto has_moves_left = [](const auto& open) { return open.second.next == InvestmentStep::move; };
  if (!draft.base().instructions.in_force.stops.empty() && std::ranges::any_of(draft.state().plans.rebalances, has_moves_left))
    draft.set_deadline(move_deadline, draft.now() + market_check_interval_ns);
}

void Treasury::evolve(State& state, const LotMoveProposed& proposed) {
  if (const auto open = state.plans.rebalances.find(proposed.number); open != state.plans.rebalances.end())
    open->second.next = InvestmentStep::move;
}

}  // namespace tally

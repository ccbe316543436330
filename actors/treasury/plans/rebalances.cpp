// The order of a rebalance's steps. The first two are taken only if one of its investors may have lots to move.
//
//   pause --> move, repeated while a move is proposed --> sale, repeated if it has left fractions of a lot --> purchase
#include <algorithm>

#include "actors/rules/old_journals.hpp"
#include "actors/treasury/payouts/fractions.hpp"
#include "actors/treasury/plans/fee_collection.hpp"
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

// The rest of the alert's sentence, or empty if the investor's rebalance continues.
std::string cancellation_reason(const TreasuryState& state, const OpenRebalance& rebalance, InvestorId investor, Time now) {
  const bool precedes_sales = rebalance.next == InvestmentStep::move || rebalance.next == InvestmentStep::sale;
  const std::string stage = precedes_sales ? "before its sales" : "before its purchases";
  if (std::ranges::binary_search(rebalance.flattened, investor))
    return stage + ", because an operator flattened positions. When you want to invest,";
  if (!precedes_sales) return "";
  // The command checked the prices, but a split or a drift may have appeared during the pause.
  const auto doubt = check_positions(state, state.account_index.at(investor), now);
  return doubt ? stage + ", because " + doubt->reason + ". Then" : "";
}

// Returns the investors whose rebalance ends early.
std::vector<InvestorId> report_cancellations(const OpenRebalance& rebalance, const std::vector<InvestorId>& investors,
                                             TreasuryDraft& draft) {
  std::vector<InvestorId> cancelled;
  for (const InvestorId investor : investors) {
    const std::string reason = cancellation_reason(draft.base(), rebalance, investor, draft.now());
    if (reason.empty()) continue;
    cancelled.push_back(investor);
    const std::string name(investor.text());
    std::string text = "The rebalance of " + name + " was cancelled ";
    text.append(reason)
        .append(" run `tally investor rebalance ")
        .append(name)
        .append("` again, which also invests any waiting money.");
    draft(AlertTriggered{Code::REBALANCE_CANCELLED, Severity::warning, name, std::move(text), draft.now()});
  }
  return cancelled;
}

// A flattened subscription stays flat by itself. A wider scope also covers the subscriptions that the rebalance would create.
bool may_buy_in_scope(const OpenRebalance& rebalance, InvestorId investor, const TradingScope& scope) {
  const auto has_source = [&](const PlanPart& part) { return part.source.symbol() == scope.name; };
  return scope.kind == ScopeKind::account || (scope.kind == ScopeKind::investor && scope.name == investor.symbol()) ||
         (scope.kind == ScopeKind::source && std::ranges::any_of(rebalance.plan.parts, has_source));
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
  const bool moves = plan && may_move_lots(state, *plan, investors, [](const auto&) { return true; });
  return rebalance_step(state, moves ? InvestmentStep::pause : InvestmentStep::sale, plan, investors, now);
}

std::vector<InvestorId> investors_ready_in(const TreasuryState& state, const OpenRebalance& rebalance, Time now) {
  std::vector<InvestorId> investors;
  if (rebalance.collects_fees())
    std::ranges::copy_if(rebalance.investors, std::back_inserter(investors),
                         [&](InvestorId investor) { return has_needless_fee_sale(state, investor); });
  if (!investors.empty()) return investors;
  if (now - rebalance.at < rebalance_timeout_ns && (rebalance.open_sales > 0 || moves_await_market(state, rebalance)))
    return investors;
  const auto is_selling = [&](SubscriptionId subscription) { return state.book_of(subscription).rebalance != 0; };
  std::ranges::copy_if(rebalance.investors, std::back_inserter(investors), [&](InvestorId investor) {
    const bool awaits_open = rebalance.next == InvestmentStep::purchase && !rebalance.collects_fees() &&
                             now - rebalance.at < rebalance_timeout_ns && has_waiting_fraction(state, investor, now);
    return !state.payouts.contains(investor) && !awaits_open &&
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
  if (rebalance.collects_fees()) {
    collect_fees_and_sell(rebalance, ready, 0, draft);
    return true;
  }
  const std::vector<InvestorId> cancelled = report_cancellations(rebalance, ready, draft);
  const bool sells_again =
      rebalance.next == InvestmentStep::purchase && cancelled.empty() && settle_dropped_fractions(ready, draft);
  const InvestmentStep step = sells_again ? InvestmentStep::sale : rebalance.next;
  InvestmentDue due = cancelled.empty() ? rebalance_step(state, step, &rebalance.plan, ready, draft.now())
                                        : rebalance_step(state, InvestmentStep::cancel, &rebalance.plan, cancelled, draft.now());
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

void Treasury::evolve(State& state, const FlattenPositions& command) {
  if (!flatten_ends_rebalances(state.rules) || command.subscriptions.empty()) return;  // a retry lists no subscription
  for (auto& [number, rebalance] : state.plans.rebalances) {
    if (rebalance.restores() || rebalance.collects_fees()) continue;
    std::vector<InvestorId> flattened;
    for (const InvestorId investor : rebalance.investors)
      if (may_buy_in_scope(rebalance, investor, command.scope) || std::ranges::binary_search(rebalance.flattened, investor))
        flattened.push_back(investor);
    rebalance.flattened = std::move(flattened);
  }
}

}  // namespace tally

// Operator tasks for money that is not invested as intended.
#include "node/operations/plan_tasks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/investor/checks.hpp"
#include "actors/investor/portfolio.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/subscription/resize.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/plans/moved_deposits.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "node/operations/income_and_fee_tasks.hpp"
#include "node/operations/small_savings.hpp"
#include "node/operations/task_list.hpp"
#include "node/operations/task_text.hpp"
#include "node/views/plan_notes.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally {
namespace {

using enum ActionKind;

constexpr std::int64_t resize_tolerated_ns = 1'200 * ns_per_s;  // longer than the pause between two attempts

// The part of `cash` needed to bring the plan's active subscriptions up to their target weights.
Money cash_needed_for_targets(const Investor::State& state, const InvestmentPlan& plan, Money cash) {
  Money total = cash, invested;
  Ratio weights;
  for (const PlanPortfolio::Part& part : portfolio_of(state, plan).parts) {
    total += part.equity;
    if (!part.is_active) continue;
    invested += part.equity;
    weights += part.planned->weight;
  }
  return std::min(cash, scaled(std::max(total, Money{}), weights, Ratio::whole(1), Rounding::down) - invested);
}

// The advice to invest `amount` in the investor's largest active subscription. Empty if none is active.
Phrase allotment_remedy(const Investor::State& state, InvestorId investor, Money amount) {
  const auto rank = [](const auto& entry) {
    return std::pair(entry.second.terms.active && entry.second.source != delivery_source(), entry.second.allotted);
  };
  const auto largest = std::ranges::max_element(state.holdings, {}, rank);
  if (largest == state.holdings.end() || !rank(*largest).first) return "";
  const auto& [subscription, holding] = *largest;
  if (holding.group) return phrase("To invest it, {}.", suggest(ADD_TO_GROUP, *holding.group, investor, amount));
  const Phrase entry = either("`tally subscription enter " + std::string(subscription.text()) + '`', "rebalance");
  return phrase("To invest it, {}{}.", suggest(ALLOT, subscription, amount),
                holding.stake.position == Quantity{} ? "" : " and then " + entry);
}

bool is_spent_by_lost_node(const TreasuryState& treasury, InvestorId investor, const IdempotencyKey& deposit) {
  const auto spent = treasury.restore.spent.find(investor);
  return spent != treasury.restore.spent.end() &&
         std::ranges::count(spent->second.deposits, deposit, &WaitingInvestment::key) > 0;
}

// Without a plan, only top-ups count as idle. The rest of a first deposit is cash on purpose, because the operator chose each
// subscription's capital.
void add_idle_deposit_tasks(ShardReading& reading, Symbol account, const IdleDeposits& idle, TaskList& tasks) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  auto awaited_deposits = treasury.plans.unposted;
  for (const WaitingInvestment& waiting : treasury.plans.waiting)
    awaited_deposits[{waiting.investor, waiting.key}] = waiting.deposit();
  for (const auto& [number, transfer] : reading.state<Transfers>(account).open)
    if (transfer.is_recorded_deposit()) awaited_deposits[{transfer.investor, transfer.key}] = transfer.amount;
  for (const auto& [investor, owner] : idle.investors) {
    if (owner.deposits.empty() || is_cash_unsettled(treasury, investor)) continue;
    const InvestmentPlan* plan = plan_of(treasury, investor);
    const Investor::State& state = reading.state<Investor>(investor.symbol());
    Money amount, cash = investor_checks::allottable(state);
    for (const IdleDeposit& deposit : owner.deposits) {
      if (deposit.kept_by_init && !idle.is_real.value_or(false)) continue;  // `tally init` did that only for real money
      if (awaited_deposits.contains({investor, deposit.key}) ||
          (!deposit.kept_by_init && is_kept_deposit(treasury.plans, investor, deposit.key)))
        cash -= deposit.amount;
      else if ((plan || deposit.is_top_up) && !is_spent_by_lost_node(treasury, investor, deposit.key))
        amount += deposit.amount;
    }
    amount =
        whole_units(std::min(amount, plan ? cash_needed_for_targets(state, *plan, cash) : cash), treasury.minimum_unit).whole;
    if (amount < small_balance_limit(treasury.minimum_unit)) continue;
    Phrase remedy = plan ? offer("To invest it", REBALANCE, investor) : allotment_remedy(state, investor, amount);
    if (const auto& offered = treasury.plans.offered; remedy.empty() && !offered.empty())  // as for a leaver who has returned
      remedy = phrase("To invest it, {} and then {}.",
                      suggest(CHOOSE_PLAN, investor, offered.size() == 1 ? offered.begin()->first.text() : "PLAN"),
                      mention(REBALANCE, investor));
    if (!remedy.empty())
      tasks.add(Code::DEPOSIT_IDLE, investor.text(),
                phrase("{} that {} deposited is not invested.", task_amount(treasury, amount), investor),
                remedy + " " + offer("To leave it as cash", KEEP_CASH, investor));
  }
}

bool has_lots_to_adopt(ShardReading& reading, InvestorId investor, const InvestmentPlan& plan) {
  const PlanPortfolio portfolio = portfolio_of(reading.state<Investor>(investor.symbol()), plan);
  return std::ranges::any_of(portfolio.others, [&](const auto& other) { return can_join_plan(reading, portfolio, other); });
}

void add_changed_plan_tasks(ShardReading& reading, const TreasuryState& treasury, TaskList& tasks) {
  const PlanRegister& plans = treasury.plans;
  std::set<InvestorId> waiting;
  for (const auto& [number, rebalance] : plans.rebalances)
    if (rebalance.next == InvestmentStep::move) waiting.insert(rebalance.investors.begin(), rebalance.investors.end());
  for (const InvestorId investor : waiting)
    tasks.add(problem_of(Code::INVESTMENT_DELAYED, Severity::info,
                         phrase("The rebalance of {} waits for an open order or a closed market.", investor),
                         std::string(investor.text()), "It continues by itself. Keep the node running when the market opens."));
  std::map<PlanId, std::vector<Phrase>> differing;
  for (const auto& [investor, follower] : plans.followers)
    if (!waiting.contains(investor) && !treasury.payouts.contains(investor) &&  // a withdrawal would deny the rebalance
        (follower.differs || has_lots_to_adopt(reading, investor, plans.offered.at(follower.plan))))
      differing[follower.plan].emplace_back(investor);
  for (const auto& [plan, names] : differing)
    tasks.add(Code::PLAN_DIFFERS, plan.text(),
              phrase("The plan {} has changed for {} since their last rebalance, or that rebalance was cancelled.", plan,
                     first_names(names)),
              names.size() == 1 ? offer("To apply it", REBALANCE, names.front()) : offer("To apply it", REBALANCE_PLAN, plan));
}

void add_blocked_part_tasks(ShardReading& reading, Symbol account, const BindingsByStrategy& strategies, TaskList& tasks) {
  const PlanRegister& plans = reading.state<Treasury>(account).plans;
  std::set<PlanId> followed;
  for (const auto& [investor, follower] : plans.followers) followed.insert(follower.plan);
  for (const PlanId plan : followed)
    for (const PlanObstacle& obstacle : plan_obstacles(reading, account, plans.offered.at(plan), strategies))
      if (obstacle.is_certain) tasks.add(Code::PLAN_PART_BLOCKED, plan.text(), obstacle.text + '.', obstacle.remedy + ".");
}

// Accepting the missed entry does not end this task, because later deposits still reach the part.
void add_idle_holding_tasks(ShardReading& reading, const TreasuryState& treasury, TaskList& tasks) {
  std::map<InvestorId, std::pair<Money, std::vector<Phrase>>> idle;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (!is_flat_holding(state) || !state.terms.active || state.ended || has_refused_purchase(state)) return;
    if (is_resizing(state) || state.pending || wishes::is_busy(state) || is_cash_unsettled(treasury, state.investor)) return;
    const Money amount = equity(state, state.price);
    if (amount < small_balance_limit(treasury.minimum_unit) || is_below_smallest_order(treasury, state)) return;
    if (state.missed && is_saving_for_order(treasury, state, state.missed->rule)) return;
    idle[state.investor].first += amount;
    idle[state.investor].second.emplace_back(SubscriptionId(name));
  });
  for (const auto& [investor, parts] : idle)
    tasks.add(Code::HELD_PART_IDLE, investor.text(),
              phrase("{} is not invested in {}. A held part gets no signal, so it does not enter by itself.",
                     task_amount(treasury, parts.first), first_names(parts.second)),
              (plan_of(treasury, investor) ? phrase("To invest it, {}. {}", suggest(REBALANCE, investor),
                                                    offer("To buy only one part", ENTER, parts.second.front()))
                                           : phrase("To buy one part, {}.", suggest(ENTER, parts.second.front()))) +
                  " If it should stay cash, deactivate the subscription.");
}

// A converting part owes a little if the price has risen between its conversion and its fill.
bool has_currency_loan(const TreasuryState& treasury, const Subscription::State& state) {
  if (state.source != holding_source() || !state.foreign || state.margin || wishes::is_busy(state)) return false;
  const Money debt = -state.foreign->cash, value = abs(notional(state.price, state.position, state.multiplier));
  return debt >= std::max(small_balance_limit(treasury.minimum_unit), state.pair ? pair_amount(state.pair->lot) : Money{}) &&
         debt > scaled(value, state.auto_convert ? gap_reserve : per_mille(10), Ratio::whole(1), Rounding::up);
}

void add_currency_loan_tasks(ShardReading& reading, const TreasuryState& treasury, TaskList& tasks) {
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (!has_currency_loan(treasury, state) || borrows_by_choice(treasury, treasury.book_of(SubscriptionId(name)))) return;
    const ProductDefined& product = treasury.markets.at(state.product).terms;
    const std::string obstacle = conversion_obstacle(treasury, product);
    tasks.add(Code::CURRENCY_LOAN, name.text(),
              phrase("{} {} on a loan of {} {}. It may cost interest, and it offsets the exchange rate's gains and losses.",
                     SubscriptionId(name), either(phrase("holds {}", state.product), "was bought"),
                     money_text(-state.foreign->cash, product.minimum_unit), state.currency),
              phrase("{} {}.{}", obstacle.empty() ? "To repay it," : "It cannot be repaid yet, because " + obstacle + ". Then",
                     suggest(CONVERT, SubscriptionId(name)),
                     in_terminal(" To keep the loan, write `autoConvert: false` in the plan.")));
  });
}

// A bust or a late split can leave a position in a subscription that a rebalance has emptied.
void add_leftover_tasks(ShardReading& reading, const TreasuryState& treasury, TaskList& tasks) {
  for (const auto& [investor, follower] : treasury.plans.followers)
    for (const auto& [name, holding] : reading.state<Investor>(investor.symbol()).holdings) {
      if (!holding.plan || !holding.plan->retired || holding.stake.position == Quantity{}) continue;
      const Subscription::State& state = reading.state<Subscription>(name.symbol());
      if (!wishes::closable(state, held(state)) || wishes::is_busy(state) || !resize_refusal(state).empty() ||
          is_cash_unsettled(treasury, investor))
        continue;
      tasks.add(
          problem_of(Code::PLAN_DIFFERS, Severity::warning,
                     either(phrase("{} has left the plan of {}, but holds {} {}.", name, investor, state.position, state.product),
                            phrase("{} still holds {} {}, which has left the plan.", investor, state.position, state.product)),
                     std::string(name.text()), offer("", REBALANCE, investor)));
    }
}

// A plan adopts existing subscriptions only when the investor joins it, so the advice is to leave the plan and join again.
std::string name_collision_remedy(const TreasuryState& treasury, InvestorId investor, const Investor::Holding& holding) {
  std::uint64_t number = treasury.subscriptions.size();
  while (treasury.subscription_index.contains(SubscriptionId(fmt::format("part-{}", number)))) ++number;
  const std::string replacement =
      holding.group
          ? fmt::format("deactivate the group {}, release its capital, and add it under another name", holding.group->text())
          : fmt::format(
                "run `tally subscription add part-{} --investor {} --source {} --product {} --capital {} --risk {} --leverage "
                "{}`",
                number, investor.text(), holding.source.text(), holding.product.text(), treasury.minimum_unit.text(),
                holding.terms.risk_fraction.text(), holding.terms.leverage_max.text());
  return fmt::format(
      "Run `tally investor plan {0} --none`. Then {1}. Finally run `tally investor plan {0} {2}` and `tally investor rebalance "
      "{0}`.",
      investor.text(), replacement, plan_of(treasury, investor)->name.text());
}

// Reports name collisions. The Investor entity generates the names of a plan's subscriptions without seeing other investors'
// names.
void add_name_collision_tasks(ShardReading& reading, const TreasuryState& treasury, TaskList& tasks) {
  for (const auto& [investor, follower] : treasury.plans.followers)
    for (const auto& [name, holding] : reading.state<Investor>(investor.symbol()).holdings)
      if (holding.plan && holding.terms.active && treasury.subscription_index.contains(name) &&
          treasury.accounts[treasury.book_of(name).investor].investor != investor)
        tasks.add(Code::RESIZE_REFUSED, investor.text(),
                  phrase("Nothing is invested in {} for {}, because another investor has a subscription {}.", holding.product,
                         investor, either(phrase("named {}", name), "of the same name")),
                  name_collision_remedy(treasury, investor, holding));
}

// Reports investments blocked by an open withdrawal. This is only info: a withdrawal that needs an operator has its own task.
void add_payout_wait_tasks(const TreasuryState& treasury, TaskList& tasks) {
  for (const auto& [investor, payout] : treasury.payouts) {
    const auto is_posted = [&, own = investor](const WaitingInvestment& waiting) {
      return waiting.investor == own && waiting.step != InvestmentStep::restore && waiting.step != InvestmentStep::reinvest &&
             !treasury.plans.unposted.contains({own, waiting.key});
    };
    if (has_open_rebalance(treasury, investor) || std::ranges::any_of(treasury.plans.waiting, is_posted))
      tasks.add(problem_of(Code::INVESTMENT_DELAYED, Severity::info,
                           phrase("Nothing is invested for {} while their withdrawal is open.", investor),
                           std::string(investor.text()), "It continues when the withdrawal is booked or cancelled."));
  }
}

void add_moved_deposit_tasks(const TreasuryState& treasury, TaskList& tasks) {
  for (const WaitingInvestment& waiting : treasury.plans.waiting) {
    if (treasury.plans.unposted.contains({waiting.investor, waiting.key})) continue;
    if (const auto holder = holder_of_moved_deposit(treasury, waiting))
      tasks.add(problem_of(
          Code::INVESTMENT_DELAYED, has_open_rebalance(treasury, *holder) ? Severity::info : Severity::warning,
          phrase("The deposit that was moved to {} waits, because the cash of {} is overdrawn.", waiting.investor, *holder),
          std::string(waiting.investor.text()),
          phrase("It continues when a posted deposit or {} has repaid that.",
                 either(mention(REBALANCE, *holder), "a rebalance"))));
  }
}

// A single cancelled order is routine, so only repeated refusals count.
bool retries_refused_sale(const Subscription::State& state) { return is_resizing(state) && state.resize->refusals > 1; }

std::optional<Severity> resize_refusal_severity(const Subscription::State& state) {
  if (retries_refused_sale(state)) return Severity::warning;
  if (resize_refusal(state).empty()) return std::nullopt;
  if (!is_purchase(state.resize->kind)) return Severity::warning;
  if (!has_refused_purchase(state) || is_purchase_too_small(state)) return std::nullopt;  // a later deposit adds to a remainder
  const RefusalKind kind = row_of_code(resize_refusal(state).text()).refusal.kind;
  const bool is_expected = kind == RefusalKind::chosen || kind == RefusalKind::by_design;
  return is_expected ? Severity::info : Severity::warning;
}

// "ann-spy could not reduce its position in SPY, because ...". The console's title of a subscription has the product already.
Phrase resize_text(SubscriptionId name, const char* verb, bool buys, ProductId product, const std::string& cause, RuleId rule) {
  return phrase("{} {} {}{}, because {}{}.", name, verb, buys ? "invest its new money" : "reduce its position",
                in_terminal(phrase(" in {}", product)), cause, in_terminal(phrase(" ({})", rule)));
}

Phrase retried_orders_remedy() { return phrase("The node keeps trying. {} shows the broker's responses.", mention(SEE_ORDERS)); }

HealthProblem refused_resize_task(SubscriptionId name, const Subscription::State& state, Severity severity) {
  if (retries_refused_sale(state))
    return problem_of(Code::RESIZE_REFUSED, severity,
                      phrase("The orders of {} to reduce its position in {} were not filled.", name, state.product),
                      std::string(name.text()), retried_orders_remedy());
  const RuleId rule = resize_refusal(state);
  const bool buys = is_purchase(state.resize->kind);
  const std::string cause =
      !buys && rule == Code::STALE ? "its sale has waited for more than 12 days, and was dropped" : cause_of_rule(rule);
  const Phrase retry =
      buys ? suggest(ENTER, name) : suggest(state.resize->kind == ResizeKind::raise ? COLLECT_FEES : REBALANCE, state.investor);
  return problem_of(Code::RESIZE_REFUSED, severity, resize_text(name, "could not", buys, state.product, cause, rule),
                    std::string(name.text()),
                    phrase("When the cause is gone, {}. {}", retry, offer("To accept this", ACCEPT, name)));
}

}  // namespace

std::vector<HealthProblem> plan_tasks(ShardReading& reading, Symbol account, const IdleDeposits& idle,
                                      const BindingsByStrategy& strategies) {
  const TreasuryState& treasury = reading.state<Treasury>(account);
  TaskList tasks;
  add_name_collision_tasks(reading, treasury, tasks);
  for (const Severity severity : {Severity::warning, Severity::info})  // warnings first, so the row limit hides none
    reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
      if (resize_refusal_severity(state) == severity) tasks.add(refused_resize_task(SubscriptionId(name), state, severity));
    });
  add_idle_deposit_tasks(reading, account, idle, tasks);
  add_blocked_part_tasks(reading, account, strategies, tasks);
  add_idle_holding_tasks(reading, treasury, tasks);
  add_currency_loan_tasks(reading, treasury, tasks);
  add_unpaid_fee_tasks(treasury, tasks);
  add_idle_income_tasks(reading, account, tasks);
  add_leftover_tasks(reading, treasury, tasks);
  add_changed_plan_tasks(reading, treasury, tasks);
  add_payout_wait_tasks(treasury, tasks);
  add_moved_deposit_tasks(treasury, tasks);
  std::vector<HealthProblem> rows;
  tasks.append_to(rows);
  return rows;
}

std::vector<OpenResize> open_resizes(ShardReading& reading) {
  std::vector<OpenResize> resizes;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (!is_resizing(state)) return;
    const bool buys = is_purchase(state.resize->kind),
               uses_resting_order = buys && state.entry && state.entry->type != OrderType::market;
    const Time attempted = wishes::is_growing(state) && state.heard ? state.heard->at : state.resize->at;
    resizes.push_back({SubscriptionId(name), state.product, buys,
                       uses_resting_order ? attempted + state.entry->patience_ms * ns_per_ms : state.resize->at,
                       resize_obstacle(state)});
  });
  return resizes;
}

// A delay caused by a halt or a dry run is only info, because those have their own status rows and may be deliberate. A sale that
// waits for the open is listed at once, because it may follow a command that has long returned.
void add_delayed_resizes(const std::vector<OpenResize>& resizes, const std::function<std::int64_t(ProductId, Time)>& open_ns,
                         std::vector<HealthProblem>& rows) {
  TaskList tasks;
  for (const Severity severity : {Severity::warning, Severity::info})  // warnings first, so the row limit hides none
    for (const auto& [subscription, product, buys, since, obstacle] : resizes) {
      const bool is_halted = wishes::is_halt(obstacle) || obstacle == Code::DAILY_LOSS_PAUSE;
      const bool is_overdue = !is_halted && open_ns(product, since) >= resize_tolerated_ns;
      const bool awaits_open = !buys && obstacle == Code::MARKET_CLOSED;
      if (severity == Severity::warning ? !is_overdue : is_overdue || !(is_halted || awaits_open)) continue;
      const Phrase remedy = is_overdue                  ? retried_orders_remedy()
                            : obstacle == Code::DRY_RUN ? "It continues when live trading is approved."
                            : is_halted                 ? "It continues when trading resumes."
                                                        : "It continues by itself. Keep the node running when the market opens.";
      tasks.add(problem_of(Code::INVESTMENT_DELAYED, severity,
                           resize_text(subscription, "still waits to", buys, product, cause_of_rule(obstacle), obstacle),
                           std::string(subscription.text()), remedy));
    }
  tasks.append_to(rows);
}

}  // namespace tally

// Derives an account's problems and operator tasks from its journal, for the health report. StatusProjection holds the part that
// is accumulated incrementally between calls.
#include "node/operations/account_condition.hpp"

#include "actors/broker_session/broker_session.hpp"
#include "actors/netting_book/netting_book.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/limit_watch.hpp"
#include "actors/subscription/completed_lot.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "node/core/alert_causes.hpp"
#include "node/operations/drift_problems.hpp"
#include "node/operations/entry_probe.hpp"
#include "node/operations/lot_fractions.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/wishes.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/risk_authority/rules.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/shape.hpp"
#include "node/core/risk_text.hpp"
#include "node/operations/cash_tasks.hpp"
#include "node/operations/operator_tasks.hpp"
#include "node/operations/protection_health.hpp"
#include "node/operations/restore_steps.hpp"
#include "node/operations/source_tasks.hpp"
#include "node/operations/task_list.hpp"
#include "node/views/position_mismatches.hpp"

namespace tally {
namespace {

void add_risk_problems(const RiskState& risk, std::vector<HealthProblem>& problems) {
  if (!risk.armed) problems.push_back(problem_of(Code::NOT_RECONCILED, std::string(not_reconciled_text)));
  std::string missing;
  for (const auto& [limit, value] : limits_as_text(limits_at_equity(risk.limits, risk.equity_limits), PickerKey::account))
    if (value == "none") missing.append(missing.empty() ? "" : ", ").append(limit);
  if (!missing.empty())
    problems.push_back(
        problem_of(Code::LIMIT_MISSING, "Every entry is denied, because these risk limits are not set: " + missing + '.'));
  for (const auto& [product, jump] : risk.jumps)
    problems.push_back(problem_of(Code::PRICE_UNCONFIRMED, price_jump_text(product, jump), std::string(product.text())));
}

HealthProblem halt_problem(const TradingScope& scope, const Halt& halt, bool resets_peak) {
  using enum ActionKind;
  const Phrase resume = scope.kind == ScopeKind::account ? suggest(RESUME, "cause resolved")
                                                         : suggest(RESUME_SCOPE, shape::enumerator_name(scope.kind), scope.name);
  const Phrase remedy = resets_peak
                            ? phrase("To accept the loss{}, {}.",
                                     in_terminal(" and measure the drawdown from the present equity"), suggest(RESET_PEAK))
                            : phrase("When the cause is gone, {}.", resume);
  return problem_of(Code::TRADING_HALTED, halted_text(text_of(scope), halt.by.text(), halt.reason), text_of(scope), remedy);
}

void add_halts(const RiskState& risk, AccountCondition& condition) {
  if (risk.pause) condition.tasks.push_back(problem_of(Code::DAILY_LOSS_PAUSE, risk.pause->reason, "", "No action is needed."));
  const bool resets_peak = risk.halts.contains(Code::DRAWDOWN_EXCEEDED) && drawdown_exceeded(risk);
  const auto other = std::ranges::find_if(risk.halts, [](const auto& halt) { return halt.first != Code::INVARIANT_BROKEN; });
  if (other != risk.halts.end()) condition.problems.push_back(halt_problem({}, other->second, resets_peak));
  for (const auto& [scope, halt] : risk.scoped_halts) condition.problems.push_back(halt_problem(scope, halt, false));
}

void add_broken_invariants(const RiskState& risk, const ShardState& shard, AccountCondition& condition) {
  if (const auto halt = risk.halts.find(Code::INVARIANT_BROKEN); halt != risk.halts.end())
    return condition.problems.push_back(problem_of(Code::INVARIANT_BROKEN, halt->second.reason));
  TaskList accepted;
  for (const auto& [entity, invariant] : shard.broken)
    accepted.add(problem_of(Code::INVARIANT_ACCEPTED, text_of(InvariantBroken{invariant, {entity}}), text_of(entity)));
  accepted.append_to(condition.tasks);
}

// Lists up to rows_per_code_max subjects per rule. A full list means that any subject may be affected.
std::vector<AlertCause> present_alert_causes(ShardReading& reading, Symbol account, const TradeAttempts& attempts) {
  std::vector<AlertCause> causes;
  std::map<Code, std::size_t> counts;
  const auto add = [&](Code rule, std::string_view subject, Time since = {}) {
    if (++counts[rule] <= rows_per_code_max) causes.push_back({std::string(text_of(rule)), std::string(subject), since.ns});
  };
  RiskState risk = reading.state<RiskAuthority>(account);
  risk.violated.clear();  // otherwise violations_of() would skip those already reported today
  for (const Violation& violation : violations_of(risk))
    if (!violation.halts) causes.push_back({std::string(violation.rule), ""});
  for (const auto& [product, state] : risk.products)
    if (state.contract && is_open(state)) add(Code::EXPIRY_APPROACHING, product.text());
  for (const auto& [id, order] : reading.state<BrokerSession>(account).open)
    if (order.cancels > 0) add(Code::CANCEL_WITHOUT_EFFECT, id.text());
  if (!reading.state<Reconciliation>(account).clean) add(Code::RECONCILIATION_UNSETTLED, "");
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    const Time since = attempts.of(SubscriptionId(name)).exit_since;
    if (unwanted(state) && abs(state.position) >= state.lot) add(Code::FORCED_FLAT_UNFILLED, name.text(), since);
    if (state.withdrawal) add(Code::REDUCTION_UNFILLED, name.text(), since);
    if (state.slot && state.slot->status == SlotStatus::exiting) add(Code::GROUP_EXIT_UNFILLED, state.investor.text(), since);
  });
  return causes;
}

void add_order_problems(const BrokerSessionState& session, std::vector<HealthProblem>& problems) {
  for (const auto& [id, order] : session.open) {
    if (order.standing.status != OrderStatus::unknown) continue;
    const std::string name(id.text());
    problems.push_back(problem_of(Code::ORDER_IN_DOUBT,
                                  "The outcome of order " + name + " is unknown, so entries and its owners' exits in " +
                                      std::string(order.batch.product.text()) + " wait.",
                                  name));
  }
}

bool is_exit_briefly_delayed(const Subscription::State& state) {
  const bool waits = state.exit_delayed || wishes::exit_awaits_open(state) || wishes::awaits_lot_sale(state);
  return waits && state.flat_retries <= Subscription::quiet_exit_retries;
}

void add_mismatches(ShardReading& reading, const std::vector<PositionMismatch>& mismatches, const RiskState& risk,
                    AccountCondition& condition) {
  MismatchCounts& counts = condition.mismatch_counts;
  for (const PositionMismatch& row : mismatches) {
    ++(row.status == MismatchStatus::missed    ? counts.missed
       : row.status == MismatchStatus::pending ? counts.pending
                                               : counts.working);
    if (row.rule == Code::EXIT_UNFILLED && !is_exit_briefly_delayed(reading.state<Subscription>(row.subscription.symbol())))
      condition.failed_exits.insert(row.product);
    const auto product = risk.products.find(row.product);
    const bool holds = product != risk.products.end() && product->second.is_position(row.position);  // dust cannot be sold
    if (row.status == MismatchStatus::missed && holds && sign(row.position) != row.source_direction.value)
      condition.unprotected.emplace_back(row.subscription.text());
    const bool has_left = row.position == Quantity{} && row.rule == Code::INVESTOR_CLOSED;
    if (!has_left && condition.mismatches.size() < mismatches_listed_max)
      condition.mismatches.push_back({std::string(row.subscription.text()), std::string(row.product.text()),
                                      std::string(shape::enumerator_name(row.status)), row.reason});
  }
}

}  // namespace

AccountCondition read_account_condition(const Journal& journal, Symbol account, const MarketView& market, Time now,
                                        StatusProjection& fold, const BindingsByStrategy& strategies) {
  ShardReading reading(journal, account);
  fold.advance(journal, account);  // after `reading` is created, so that the fold covers all its intents
  AccountCondition condition{reading.state<RiskAuthority>(account).limits.mark_age_ms_max};
  condition.followed = read_followed_sources(reading);
  for (const auto& [name, plan] : reading.state<Treasury>(account).plans.offered)
    for (const PlanPart& part : plan.parts)
      if (part.is_held()) condition.held_by_plans.insert(part.products.begin(), part.products.end());
  std::set<ProductId> held;
  reading.for_each<Subscription>([&](Symbol, const Subscription::State& state) {
    if (!state.investor.empty() && (state.terms.active || state.position != Quantity{})) condition.traded.insert(state.product);
    if (state.position == Quantity{}) return;
    held.insert(state.product);
    if (state.loss_limit && abs(state.position) >= state.lot) condition.loss_limited.insert(state.product);
    condition.holding_sources.insert(state.source);
  });
  reading.for_each<NettingBook>([&](Symbol key, const NettingBook::State& book) {
    const ProductId product(key);
    if (book.product_ended) condition.ended.insert(product);
    if (book.bounds && !book.bounds->trades && held.contains(product))
      condition.blocked[product] = "the broker takes no orders (" + book.bounds->status + ")";
  });
  const auto& request = reading.state<Reconciliation>(account).request;
  condition.reconciling = request && (request->cause == "start" || request->cause == "reconnect");
  add_risk_problems(reading.state<RiskAuthority>(account), condition.problems);
  add_order_problems(reading.state<BrokerSession>(account), condition.problems);
  add_incomplete_payouts(reading.state<Treasury>(account), condition.problems);
  if (const auto& stopped = reading.core().stopped; !stopped.empty())
    condition.problems.push_back(problem_of(
        Code::ACTOR_STOPPED, stopped_actors_text(stopped.size()), "",
        offer("", ActionKind::RESUME_ACTOR, text_of(stopped.begin()->first)) + in_terminal(" `tally tree` lists them all.")));
  const std::vector<PositionMismatch> mismatches = position_mismatches(reading);
  add_mismatches(reading, mismatches, reading.state<RiskAuthority>(account), condition);
  condition.tasks = account_tasks(reading, account, mismatches, now);
  std::ranges::move(plan_tasks(reading, account, fold.facts().idle_deposits, strategies), std::back_inserter(condition.tasks));
  add_source_tasks(reading, fold.facts(), condition.followed, condition.tasks);
  condition.balance_differs_since = start_of_balance_difference(reading.state<Treasury>(account));
  condition.resizes = open_resizes(reading);
  for (OpenResize& resize : condition.resizes)
    resize.since = fold.facts().sessions.waiting_since(resize.subscription, resize.since);
  condition.missed_trades = missed_trades(reading, account, fold.facts());
  condition.gaps = position_gaps(reading, account, mismatches, fold.facts().attempts);
  add_broken_invariants(reading.state<RiskAuthority>(account), reading.core(), condition);
  add_halts(reading.state<RiskAuthority>(account), condition);
  add_drift_problems(reading, account, now, condition);
  add_restore_problem(reading, account, now, condition);
  condition.alert_causes = present_alert_causes(reading, account, fold.facts().attempts);
  add_protection(reading, account, market, condition);
  condition.crossed = crossed_positions(reading, fold.facts().stop_crossings);
  add_entry_capacity_problems(reading, account, market, condition);
  return condition;
}

}  // namespace tally

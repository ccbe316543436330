// Random steps of the account simulation: an operator's commands, node restarts, and injected failures of entities (the account's
// components). `World` is the simulated account, and its oracle is an independent ledger.
#include <algorithm>

#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

OperatorId by_operator() { return universe().operator_name; }

TradingScope some_scope(const World& world, Random& random) {
  const std::array<TradingScope, 4> scopes{{{},
                                            {ScopeKind::source, random.one_of(universe().sources).symbol()},
                                            {ScopeKind::investor, random.one_of(universe().investors).symbol()},
                                            {ScopeKind::subscription, some_subscription(world, random).symbol()}}};
  return random.one_of(scopes);
}

// ---- limits and halts

void change_risk_limits(World& world, Random& random) {
  ChangeLimits change{world.next_key(), by_operator(), generous_limits()};
  switch (random.below(9)) {
    case 0:
      change.limits.order_notional_max = some_amount(random, 60'000);
      break;
    case 1:
      change.limits.leverage_max = Ratio::whole(2);
      break;
    case 2:
      change.limits.allow_short = false;
      break;
    case 3:
      change.limits.daily_loss_max = some_amount(random, 5'000);
      break;
    case 4:
      change.limits.leverage_max = Ratio::whole(-1);
      break;
    case 5:
      change.limits.drawdown_max = Ratio::parse("0.001");
      break;
    case 6:
    case 7:
      change.limits.order_notional_max = change.limits.gross_notional_max = change.limits.daily_loss_max = std::nullopt;
      change.equity_limits = {Ratio::whole(4), Ratio::parse(random.chance(80) ? "2" : "0.1"), Ratio::parse("0.00001"), true};
      break;
    default:
      change.picker_key = PickerKey::account_and_source;
  }
  world.command(change);
}

void change_source_budgets(World& world, Random& random) {
  ChangeBudgets change{world.next_key(), by_operator(), random.chance(50)};
  for (const SignalSourceId source : universe().sources)
    change.budgets.push_back({source, Ratio::parse(random.chance(70) ? "0.5" : "0.00002")});
  world.command(change);
}

void halt_trading(World& world, Random& random) {
  world.command(HaltTrading{world.next_key(), by_operator(), "drill", some_scope(world, random)});
}

void resume_trading(World& world, Random& random) {
  if (random.chance(70)) world.command(ChangeLimits{world.next_key(), by_operator(), generous_limits()});
  for (const TradingScope& scope : std::set(world.halts())) {
    world.command(RequestRearm{world.next_key(), by_operator(), "drill", scope});
    if (random.chance(50)) world.command(RequestRearm{world.next_key(), by_operator(), "loss accepted", scope, true});
    world.command(ConfirmRearm{world.next_key(), by_operator(), world.last_resume_request() + (random.chance(10) ? 1 : 0)});
  }
}

// The tightest limit halts the account after any loss, so only a new peak lets it resume.
void accept_drawdown(World& world, Random&) {
  const auto risk = [&]() -> const RiskState& { return world.node().state<RiskAuthority>(world.node().shard()); };
  ChangeLimits change{world.next_key(), by_operator(), generous_limits()};
  change.limits.drawdown_max = Ratio::from_units(1);
  world.command(change);
  const std::uint64_t earlier = world.last_resume_request();
  world.command(RequestRearm{world.next_key(), by_operator(), "loss accepted", {}, true});
  if (world.last_resume_request() != earlier) {
    world.command(ConfirmRearm{world.next_key(), by_operator(), world.last_resume_request()});
    if (world.node().stopped().empty() && risk().halts.empty() && risk().peak > equity(risk()))
      violate("a reset leaves no drawdown", risk().peak, equity(risk()));
  }
  world.command(ChangeLimits{world.next_key(), by_operator(), generous_limits()});
}

void flatten_positions(World& world, Random& random) {
  world.command(FlattenPositions{world.next_key(), by_operator(), "drill", some_scope(world, random)});
}

void set_investor_ceiling(World& world, Random& random) {
  SetInvestorCeiling ceiling{world.next_key(), by_operator(), random.one_of(universe().investors)};
  if (random.chance(75)) ceiling.leverage_max = Ratio::whole(1 + random.below(8));
  if (random.chance(40)) ceiling.risk_fraction = fraction_of(Ratio::whole(1), 1 + random.below(20), 100);
  world.command(ceiling);
}

void confirm_price(World& world, Random& random) {
  world.command(ConfirmPrice{world.next_key(), by_operator(), some_product(world, random)});
}

void request_reconciliation(World& world, Random&) { world.command(RequestReconciliation{world.next_key(), "operator"}); }

// ---- drifts (reconciliation breaks)

// An assignment without an assignee, at the price that the broker's reports imply.
ResolveDrift assignment_of(World& world, const DriftDetected& drift) {
  ResolveDrift resolve{world.next_key(), by_operator(), drift.drift, "checked", {}, {}};
  if (!drift.currency.empty()) resolve.price = Price::whole(ModelBroker::other_asset_price);
  if (drift.kind != DriftKind::position) return resolve;
  resolve.price = world.broker().price(drift.product);
  if (!drift.origin || !drift.origin->cash) return resolve;
  const Int128 volume = drift.difference.units() * universe().definition(drift.product).multiplier;
  if (const Int128 implied = -drift.origin->cash->units() / volume; implied > 0 && implied < Int128{resolve.price->units()} * 30)
    resolve.price = Price::from_units(static_cast<std::int64_t>(implied));
  return resolve;
}

std::vector<SubscriptionId> assignees_of(const World& world, const DriftDetected& drift) {
  std::vector<SubscriptionId> assignees;
  for (const auto& [subscription, book] : world.oracle().subscriptions())
    if (drift.kind == DriftKind::cash || book.product == drift.product) assignees.push_back(subscription);
  return assignees;
}

void assign_drift(World& world, Random& random) {
  const auto& open = world.oracle().open_drifts();
  if (open.empty()) return;
  const DriftDetected drift = std::next(open.begin(), random.below(static_cast<std::int64_t>(open.size())))->second;
  ResolveDrift resolve = assignment_of(world, drift);
  const std::vector<SubscriptionId> assignees = assignees_of(world, drift);
  const std::int64_t dice = random.below(100);
  if (drift.kind == DriftKind::target_residual) return world.command(resolve);
  if (drift.kind == DriftKind::position && random.chance(15)) resolve.price = fraction_of(*resolve.price, random.below(3), 1);

  if (dice < 50 || assignees.empty()) {
    resolve.pro_rata = true;
  } else if (dice < 70) {
    resolve.subscription = random.one_of(assignees);
  } else if (dice < 78) {
    resolve.subscription = some_subscription(world, random);  // perhaps of another product
  } else if (dice < 86) {
    resolve.investor = random.one_of(universe().investors);
  } else {
    for (const auto& [subscription, times] : {std::pair(assignees.front(), 2), std::pair(assignees.back(), -1)}) {
      DriftShare& share = resolve.shares.emplace_back(DriftShare{subscription, {}, {}});
      if (drift.kind == DriftKind::cash)
        share.amount = fraction_of(drift.amount, times, 1);
      else
        share.quantity = fraction_of(drift.difference, times, 1);
    }
  }
  const bool both_signs = !resolve.shares.empty();
  world.command(std::move(resolve));
  if (both_signs && !open.contains(drift.drift)) world.log().coverage.count("shares of both signs");
}

// ---- failures

void restart_node(World& world, Random& random) { world.restart(random.chance(70)); }

void fail_entity(World& world, Random& random) {
  if (!world.node().stopped().empty()) return;
  const Symbol account = universe().account.symbol();
  const std::array<EntityRef, 8> entities{{{EntityKind::signal, some_product(world, random).symbol()},
                                           {EntityKind::investor, random.one_of(universe().investors).symbol()},
                                           {EntityKind::subscription, some_subscription(world, random).symbol()},
                                           {EntityKind::netting_book, some_product(world, random).symbol()},
                                           {EntityKind::risk_authority, account},
                                           {EntityKind::broker_session, account},
                                           {EntityKind::reconciliation, account},
                                           {EntityKind::treasury, account}}};
  world.node().inject_failure(random.one_of(entities), random.chance(75) ? 3 : 1);
}

void resume_entity(World& world, Random& random) {
  if (world.node().stopped().empty()) return;
  const auto [entity, waiting] = *world.node().stopped().begin();
  if (random.chance(25) && !waiting.empty()) world.submit_without_admission(InputQuarantined{entity, waiting.front(), "poison"});
  world.resume(entity);
}

void report_broken_invariant(World& world, Random& random) {
  const EntityRef entity{EntityKind::investor, random.one_of(universe().investors).symbol()};
  world.submit_without_admission(InvariantBroken{"a drill", {entity}});
}

// No loss limit may keep the payouts held.
void accept_findings(World& world, Random&) {
  world.command(ChangeLimits{world.next_key(), by_operator(), generous_limits()});
  const RiskState& risk = world.node().state<RiskAuthority>(world.node().shard());
  world.command(RequestRearm{world.next_key(), by_operator(), "checked", {}, risk.halts.contains(Code::DRAWDOWN_EXCEEDED)});
  world.command(ConfirmRearm{world.next_key(), by_operator(), world.last_resume_request()});
}

void compare_exports(World& world, Random&) { world.check_exports(); }

}  // namespace

RiskLimits generous_limits() {
  RiskLimits limits;
  limits.position_max = limits.order_quantity_max = Quantity::whole(1'000'000'000);
  limits.order_notional_max = limits.gross_notional_max = limits.daily_loss_max = Money::whole(1'000'000'000);
  limits.leverage_max = Ratio::whole(100);
  limits.drawdown_max = Ratio::parse("0.99");
  limits.open_positions_max = 1'000;
  return limits;
}

// Pro rata if possible. Otherwise the manager takes the drift, in an inactive subscription of its product.
void assign_every_drift(World& world) {
  const InvestorId manager("manager");
  for (const auto& [number, drift] : std::map(world.oracle().open_drifts())) {
    if (drift.kind == DriftKind::target_residual) continue;
    ResolveDrift resolve = assignment_of(world, drift);
    resolve.pro_rata = true;
    world.command(resolve);
    if (!world.oracle().open_drifts().contains(number)) continue;

    const ProductId product = drift.product.empty() ? universe().products.front().product : drift.product;
    const SubscriptionId subscription("manager-" + word(product));
    if (!world.oracle().subscriptions().contains(subscription)) {
      const SubscriptionTerms terms{Ratio::whole(1), Ratio::whole(1), {}, {}, true, false};
      world.command(DepositFunds{world.next_key(), manager, Money::whole(100'000'000)});
      world.command(AddSubscription{world.next_key(), subscription, manager, SignalSourceId("none"), product, {}, terms});
    }
    resolve = assignment_of(world, drift);
    resolve.subscription = subscription;
    world.command(resolve);
    // A surplus that equals a recent payout cannot be assigned. The remedy is to record it as a deposit.
    const auto& recent = world.node().state<Reconciliation>(world.node().shard()).pending.recent;
    const Money surplus = drift.origin ? drift.origin->unexplained : drift.amount;  // without what the broker has reported
    const auto is_equal_payout = [&](const PendingTransfer& posted) {
      return posted.kind == PendingKind::payout && posted.amount == surplus;
    };
    if (!world.oracle().open_drifts().contains(number) || std::ranges::none_of(recent, is_equal_payout)) continue;
    world.broker().change_silently({}, {}, -surplus);  // the model broker adds each recorded deposit
    world.command(DepositFunds{world.next_key(), manager, surplus});
  }
}

// Columns: name, relative frequency, which scenarios use the step, the message types that it covers, and its function.
std::vector<Generator> operator_generators() {
  return {
      {"change limits", 2, Usage::sometimes, {"ChangeLimits"}, change_risk_limits},
      {"change budgets", 1, Usage::sometimes, {"ChangeBudgets"}, change_source_budgets},
      {"halt", 2, Usage::sometimes, {"HaltTrading"}, halt_trading},
      {"resume", 5, Usage::always, {"RequestRearm", "ConfirmRearm"}, resume_trading},
      {"reset the peak", 2, Usage::sometimes, {"RequestRearm"}, accept_drawdown},
      {"flatten", 3, Usage::sometimes, {"FlattenPositions"}, flatten_positions},
      {"set a ceiling", 2, Usage::sometimes, {"SetInvestorCeiling"}, set_investor_ceiling},
      {"confirm a price", 1, Usage::sometimes, {"ConfirmPrice"}, confirm_price},
      {"reconcile", 5, Usage::always, {"RequestReconciliation"}, request_reconciliation},
      {"assign a drift", 14, Usage::always, {"ResolveDrift"}, assign_drift},
      {"restart", 2, Usage::sometimes, {}, restart_node},
      {"fail an entity", 6, Usage::failure, {}, fail_entity},
      {"resume an entity", 16, Usage::failure, {"EntityResumed", "InputQuarantined"}, resume_entity},
      {"report a broken invariant", 0, Usage::sometimes, {}, report_broken_invariant},
      {"accept the findings", 0, Usage::sometimes, {}, accept_findings},
      {"compare the exports", 1, Usage::sometimes, {}, compare_exports},
  };
}

}  // namespace tally::account_simulation

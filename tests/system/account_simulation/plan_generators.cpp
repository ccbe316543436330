// Random steps of the account simulation for investment plans, which divide an investor's money among weighted parts. The steps
// are mixed into two kinds of random history: those with an unreliable broker (World), and those with fees and corporate actions
// (AccountingWorld).
#include "tests/system/account_simulation/plan_generators.hpp"

#include <algorithm>

#include "actors/netting_book/netting_book.hpp"
#include "actors/subscription/subscription.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/operations/position_gaps.hpp"
#include "tests/system/account_simulation/undo_generators.hpp"

namespace tally::account_simulation {
namespace plan_steps {
namespace {

constexpr std::string_view ending_invariant = "every deposit, resize, rebalance and exit ends once its obstacles are gone";

// ---- differences between fault histories (World) and accounting histories (AccountingWorld)

std::vector<ProductId> plan_products(const World&) {
  return {universe().products[0].product, universe().products[1].product, universe().futures.front()};
}
std::vector<ProductId> plan_products(const AccountingWorld&) {
  return {acme, acme, acme, euro_share, euro_share, newco, fee_coin, future, perpetual, beta_call};
}

void publish_prices(AccountingWorld& world) { world.publish_all_prices(); }
void publish_prices(World& world) {
  for (const ProductDefined& product : universe().products)
    world.set_price(product.product, world.broker().price(product.product));
}

void confirm_deposits(AccountingWorld& world) { world.reconcile(); }
void confirm_deposits(World& world) { world.command(RequestReconciliation{world.next_key(), "operator"}); }

// ---- steps for both kinds of history

PlanId some_plan(Random& random) { return PlanId(random.chance(80) ? "main" : "other"); }

InvestorId some_member(Random& random) {
  if (random.chance(50)) return random.one_of(universe().investors);
  return InvestorId(random.chance(50) ? "eve" : "fay");
}

InvestorId some_follower(const PlanChecks& checks, Random& random) {
  const InvestorId drawn = some_member(random);
  const auto next = checks.followers().lower_bound(drawn);
  return next == checks.followers().end() || random.chance(10) ? drawn : next->first;
}

template <class AnyWorld>
PlanPart some_part(const AnyWorld& world, Random& random) {
  PlanPart part;
  const std::vector<ProductId> products = plan_products(world);
  part.source = random.one_of(universe().sources);
  part.products = {random.one_of(products)};
  part.terms.risk_fraction = fraction_of(Ratio::whole(1), 2 + random.below(20), 100);
  part.terms.leverage_max = Ratio::whole(random.chance(75) ? 1 : 3);
  part.terms.stop_required = false;
  if constexpr (std::is_same_v<AnyWorld, AccountingWorld>) {
    if (random.chance(25)) {
      part.source = SignalSourceId("rotation");
      part.products = {acme, beta_share, random.chance(60) ? euro_share : fee_coin};
      part.slots = 1 + random.below(3);
      part.timing.window_ms = 50;
    }
    part.auto_convert = part.products.back() == euro_share && random.chance(60);
  } else if (random.chance(15)) {
    part.entry.emplace().type = OrderType::limit;
    part.entry->ticks = random.below(9) - 4;
    part.entry->patience_ms = 2'000;
    part.entry->gives_up = random.chance(30);
  }
  return part;
}

// An edit keeps most parts. A few plans have weights above 1.
template <class AnyWorld>
void set_plan(AnyWorld& world, Random& random) {
  const auto& existing = world.plans().plans();
  const PlanId name = some_plan(random);
  SetPlan command{world.next_key(), universe().operator_name, {existing.empty() ? PlanId("main") : name, {}, random.chance(10)}};
  std::vector<PlanPart>& parts = command.plan.parts;
  if (existing.contains(name)) {
    command.action = random.chance(10) ? PlanAction::remove : PlanAction::change;
    for (const PlanPart& part : existing.at(name).parts)
      if (random.chance(75)) parts.push_back(part);
  }
  for (std::int64_t missing = 2 + random.below(3) - std::ssize(parts); missing > 0; --missing) {
    const PlanPart part = some_part(world, random);
    std::erase_if(parts, [&](const PlanPart& old) { return old.source == part.source && old.products[0] == part.products[0]; });
    parts.push_back(part);
  }
  std::int64_t percent_left = random.chance(60) ? 100 : 60 + random.below(44);
  for (PlanPart& part : parts) {
    const std::int64_t percent = &part == &parts.back() ? percent_left : percent_left * (20 + random.below(40)) / 100;
    part.weight = fraction_of(Ratio::whole(1), percent, 100);
    percent_left -= percent;
  }
  world.command(command);
}

template <class AnyWorld>
void follow_plan(AnyWorld& world, Random& random) {
  FollowPlan command{world.next_key(), universe().operator_name, some_member(random)};
  if (random.chance(90)) command.plan = some_plan(random);
  if (random.chance(world.oracle().equity(command.investor) == Money{} ? 95 : 5)) command.deposit = some_amount(random, 60'000);
  publish_prices(world);
  world.command(command);
  if (random.chance(20)) world.command(command);
  if (random.chance(60)) confirm_deposits(world);
}

template <class AnyWorld>
void top_up(AnyWorld& world, Random& random) {
  const InvestorId investor = some_follower(world.plans(), random);
  const DepositFunds deposit{world.next_key(), investor, some_amount(random, random.chance(85) ? 30'000 : 100)};
  if (const std::int64_t dice = random.below(100); dice < 4)
    world.command(KeepCash{world.next_key(), universe().operator_name, investor, deposit.key});
  else if (dice < 10)
    world.command(
        DeclarePayment{deposit.key, {.key = deposit.key, .investor = investor, .amount = deposit.amount, .keep_cash = true}});
  if (random.chance(85)) publish_prices(world);
  world.command(deposit);
  if (random.chance(7)) world.command(KeepCash{world.next_key(), universe().operator_name, investor});
  if (random.chance(70)) confirm_deposits(world);
}

template <class AnyWorld>
void rebalance(AnyWorld& world, Random& random) {
  RebalanceInvestors command{world.next_key(), OperatorId("rebalancer")};
  if (random.chance(50)) command.plan = some_plan(random);
  if (random.chance(command.plan.empty() ? 97 : 3)) command.investor = some_member(random);
  if (random.chance(90)) publish_prices(world);
  world.command(command);
  if (random.chance(20)) world.command(command);
}

template <class AnyWorld>
void signal_parts(AnyWorld& world, Random& random) {
  const PlanId name = some_plan(random);
  if (!world.plans().plans().contains(name)) return;
  publish_prices(world);
  for (const PlanPart& part : std::vector(world.plans().plans().at(name).parts))
    for (const ProductId product : part.products) {
      const Direction direction{std::array<std::int8_t, 6>{1, 1, 1, 1, -1, 0}[static_cast<std::size_t>(random.below(6))]};
      const Ratio stop = fraction_of(Ratio::whole(1), 8 + random.below(5), 100);
      if (random.chance(75) && !part.is_held())
        world.command(SendSignal{world.next_key(), part.source, product, direction, stop});
    }
}

template <class AnyWorld>
void increase_position_manually(AnyWorld& world, Random& random) {
  const auto& all = world.oracle().subscriptions();
  if (all.empty()) return;
  const auto& [subscription, book] = *std::next(all.begin(), random.below(std::ssize(all)));
  publish_prices(world);
  world.command(AllotCapital{world.next_key(), book.investor, subscription, some_amount(random, 3'000)});
  world.command(EnterLate{world.next_key(), universe().operator_name, subscription, 60'000, random.chance(15)});
}

// Gives a product of the plan another source, which may be the built-in one. Sometimes the old part keeps a share.
template <class AnyWorld>
void change_source(AnyWorld& world, Random& random) {
  const PlanId name("main");
  if (!world.plans().plans().contains(name)) return;
  InvestmentPlan plan = world.plans().plans().at(name);
  const auto old = plan.parts.begin() + random.below(std::ssize(plan.parts));
  PlanPart part = some_part(world, random);
  if (part.slots == 0) part.products = {random.one_of(old->products)};
  if (!old->is_held() && random.chance(60))
    part = {{}, {part.products[0]}, {}, {Ratio::whole(1), Ratio::whole(1), {}, {}, false}};
  part.auto_convert = part.products.back() == euro_share && random.chance(60);
  part.weight = random.chance(50) ? old->weight : fraction_of(old->weight, 1 + random.below(3), 4);
  old->weight -= part.weight;
  if (old->weight == Ratio{}) plan.parts.erase(old);
  plan.parts.push_back(part);
  publish_prices(world);
  if (!part.is_held())
    world.command(SendSignal{world.next_key(), part.source, part.products[0], Direction{1}, Ratio::parse("0.1")});
  world.command(SetPlan{world.next_key(), universe().operator_name, plan, PlanAction::change});
  for (const auto& [subscription, holding] : std::map(world.plans().holdings()))
    if (holding.terms.source == delivery_source())
      world.command(FollowPlan{world.next_key(), universe().operator_name, holding.terms.investor, name});
  if constexpr (std::is_same_v<AnyWorld, World>)
    if (random.chance(25)) world.node().crash_after(1 + random.below(20));
  if (random.chance(70)) world.command(RebalanceInvestors{world.next_key(), OperatorId("rebalancer"), {}, name});
}

void choose_reinvestment(AccountingWorld& world, Random& random) {
  const auto when = random.chance(60) ? Reinvestment::always : random.chance(70) ? Reinvestment::once : Reinvestment::never;
  const ReinvestIncome command{world.next_key(), universe().operator_name, some_plan(random), when};
  if (random.chance(90)) publish_prices(world);
  world.command(command);
  if (random.chance(20)) world.command(command);
}

void collect_fees(AccountingWorld& world, Random& random) {
  CollectFees command{world.next_key(), OperatorId("collector")};
  if (random.chance(30)) command.plan = some_plan(random);
  if (random.chance(command.plan.empty() ? 30 : 5)) command.investor = some_member(random);
  if (random.chance(60) && !world.oracle().has_ended(acme)) {  // a gain, whose fee exceeds a follower's cash
    world.fill_and_deliver();
    const Price risen = fraction_of(world.broker().price(acme), 112, 100);
    world.publish_price(acme, multiple_of(risen, accounting_universe().definition(acme).tick));
  }
  if (random.chance(90)) publish_prices(world);
  if (random.chance(70))
    std::ranges::find(accounting_generators(), "charge fees", &AccountingGenerator::name)->generate(world, random);
  world.command(command);
  if (random.chance(20)) world.command(command);
  if (random.chance(50)) world.fill_and_deliver();
}

// A fully invested plan, whose followers have no cash for their fees.
void hold_everything(AccountingWorld& world, Random& random) {
  InvestmentPlan plan{PlanId("main"), {}};
  for (const ProductId product : {acme, random.chance(50) ? euro_share : beta_share})
    plan.parts.push_back(
        {{}, {product}, Ratio::parse("0.5"), {Ratio::whole(1), Ratio::whole(1), {}, {}, false}, 0, {}, product == euro_share});
  publish_prices(world);
  const bool exists = world.plans().plans().contains(plan.name);
  world.command(SetPlan{world.next_key(), universe().operator_name, plan, exists ? PlanAction::change : PlanAction::create});
  world.command(RebalanceInvestors{world.next_key(), OperatorId("rebalancer"), {}, plan.name});
  for (int round = 0; round < 3; ++round) world.fill_and_deliver();
}

// ---- steps for only one kind of history

void crash_while_investing(World& world, Random& random) {
  world.node().crash_after(1 + random.below(30));
  (random.chance(50) ? top_up<World> : rebalance<World>)(world, random);
}

void rebalance_undisturbed(AccountingWorld& world, Random& random) {
  const std::vector<InvestorId> on_plan = check_undisturbed_rebalance(world, some_plan(random));
  if (on_plan.empty() || random.chance(30)) return;
  const InvestorId investor = random.one_of(on_plan);
  check_undisturbed_payout(world, investor, 1 + random.below(random.chance(50) ? 10 : 70));
}

void invest_more(AccountingWorld& world, Random& random) {
  top_up(world, random);
  (random.chance(50) ? follow_plan<AccountingWorld> : rebalance<AccountingWorld>)(world, random);
}

// Takes the step while protective stop orders rest at the broker. Then the stops fill, and the step is taken again.
template <void (*Act)(AccountingWorld&, Random&)>
void beside_resting_stops(AccountingWorld& world, Random& random) {
  const auto is_policy = [](const Message& command) { return std::holds_alternative<SetTransferPolicy>(command); };
  if (std::ranges::any_of(world.commands(), is_policy)) return;  // removing the stops could need an approval
  const auto set_stops = [&, source = random.one_of(universe().sources)](Ratio multiple) {
    world.command(SetInstructions{
        world.next_key(), universe().operator_name, {{source, multiple}, {SignalSourceId("rotation"), multiple}}});
    world.deliver_reports();
  };
  world.fill_and_deliver();
  set_stops(Ratio::whole(1));
  for (int round = 0; round < 2; ++round) {
    Act(world, random);
    for (std::int64_t fills = random.below(4); fills > 0; --fills) {
      world.advance(101 * ns_per_ms);
      for (const ClientOrderId& id : world.broker().open_orders())
        if (const auto& order = world.broker().order(id); order.command.batch.kind != BatchKind::stop)
          world.broker().fill(id, order.command.quantity - order.filled, random);
      world.deliver_reports();
    }
    world.fill_and_deliver();
  }
  set_stops({});
  world.fill_and_deliver();
}

// The oracles of fees and interest do not model an undo. undo_generators.cpp checks those with two copies of the account.
void undo_top_up(AccountingWorld& world, Random& random) {
  if (world.accrues() || world.fees().has_terms()) return;
  const auto& bookings = world.node().state<Treasury>(world.node().shard()).bookings;
  const std::uint64_t serial = bookings.count + 1;
  top_up(world, random);
  if (!bookings.kept.contains(serial) || bookings.kept.at(serial).id.kind != BookingKind::deposit) return;
  const BookingId id = bookings.kept.at(serial).id;
  if (random.chance(50)) world.advance(101 * ns_per_ms);
  if (random.chance(30)) world.fill_and_deliver();
  world.command(ReverseBooking{world.next_key(), universe().operator_name, id.kind, id.number, "a mistake"});
  approve_reversal(world);
}

// A bust can leave a short position at a cash venue, which fills its exit only if the account can pay for it.
void fund_short_covers(World& world) {
  Money cost;
  for (const auto& [id, book] : world.oracle().subscriptions())
    if (const Quantity position = book.balances.position(book.product); position < Quantity{})
      cost += market_value(book.product, world.broker().price(book.product), -position);
  if (cost == Money{} || fraction_of(cost, 101, 100) <= world.broker().balances().cash) return;  // 1 % for fees and slippage
  world.log().note("short cover funded");
  world.command(DepositFunds{world.next_key(), InvestorId("manager"), Money::whole(100'000'000)});
}

// Follows the status's remedy for short positions that are each too small to buy, but together block another subscription's exit.
void buy_missing_lots(World& world) {
  ShardReading& states = world.node().mirror().states();
  std::set<ProductId> products;
  for (const PositionGap& gap : position_gaps(states, world.node().shard(), position_mismatches(states), {}))
    if (gap.remedy.terminal.find("buy at least") != std::string::npos) products.insert(gap.row.product);
  for (const ProductId product : products) {
    ResolveDrift assignment{world.next_key(), universe().operator_name, 0, "covered", {}, world.broker().price(product)};
    const Quantity lot = universe().definition(product).lot;
    Quantity owed;
    for (const auto& [id, book] : world.oracle().subscriptions())
      if (const Quantity position = book.balances.position(product); position < Quantity{}) {
        if (-position >= lot) violate(ending_invariant, id, "is still short by", -position, "after its flatten");
        assignment.shares.push_back({id, -position, {}});
        owed -= position;
      }
    const Quantity bought = multiple_of(owed + lot - Quantity::from_units(1), lot);
    *assignment.shares.front().quantity += bought - owed;
    world.log().coverage.count("missing lots bought");
    world.broker().liquidate(product, bought, *assignment.price, {}, false);
    world.let_broker_catch_up();
    assignment.drift = world.node().state<NettingBook>(product.symbol()).drift_number;
    world.command(assignment);
  }
}

template <class Row>
Scenario with_plan_steps(Scenario scenario, const std::vector<Row>& table, std::vector<std::string_view> step_names) {
  constexpr std::size_t first_deposits = 4;
  Random random(~scenario.seed);
  const auto add = [&](std::string_view name) {
    scenario.steps.push_back({static_cast<std::size_t>(std::ranges::find(table, name, &Row::name) - table.begin()), random()});
  };
  step_names.insert(step_names.end(),
                    {"set a plan", "follow a plan", "follow a plan", "top up", "top up", "top up", "top up", "rebalance",
                     "rebalance", "rebalance", "signal the parts", "signal the parts", "grow by hand"});
  scenario.plans = true;
  const std::vector<Step> others = std::exchange(scenario.steps, {});
  for (std::size_t i = 0; i < others.size(); ++i) {
    if (i == first_deposits)
      for (const char* name : {"set a plan", "signal the parts", "follow a plan", "follow a plan", "follow a plan"}) add(name);
    if (i >= first_deposits && random.chance(30))
      add(random.one_of(step_names));
    else
      scenario.steps.push_back(others[i]);
  }
  return scenario;
}

template <class Row, class AnyWorld>
std::vector<Row> common_rows() {
  return {{.name = "set a plan", .weight = 0, .produces = {"SetPlan"}, .generate = set_plan<AnyWorld>},
          {.name = "follow a plan", .weight = 0, .produces = {"FollowPlan"}, .generate = follow_plan<AnyWorld>},
          {.name = "top up", .weight = 0, .produces = {"KeepCash", "DeclarePayment"}, .generate = top_up<AnyWorld>},
          {.name = "rebalance", .weight = 0, .produces = {"RebalanceInvestors"}, .generate = rebalance<AnyWorld>},
          {.name = "signal the parts", .weight = 0, .produces = {}, .generate = signal_parts<AnyWorld>},
          {.name = "change a source", .weight = 0, .produces = {}, .generate = change_source<AnyWorld>},
          {.name = "grow by hand", .weight = 0, .produces = {"EnterLate"}, .generate = increase_position_manually<AnyWorld>}};
}

}  // namespace
}  // namespace plan_steps

std::vector<Generator> plan_generators() {
  std::vector<Generator> rows = plan_steps::common_rows<Generator, World>();
  rows.push_back({"crash while investing", 0, Usage::sometimes, {}, plan_steps::crash_while_investing});
  return rows;
}

std::vector<AccountingGenerator> accounting_plan_generators() {
  std::vector<AccountingGenerator> rows = plan_steps::common_rows<AccountingGenerator, AccountingWorld>();
  rows.push_back({"undisturbed rebalance", 0, {}, plan_steps::rebalance_undisturbed});
  rows.push_back({"invest beside stops", 0, {}, plan_steps::beside_resting_stops<plan_steps::invest_more>});
  rows.push_back({"move beside stops", 0, {}, plan_steps::beside_resting_stops<plan_steps::change_source<AccountingWorld>>});
  rows.push_back({"undo a top-up", 0, {}, plan_steps::undo_top_up});
  rows.push_back({"choose a reinvestment", 0, {"ReinvestIncome"}, plan_steps::choose_reinvestment});
  rows.push_back({"collect fees", 0, {"CollectFees"}, plan_steps::collect_fees});
  rows.push_back({"hold everything", 0, {}, plan_steps::hold_everything});
  return rows;
}

Scenario plan_scenario_of(std::uint64_t seed) {
  return plan_steps::with_plan_steps(scenario_of(seed), generators(), {"crash while investing"});
}

Scenario commission_scenario_of(std::uint64_t seed) {
  Scenario scenario = plan_scenario_of(seed);
  const auto report = std::ranges::find(generators(), std::string_view("report a commission"), &Generator::name);
  for (std::size_t i = 10; i < scenario.steps.size(); i += 10)
    scenario.steps[i].generator = static_cast<std::size_t>(report - generators().begin());
  return scenario;
}

Scenario accounting_plan_scenario_of(std::uint64_t seed) {
  return plan_steps::with_plan_steps(accounting_scenario_of(seed), accounting_generators(),
                                     {"undisturbed rebalance", "undisturbed rebalance", "invest beside stops", "undo a top-up"});
}

Scenario moving_scenario_of(std::uint64_t seed) {
  std::vector<std::string_view> names(5, "change a source");
  if (seed % 2 == 0) return plan_steps::with_plan_steps(scenario_of(seed), generators(), names);
  names.insert(names.end(), {"undisturbed rebalance", "undisturbed rebalance", "invest beside stops", "undo a top-up"});
  if (seed % 4 == 3) names.insert(names.end(), 4, "move beside stops");
  return plan_steps::with_plan_steps(accounting_scenario_of(seed), accounting_generators(), names);
}

Scenario saving_scenario_of(std::uint64_t seed) {
  std::vector<std::string_view> names{"undisturbed rebalance", "invest beside stops", "change a source", "set fees", "set fees"};
  for (const char* name : {"choose a reinvestment", "collect fees", "hold everything", "dividend", "import a club", "price move"})
    names.insert(names.end(), 4, name);
  return plan_steps::with_plan_steps(accounting_scenario_of(seed), accounting_generators(), names);
}

// Removes every obstacle to trading, and checks that all work of the plans ends. A retry waits for at most 15 minutes. Some halts
// end only when the equity peak is reset.
void finish_plans(World& world) {
  if (world.oracle().input_was_quarantined()) return;
  const OperatorId by = universe().operator_name;
  for (int round = 0; !world.plans().first_unfinished_work(world.node()).empty(); ++round) {
    if (round == 50) violate(plan_steps::ending_invariant, world.plans().first_unfinished_work(world.node()), "is left");
    if (round == 0) {
      world.node().set_quote_status(QuoteStatus::current);
      world.command(ChangeLimits{world.next_key(), by, generous_limits()});
      world.report(ClockChecked{"node", ClockVerdict::confirmed, {}, 0, world.now()});
      open_every_market(world);
    }
    // An assigned drift may have left a short position, so that a cash venue lacks the shares for the others' exits.
    for (const auto& [id, book] : std::map(world.oracle().subscriptions()))
      if (round == 10 && world.scenario().spot && book.balances.position(book.product) < Quantity{})
        world.command(FlattenPositions{world.next_key(), by, "drill", {ScopeKind::subscription, id.symbol()}});
    if (round == 20 && world.scenario().spot) plan_steps::fund_short_covers(world);
    if (round == 40) plan_steps::buy_missing_lots(world);
    // For an hour after a rejection as too large, orders are capped at half that size. Each round fills only one of them.
    for (const ProductDefined& product : universe().products)
      if (const NettingBook::State& book = world.node().state<NettingBook>(product.product.symbol());
          round == 30 && book.order_cap != Quantity{} && book.order_cap_until > world.now())
        world.advance(book.order_cap_until - world.now());
    std::set<TradingScope> halts = world.halts();
    halts.emplace();  // a daily-loss pause may have outlasted a resume
    for (const TradingScope& scope : halts) {
      world.command(RequestRearm{world.next_key(), by, "drill", scope, round % 2 == 1});
      world.command(ConfirmRearm{world.next_key(), by, world.last_resume_request()});
    }
    plan_steps::publish_prices(world);
    world.advance(2 * ns_per_s);
    world.let_broker_catch_up();  // before the long pause, in which an unanswered order would stall and be cancelled
    if (round >= 4) world.advance(53 * ns_per_s);
    world.let_broker_catch_up();
    assign_every_drift(world);
  }
}

// A subscription that was created after its product's end waits for a price, so the operator accepts the missed purchase.
void finish_plans(AccountingWorld& world) {
  for (int round = 0; !world.plans().first_unfinished_work(world.node()).empty(); ++round) {
    if (round == 12) violate(plan_steps::ending_invariant, world.plans().first_unfinished_work(world.node()), "is left");
    for (const auto& [subscription, holding] : std::map(world.plans().holdings()))
      if (world.oracle().has_ended(holding.terms.product) && !world.node().state<Subscription>(subscription.symbol()).ended)
        world.command(EnterLate{world.next_key(), universe().operator_name, subscription, 0, true});
    world.publish_all_prices();
    // A reverse split that is reported late can look like a drawdown, and so can a commission in an account without equity.
    if (round >= 2) {
      world.command(RequestRearm{world.next_key(), universe().operator_name, "drill", {}, true});
      world.command(ConfirmRearm{world.next_key(), universe().operator_name, world.last_resume_request()});
    }
    world.advance(300 * ns_per_s);
    world.fill_and_deliver();
    world.reconcile();
  }
}

}  // namespace tally::account_simulation

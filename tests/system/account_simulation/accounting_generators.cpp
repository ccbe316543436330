// Random steps of an accounting history: trading, capital, fees, transfers and groups. Corporate actions and payments are in
// fact_generators.cpp.
#include "node/views/statements/closing.hpp"
#include "tests/system/account_simulation/accounting_world.hpp"
#include "tests/system/account_simulation/generators.hpp"
#include "tests/system/account_simulation/plan_generators.hpp"
#include "tests/system/account_simulation/undo_generators.hpp"

namespace tally::account_simulation {
namespace accounting_steps {
namespace {

const SignalSourceId rotation("rotation");
const std::array rotation_products{acme, beta_share, euro_share, fee_coin};

OperatorId some_operator(Random& random) { return OperatorId(random.chance(50) ? "ada" : "max"); }

// Returns a random element, or null if the map is empty.
template <class Map>
const typename Map::value_type* random_element_of(const Map& map, Random& random) {
  return map.empty() ? nullptr : &*std::next(map.begin(), random.below(static_cast<std::int64_t>(map.size())));
}

Money random_part_of(Money whole, Random& random) { return multiple_of(fraction_of(whole, 5 + random.below(40), 100), one_cent); }

Money free_cash_of(AccountingWorld& world, InvestorId investor) {
  const auto found = world.oracle().investors().find(investor);
  return found == world.oracle().investors().end() ? Money{} : found->second.cash;
}

SubscriptionTerms some_terms(Random& random) {
  return {fraction_of(Ratio::whole(1), 2 + random.below(15), 100), Ratio::whole(random.chance(60) ? 1 : 3), {}, {}, false, true};
}

// ---- capital

void deposit(AccountingWorld& world, Random& random) {
  InvestorId investor = random.one_of(universe().investors);
  for (const InvestorId other : universe().investors)
    if (!world.oracle().investors().contains(other)) investor = other;
  world.command(DepositFunds{world.next_key(), investor, Money::whole(20'000) + some_amount(random, 60'000)});
}

void withdraw(AccountingWorld& world, Random& random) {
  const InvestorId investor = random.chance(8) ? FeeChecks::recipient() : random.one_of(universe().investors);
  const Money equity = world.oracle().equity(investor);
  const Money amount = random.chance(12) ? multiple_of(equity, one_cent) : random_part_of(equity, random);
  world.publish_all_prices();
  WithdrawFunds command{world.next_key(), investor, amount, random.chance(60), one_cent, some_operator(random)};
  const bool requested_by_investor = amount.units() % 3 == 0;
  if (requested_by_investor) command.by = OperatorId(investor.symbol());
  const auto is_for_withdrawal = [&](const auto& transfer) { return transfer.second.key == command.key; };
  if (world.command(command) && requested_by_investor && std::ranges::none_of(world.transfers(), is_for_withdrawal))
    violate("an investor's own withdrawal reaches an operator", investor, "has no transfer for", amount);
}

// Each history concentrates on a few products, so that longs and shorts meet in them.
void add_subscription(AccountingWorld& world, Random& random) {
  const std::array products{acme, acme, acme, euro_share, euro_share, beta_call, beta_put, future, perpetual, newco, fee_coin};
  const auto* other = random_element_of(world.oracle().subscriptions(), random);
  AddSubscription add;
  add.key = world.next_key();
  add.subscription = SubscriptionId("s" + word(add.key));
  add.investor = random.one_of(universe().investors);
  add.source = random.one_of(universe().sources);
  add.product = other && random.chance(45) ? other->second.product : random.one_of(products);
  add.capital = random_part_of(free_cash_of(world, add.investor), random);
  add.terms = some_terms(random);
  add.auto_convert = add.product == euro_share && random.chance(50);
  if (random.chance(15)) add.loss_limit = multiple_of(fraction_of(add.capital, 93, 100), one_cent);
  world.command(add);
}

void move_capital(AccountingWorld& world, Random& random) {
  const auto* subscription = random_element_of(world.oracle().subscriptions(), random);
  if (!subscription) return;
  const auto& [id, holding] = *subscription;
  if (random.chance(50))
    world.command(
        AllotCapital{world.next_key(), holding.investor, id, random_part_of(free_cash_of(world, holding.investor), random)});
  else
    world.command(ReleaseCapital{world.next_key(), holding.investor, id, random_part_of(world.oracle().equity(holding), random)});
}

void convert_cash(AccountingWorld& world, Random& random) {
  for (const auto& [id, holding] : std::map(world.oracle().subscriptions())) {
    if (holding.product != euro_share || random.chance(40)) continue;
    ConvertCash convert{world.next_key(), holding.investor, id};
    if (random.chance(60)) convert.amount = Money::whole(random.below(4'000) - 1'000);
    world.publish_all_prices();
    world.command(convert);
  }
}

// ---- trading

void send_signals(AccountingWorld& world, Random& random) {
  const auto* subscription = random_element_of(world.oracle().subscriptions(), random);
  if (!subscription) return;
  const ProductId product = subscription->second.product;
  world.publish_all_prices();
  for (const SignalSourceId source : universe().sources) {
    const Direction direction{std::array<std::int8_t, 6>{1, 1, 1, -1, -1, 0}[static_cast<std::size_t>(random.below(6))]};
    if (random.chance(80)) world.command(SendSignal{world.next_key(), source, product, direction, Ratio::parse("0.1")});
  }
}

void fill_in_part(AccountingWorld& world, Random& random) {
  if (world.broker().open_orders().empty()) send_signals(world, random);
  world.advance(101 * ns_per_ms);
  for (const ClientOrderId& id : world.broker().open_orders()) {
    const AccountingBroker::Order& order = world.broker().order(id);
    const Quantity lot = accounting_universe().definition(order.command.batch.product).lot;
    const Quantity part = multiple_of(fraction_of(order.command.quantity - order.filled, random.below(60), 100), lot);
    world.broker().fill(id, std::max(part, lot), random);
  }
  if (random.chance(70)) world.deliver_reports();
}

void flatten(AccountingWorld& world, Random& random) {
  const TradingScope scope{ScopeKind::investor, random.one_of(universe().investors).symbol()};
  world.publish_all_prices();
  world.command(FlattenPositions{world.next_key(), universe().operator_name, "drill", scope});
}

// Fills are delivered first, because a payout may value a position at its last fill.
void move_prices(AccountingWorld& world, Random& random) {
  world.deliver_reports();
  for (const ProductDefined& definition : accounting_universe().products) {
    if (world.oracle().has_ended(definition.product) || random.chance(30)) continue;
    const Price moved = fraction_of(world.broker().price(definition.product), 970 + random.below(63), 1'000);
    world.publish_price(definition.product, multiple_of(moved, definition.tick));
  }
}

void pass_time(AccountingWorld& world, Random& random) {
  world.deliver_reports();
  world.advance((1 + random.below(90)) * 3'600 * ns_per_s);
  move_prices(world, random);
}

// ---- fees

// The default terms come first. Later ones change them, or give one investor their own.
void set_fees(AccountingWorld& world, Random& random) {
  const InvestorId manager = FeeChecks::recipient();
  const InvestorId payer = world.fees().has_terms() && random.chance(50) ? random.one_of(universe().investors) : InvestorId{};
  const std::array<std::int64_t, 4> periods{0, 1, 1, 3};
  const std::int64_t months = random.one_of(periods);
  const Ratio rate = fraction_of(Ratio::whole(1), 1 + random.below(3), 10);
  std::vector<FeeTerms> terms{{FactKind::management_fee, fraction_of(rate, 1, 10), manager, payer, {}, months},
                              {FactKind::performance_fee, rate, manager, payer, {}, months}};
  if (random.chance(40))
    terms.push_back({FactKind::provider_share, Ratio::parse("0.1"), manager, payer, universe().sources.front(), months});
  if (random.chance(10)) terms.front().rate = Ratio::whole(-1);
  const OperatorId by = some_operator(random);
  if (random.chance(50)) terms[1].hurdle = fraction_of(Ratio::whole(1), random.below(5), 20);
  world.deliver_reports();
  world.publish_all_prices();
  world.command(SetFeeTerms{world.next_key(), by, terms});
}

void charge_fees(AccountingWorld& world, Random& random) {
  world.fill_and_deliver();
  world.publish_all_prices();
  if (!world.command(ChargeFees{world.next_key(), some_operator(random)}) || !world.fees().has_terms()) return;
  if (world.charge_was_deferred()) violate("fees are charged while all prices are fresh", "the charge was deferred");
  world.fees().check_charges();
  world.log().coverage.count("fees checked");
  if (world.fees().has_charged_above_hurdle()) world.log().coverage.count("fee above a hurdle");
}

// ---- transfers

void set_transfer_policy(AccountingWorld& world, Random& random) {
  TransferPolicy policy{random.chance(85), {}, 5 * ns_per_day / ns_per_ms};
  if (random.chance(75)) policy.approval_above = Money::whole(5'000);
  world.command(SetTransferPolicy{world.next_key(), some_operator(random), policy});
}

// Sends exit signals in closed markets for the products with resting stops. This broker queues orders until the open, so the
// exits still cancel those stops.
void exit_with_stops_in_closed_market(AccountingWorld& world, SignalSourceId source) {
  std::set<ProductId> products;
  for (const ClientOrderId& id : world.broker().open_orders())
    if (const BatchId& batch = world.broker().order(id).command.batch; batch.kind == BatchKind::stop)
      products.insert(batch.product);
  for (const ProductId id : products) {
    const ProductDefined& product = accounting_universe().definition(id);
    world.command(InstrumentReported{id, universe().account, product.lot, product.tick, {}, {}, {}, true, "", world.now()});
    const MarketClosure closure{world.now(), world.now() + ns_per_s};
    world.submit(MarketHoursReported{id, closure, world.now()});
    world.market().close(id, closure);
    world.command(SendSignal{world.next_key(), source, id, {}, {}});
    world.deliver_reports();
    world.log().coverage.count("exit past a stop in a closed market");
  }
}

// Enables protective stops and then disables them. This broker fills every open order, so the stops fill at once. The step is
// skipped under a transfer policy, because disabling stops could then need an approval.
void toggle_protective_stops(AccountingWorld& world, Random& random) {
  const auto is_policy = [](const Message& command) { return std::holds_alternative<SetTransferPolicy>(command); };
  if (std::ranges::any_of(world.commands(), is_policy)) return;
  const SignalSourceId source = random.one_of(universe().sources);
  for (const Ratio multiple : {Ratio::whole(1), Ratio{}}) {
    world.command(SetInstructions{world.next_key(), universe().operator_name, {{source, multiple}, {rotation, multiple}}});
    world.deliver_reports();
    if (multiple != Ratio{} && random.chance(30)) exit_with_stops_in_closed_market(world, source);
    world.fill_and_deliver();
  }
  for (const ClientOrderId& id : world.broker().open_orders())
    if (world.broker().order(id).command.batch.kind == BatchKind::stop) violate("no stop outlives its instruction", id);
}

void announce_deposit(AccountingWorld& world, Random& random) {
  world.command(
      AnnounceDeposit{world.next_key(), some_operator(random), random.one_of(universe().investors), some_amount(random, 9'000)});
}

void advance_transfers(AccountingWorld& world, Random& random) {
  for (const auto& [number, transfer] : std::map(world.transfers())) {
    if (!random.chance(transfer.is_open() ? 80 : 8)) continue;
    if (random.chance(10)) {
      world.command(CancelTransfer{world.next_key(), some_operator(random), number});
      continue;
    }
    AdvanceTransfer step{world.next_key(), some_operator(random), number, TransferAction::confirm};
    if (transfer.awaits_approval())
      step.action = TransferAction::approve;
    else if (transfer.status == TransferStatus::collected)
      step.action = TransferAction::send;
    else if (transfer.status == TransferStatus::confirmed)
      step.action = TransferAction::reverse;
    if (transfer.kind == TransferKind::withdrawal && step.action == TransferAction::approve) step.amount = transfer.amount;
    step.prices_for = transfer.investor;
    step.note = "checked";
    world.publish_all_prices();
    world.command(step);
  }
}

// ---- groups

void add_group(AccountingWorld& world, Random& random) {
  AddGroup add;
  add.key = world.next_key();
  add.group = GroupId("g" + word(add.key));
  add.investor = random.one_of(universe().investors);
  add.source = rotation;
  add.products.assign(rotation_products.begin(), rotation_products.end() - 1);
  add.capital = random_part_of(free_cash_of(world, add.investor), random);
  add.slots = 1 + random.below(2);
  add.terms = some_terms(random);
  add.auto_convert = random.chance(50);
  add.timing.window_ms = 50;
  add.same_open = world.groups().empty();
  if (world.groups().size() < 2) world.command(add);
}

void change_group(AccountingWorld& world, Random& random) {
  const auto* group = random_element_of(world.groups(), random);
  if (!group) return;
  ChangeGroup change{world.next_key(), group->first, group->second.investor, Money::whole(random.below(4'000) - 2'000)};
  if (random.chance(30)) change.slots = random.below(4);
  if (random.chance(30)) change.products = {rotation_products.back()};
  world.command(change);
}

void rotate(AccountingWorld& world, Random& random) {
  if (world.groups().empty()) return;
  world.publish_all_prices();
  for (const ProductId product : rotation_products) {
    const Direction direction{static_cast<std::int8_t>(random.chance(55) ? 1 : 0)};
    world.command(SendSignal{world.next_key(), rotation, product, direction, Ratio::parse("0.1")});
  }
}

// A market is closed for up to an hour, so the entries in its product are pending.
void signal_while_closed(AccountingWorld& world, Random& random) {
  const auto* subscription = random_element_of(world.oracle().subscriptions(), random);
  if (!subscription) return;
  const ProductDefined& product = accounting_universe().definition(subscription->second.product);
  InstrumentReported market{product.product, universe().account, product.lot, product.tick, {}, {}, {}, false, "", world.now()};
  world.publish_all_prices();
  world.command(market);
  const EntryWindow window{world.now(), world.now() + 2'400 * ns_per_s};
  for (const SignalSourceId source : {random.one_of(universe().sources), rotation})
    world.command(SendSignal{world.next_key(), source, product.product, {1}, Ratio::parse("0.1"), false, window});
  market.trades = true;
  market.at = world.now() + (2 + random.below(3'600)) * ns_per_s;
  world.schedule(market.at, [&world, market] { world.command(market); });
}

// ---- others

// Sends record-keeping commands, which must not move money. The ClosePeriod lacks the figures from prepare_close(), so it must be
// denied.
void send_record_keeping_commands(AccountingWorld& world, Random& random) {
  const Money before = world.oracle().total_equity();
  world.command(NameInvestor{world.next_key(), some_operator(random), random.one_of(universe().investors), "A. Name"});
  world.command(AssignPayer{world.next_key(), universe().operator_name, "NAME, A", universe().investors.front()});
  world.command(AlertAcknowledged{world.next_key(), some_operator(random)});
  if (world.command(ClosePeriod{world.next_key(), some_operator(random), {}, 0, "", {}}) ||
      world.oracle().total_equity() != before)
    violate("records move no money, and an empty period is not closed", "the equity was", before);
}

void close_january(AccountingWorld& world, Random& random) {
  const Symbol account = universe().account.symbol();
  if (world.now() - accounting_start < 17 * ns_per_day || !closed_periods(world.journal(), account).empty()) return;
  world.reconcile();
  ClosePeriod close = prepare_close({&world.journal(), account}, "2024-01", {"", true});
  close.key = world.next_key();
  close.by = some_operator(random);
  world.command(close);
}

// Resends an earlier command. The broker's balances do not change again, so a command that took effect twice would cause a
// reconciliation break.
void repeat_command(AccountingWorld& world, Random& random) {
  const Message command = random.one_of(world.commands());
  if (std::holds_alternative<BookFact>(command) || std::holds_alternative<ReverseFact>(command) ||
      std::holds_alternative<DepositFunds>(command) || std::holds_alternative<AnnounceDeposit>(command) ||
      std::holds_alternative<AddGroup>(command) || std::holds_alternative<ConvertCash>(command))
    world.command(command);
}

}  // namespace

// Each row has a name, a relative weight, the message types that the step covers, and its function.
std::vector<AccountingGenerator> all() {
  return {
      {"deposit", 3, {}, deposit},
      {"withdraw", 7, {}, withdraw},
      {"add a subscription", 3, {}, add_subscription},
      {"allot or release", 3, {}, move_capital},
      {"convert", 3, {"ConvertCash"}, convert_cash},
      {"signal", 20, {}, send_signals},
      {"fill in part", 8, {}, fill_in_part},
      {"flatten", 1, {}, flatten},
      {"price move", 5, {}, move_prices},
      {"time passes", 12, {}, pass_time},
      {"set fees", 3, {"SetFeeTerms"}, set_fees},
      {"charge fees", 4, {"ChargeFees"}, charge_fees},
      {"set the transfer policy", 2, {"SetTransferPolicy"}, set_transfer_policy},
      {"announce a deposit", 2, {"AnnounceDeposit"}, announce_deposit},
      {"advance transfers", 7, {"AdvanceTransfer", "CancelTransfer"}, advance_transfers},
      {"add a group", 2, {"AddGroup"}, add_group},
      {"change a group", 2, {"ChangeGroup"}, change_group},
      {"protective stops", 2, {"SetInstructions", "StopOrderPlanned", "StopTriggered"}, toggle_protective_stops},
      {"rotate", 5, {}, rotate},
      {"signal while the market is closed", 2, {}, signal_while_closed},
      {"keep records", 1, {"NameInvestor", "AssignPayer", "AlertAcknowledged", "ClosePeriod"}, send_record_keeping_commands},
      {"close a period", 2, {"ClosePeriod"}, close_january},
      {"repeat a command", 3, {}, repeat_command},
      {"reconcile", 4, {}, [](AccountingWorld& world, Random&) { world.reconcile(); }},
      {"restart", 1, {}, [](AccountingWorld& world, Random& random) { world.restart(random.chance(70)); }},
  };
}

}  // namespace accounting_steps

const std::vector<AccountingGenerator>& accounting_generators() {
  static const std::vector<AccountingGenerator> rows = [] {
    std::vector<AccountingGenerator> all = accounting_steps::all();
    for (const auto section :
         {fact_generators, undo_generators, closing_generators, lifecycle_generators, accounting_plan_generators})
      for (AccountingGenerator& generator : section()) all.push_back(std::move(generator));
    return all;
  }();
  return rows;
}

Scenario accounting_scenario_of(std::uint64_t seed) {
  constexpr int random_steps = 90;
  Random random(seed);
  Scenario scenario;
  scenario.seed = seed;
  scenario.accounting = true;
  scenario.has_guarantor = random.chance(40);
  scenario.promptness = random.chance(50) ? 40 : 80;
  const std::vector<AccountingGenerator>& all = accounting_generators();
  for (const auto& [name, count] : {std::pair{"deposit", 4}, {"add a subscription", 10}, {"signal", 6}}) {
    const auto index = std::ranges::find(all, std::string_view(name), &AccountingGenerator::name) - all.begin();
    for (int i = 0; i < count; ++i) scenario.steps.push_back({static_cast<std::size_t>(index), random()});
  }
  // Each enabled generator appears as often as its weight. A quarter of the rarer ones are disabled for this seed.
  std::vector<std::size_t> weighted_choices;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (all[i].weight >= 10 || (all[i].weight > 0 && random.chance(75)))
      weighted_choices.insert(weighted_choices.end(), static_cast<std::size_t>(all[i].weight), i);
  for (int i = 0; i < random_steps; ++i) scenario.steps.push_back({random.one_of(weighted_choices), random()});
  return scenario;
}

}  // namespace tally::account_simulation

// Random steps of the account simulation: signals, futures rolls, price moves and the passing of time.
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

Ratio some_stop_ratio(Random& random) { return fraction_of(Ratio::whole(1), 5 + random.below(60), 1'000); }

// The current price times `per_mille` / 1,000, kept within a factor of 30 of the first price.
Price scaled_price(World& world, ProductId product, std::int64_t per_mille) {
  const ProductDefined& definition = universe().definition(product);
  const Price first = universe().first_prices[static_cast<std::size_t>(&definition - universe().products.data())];
  const Price price = fraction_of(world.broker().price(product), per_mille, 1'000);
  return multiple_of(std::clamp(price, fraction_of(first, 1, 30), fraction_of(first, 30, 1)), definition.tick);
}

void refresh_price(World& world, ProductId product) { world.set_price(product, world.broker().price(product)); }

void send_signal(World& world, Random& random) {
  SendSignal signal;
  signal.key = world.next_key();
  const auto found = world.oracle().subscriptions().find(some_subscription(world, random));
  const bool stray = random.chance(5) || found == world.oracle().subscriptions().end();
  signal.source = stray ? random.one_of(universe().sources) : found->second.source;
  signal.product = stray ? random.one_of(universe().products).product : found->second.product;
  signal.direction = {std::array<std::int8_t, 5>{1, 1, -1, -1, 0}[static_cast<std::size_t>(random.below(5))]};
  if (world.scenario().spot && random.chance(40)) signal.direction = {1};
  if (random.chance(92)) signal.stop_loss_ratio = random.chance(2) ? Ratio::whole(2) : some_stop_ratio(random);
  if (!signal.stop_loss_ratio && signal.direction.value >= 0) signal.side = signal.direction.value > 0 ? Side::buy : Side::sell;
  if (random.chance(92)) refresh_price(world, signal.product);
  world.command(signal);
}

void signal_in_opposite_directions(World& world, ProductId product, Random& random) {
  Direction direction{static_cast<std::int8_t>(random.chance(50) ? 1 : -1)};
  for (const SignalSourceId source : universe().sources) {
    world.command(SendSignal{world.next_key(), source, product, direction, some_stop_ratio(random)});
    direction.value = static_cast<std::int8_t>(-direction.value);
  }
}

// Two sources disagree within one netting window.
void send_opposite_signals(World& world, Random& random) {
  ProductId product = some_product(world, random);
  const auto& all = world.oracle().subscriptions();
  for (const auto& [first, a] : all)
    for (const auto& [second, b] : all)
      if (a.product == b.product && a.source != b.source && universe().definition(a.product).netting_window_ms > 0)
        product = a.product;
  refresh_price(world, product);
  signal_in_opposite_directions(world, product, random);
}

// The market closes, and opens at another price. The sources disagree at night, or after the open but before the first quote.
void pass_night(World& world, Random& random) {
  ProductId product = some_product(world, random);
  const auto& all = world.oracle().subscriptions();
  for (const auto& [first, a] : all)
    for (const auto& [second, b] : all)
      if (a.product == b.product && a.source != b.source && random.chance(50)) product = a.product;
  const auto disagree = [&] {
    world.report(SignalsAwaited{product, world.now() + ns_per_s});
    signal_in_opposite_directions(world, product, random);
    if (random.chance(90)) world.report(SignalsAwaited{product, world.now()});  // or else the strategies have failed
  };
  refresh_price(world, product);
  const MarketClosure night{world.now(), world.now() + (2 + random.below(60)) * ns_per_s};
  world.report(MarketHoursReported{product, night, world.now()});
  const Price opening_price = scaled_price(world, product, 900 + random.below(200));
  world.broker().close_market(product, night, opening_price);
  const bool signals_at_night = random.chance(50);
  if (signals_at_night) disagree();
  if (random.chance(50)) world.let_broker_catch_up();
  if (random.chance(20)) world.restart(true);
  world.advance(night.opens_at - world.now());
  if (!signals_at_night) disagree();
  world.advance(random.below(random.chance(80) ? ns_per_s : 10 * ns_per_s));
  world.set_price(product, opening_price);
  world.advance(ns_per_s);
}

ChangeSubscription move_to(World& world, SubscriptionId subscription, ProductId product) {
  ChangeSubscription change{world.next_key(), subscription, world.oracle().subscriptions().at(subscription).investor,
                            world.mandates().of(subscription).terms};
  change.product = product;
  change.only.emplace();
  return change;
}

// The commands of a contract roll: exit, move each subscription, enter. It does not always wait for the exits.
void roll_contract(World& world, Random& random) {
  const SignalSourceId source = random.one_of(universe().sources);
  const ProductId next = random.one_of(universe().futures);
  ProductId current;
  Direction direction{1};
  std::vector<SubscriptionId> rolling;
  for (const auto& [subscription, book] : world.oracle().subscriptions()) {
    if (book.source != source || book.product == next || universe().definition(book.product).multiplier == 1) continue;
    if (current.empty()) current = book.product;
    if (book.product != current) continue;
    rolling.push_back(subscription);
    if (book.balances.position(current) < Quantity{}) direction = {-1};
  }
  if (rolling.empty()) return;

  refresh_price(world, current);
  world.command(SendSignal{world.next_key("roll"), source, current, {}, {}, true});
  if (random.chance(80)) {
    world.advance(150 * ns_per_ms);
    world.let_broker_catch_up();
  }
  if (random.chance(15))
    world.command(FlattenPositions{world.next_key(), universe().operator_name, "drill", {ScopeKind::source, source.symbol()}});
  for (const SubscriptionId subscription : rolling) world.command(move_to(world, subscription, next));
  refresh_price(world, next);
  world.command(SendSignal{world.next_key("roll"), source, next, direction, some_stop_ratio(random), true});
}

void move_one_subscription(World& world, Random& random) {
  const SubscriptionId subscription = some_subscription(world, random);
  const auto found = world.oracle().subscriptions().find(subscription);
  if (found == world.oracle().subscriptions().end() || universe().definition(found->second.product).multiplier == 1) return;
  ChangeSubscription change = move_to(world, subscription, random.one_of(universe().futures));
  change.by_investor = random.chance(20);
  world.command(change);
}

void move_price(World& world, Random& random) {
  const ProductId product = some_product(world, random);
  const BookState book = random.chance(92) ? BookState::two_sided : BookState::one_sided;
  world.set_price(product, scaled_price(world, product, 985 + random.below(31)), book);
}

void gap_price(World& world, Random& random) {
  const ProductId product = some_product(world, random);
  world.set_price(product, scaled_price(world, product, 720 + random.below(600)));
}

// The price changes by a factor of five. With `Split`, the broker also changes the position without a report.
template <bool Split>
void jump_price(World& world, Random& random) {
  const ProductId product = Split ? ProductId("ACME") : some_product(world, random);
  const bool up = random.chance(50);
  if (Split) {
    ModelBroker& broker = world.broker();
    for (const ClientOrderId& id : broker.open_orders())
      if (broker.order(id).command.batch.product == product) broker.close(id, ExecutionType::canceled);
    const Quantity held = broker.balances().position(product);
    const Quantity after =
        multiple_of(up ? fraction_of(held, 1, 5) : fraction_of(held, 5, 1), universe().definition(product).lot);
    world.log().note("stock split", product, "from", held, "to", after);
    broker.change_silently(product, after - held, {});
  }
  world.jump_price(product, scaled_price(world, product, up ? 5'000 : 200));
  for (const InvestorId investor : universe().investors)
    if (world.oracle().holds(investor, product) && random.chance(40))
      world.command(WithdrawFunds{world.next_key(), investor, some_amount(random, 30'000), true});
}

void pass_time(World& world, Random& random) { world.advance((2 + random.below(random.chance(80) ? 8 : 70)) * ns_per_s); }

}  // namespace

// Columns: name, relative frequency, which scenarios use the step, the message types that it covers, and its function.
std::vector<Generator> trading_generators() {
  return {
      {"signal", 24, Usage::always, {"SendSignal"}, send_signal},
      {"opposite signals", 6, Usage::always, {"SendSignal"}, send_opposite_signals},
      {"roll", 5, Usage::sometimes, {"SendSignal", "ChangeSubscription"}, roll_contract},
      {"move a subscription to another contract", 3, Usage::sometimes, {"ChangeSubscription"}, move_one_subscription},
      {"price move", 10, Usage::always, {}, move_price},
      {"price gap", 5, Usage::sometimes, {}, gap_price},
      {"price jump", 1, Usage::sometimes, {}, jump_price<false>},
      {"stock split", 1, Usage::off_book, {}, jump_price<true>},
      {"time passes", 5, Usage::always, {}, pass_time},
      {"night", 0, Usage::sometimes, {"SendSignal"}, pass_night},
  };
}

}  // namespace tally::account_simulation

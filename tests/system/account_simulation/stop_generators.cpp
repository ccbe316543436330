// Steps of the account simulation that enable protective stops, and move prices towards their levels and through them.
#include "tests/system/account_simulation/stop_generators.hpp"

#include <algorithm>

#include "actors/netting_book/protection.hpp"

namespace tally::account_simulation {
namespace stop_steps {
namespace {

constexpr std::int64_t reaction_s = 60;
constexpr std::int64_t longest_pause_s = 900;  // of a deferred stop, and between the attempts of an exit

const NettingBook::State& book_of(World& world, ProductId product) { return world.node().state<NettingBook>(product.symbol()); }

std::vector<ProtectedPosition> positions_with_stop(World& world, ProductId product) {
  std::vector<ProtectedPosition> rows = protected_positions(book_of(world, product));
  std::erase_if(rows, [](const ProtectedPosition& row) { return !row.level; });
  return rows;
}

// Half a percent before the level, which is inside every band, or as far beyond it.
Price price_beside_level(ProductId product, const ProtectedPosition& row, bool crosses) {
  const Price tick = universe().definition(product).tick;
  const Price gap = std::max(multiple_of(fraction_of(*row.level, 5, 1'000), tick), tick);
  return std::max((row.position > Quantity{}) == crosses ? *row.level - gap : *row.level + gap, tick);
}

// ---- random steps

void enable_stops(World& world, Random& random) {
  SetInstructions instructions{world.next_key(), universe().operator_name};
  for (const SignalSourceId source : universe().sources)
    instructions.stops.push_back({source, Ratio::whole(1 + random.below(2))});
  world.command(instructions);
}

void reset_stops(World& world, Random& random) {
  world.command(SetInstructions{world.next_key(), universe().operator_name, {{random.one_of(universe().sources), Ratio{}}}});
  enable_stops(world, random);
}

template <bool Crosses>
void move_to_stop(World& world, Random& random) {
  const ProductId product = some_product(world, random);
  const std::vector<ProtectedPosition> rows = positions_with_stop(world, product);
  if (!rows.empty()) world.set_price(product, price_beside_level(product, random.one_of(rows), Crosses));
}

// ---- the end of a history

// The oracle's position, in whole lots and without its sign.
Quantity size_held(World& world, ProductId product, const ProtectedPosition& row) {
  const Quantity position = world.oracle().subscriptions().at(row.subscription).balances.position(product);
  return multiple_of(abs(position), universe().definition(product).lot);
}

// A cash venue sells only its balance, which is less than the long positions if a bust or an assignment has left a short one.
bool can_exit(World& world, ProductId product) {
  return !world.scenario().spot || world.broker().balances().position(product) >= universe().definition(product).lot;
}

std::optional<Violation> unmet_duty(World& world, ProductId product) {
  constexpr const char* rests = "a stop rests once the broker accepts its level";
  const ModelBroker& broker = world.broker();
  const Quantity net = multiple_of(broker.balances().position(product), universe().definition(product).lot);
  Quantity acceptable, resting;
  for (const ProtectedPosition& row : positions_with_stop(world, product)) {
    if (sign(broker.price(product) - *row.level) != sign(row.position) && can_exit(world, product))
      return Violation{"a crossed stop closes its positions",
                       sentence(row.subscription, "holds", row.position, product, row.note)};
    if (row.unrested_since) return Violation{rests, sentence(row.subscription, product, row.note)};
    if (sign(row.position) == sign(net) && broker.is_within_stop_band(product, *row.level))
      acceptable += size_held(world, product, row);
  }
  for (const ClientOrderId& id : broker.open_orders())
    if (const BatchId& batch = broker.order(id).command.batch; batch.kind == BatchKind::stop && batch.product == product)
      resting += broker.order(id).leaves();
  const std::string sizes = sentence("stops for", resting, "of", acceptable, product, "rest, and the account holds", net);
  if (resting > abs(net)) return Violation{"the resting stops cover at most the net position", sizes};
  if (resting < std::min(acceptable, abs(net))) return Violation{rests, sizes};
  return std::nullopt;
}

void await_duties(World& world, ProductId product, std::int64_t seconds_max) {
  const Time end = world.now() + seconds_max * ns_per_s;
  for (int round = 0; const std::optional<Violation> unmet = unmet_duty(world, product); ++round) {
    if (world.now() > end) violate(unmet->invariant, unmet->detail);
    world.set_price(product, world.broker().price(product));
    if (round == 1) {  // a price jump triggers no stop until a stock split is ruled out
      world.command(ConfirmPrice{world.next_key(), universe().operator_name, product});
      world.command(RequestReconciliation{world.next_key(), "operator"});
    }
    // After a rejection as too large, an exit takes many orders, and the broker fills only one in each round.
    const bool is_capped = book_of(world, product).order_cap != Quantity{};
    world.advance((round < 4 || is_capped ? 2 : 20) * ns_per_s);
    world.let_broker_catch_up();
    assign_every_drift(world);
  }
}

// The halt ends all entries, so that only exits change the positions from now on.
void remove_obstacles(World& world) {
  const OperatorId by = universe().operator_name;
  world.command(HaltTrading{world.next_key(), by, "drill", {}});
  world.command(ChangeLimits{world.next_key(), by, generous_limits()});
  open_every_market(world);
  if (!world.scenario().spot) return;
  world.command(DepositFunds{world.next_key(), InvestorId("manager"), Money::whole(100'000'000)});
  for (const auto& [id, book] : std::map(world.oracle().subscriptions()))
    if (book.balances.position(book.product) < Quantity{})
      world.command(FlattenPositions{world.next_key(), by, "drill", {ScopeKind::subscription, id.symbol()}});
}

void cross_distant_stop(World& world, ProductId product, const ProtectedPosition& row) {
  const StopKey stop{product, row.source, sign(row.position)};
  const std::size_t triggers = world.stops().local_triggers(stop);
  world.set_price(product, price_beside_level(product, row, true));
  await_duties(world, product, longest_pause_s + reaction_s);
  if (world.stops().local_triggers(stop) > triggers + 1 ||
      (size_held(world, product, row) != Quantity{} && can_exit(world, product)))
    violate("a distant stop exits exactly once", row.subscription, product);
  world.log().note("distant stop exited");
}

// A move of 1 % from the book's last price ends the pause. It does not end the pause of a stop on the other side.
void approach_distant_stop(World& world, ProductId product, const ProtectedPosition& row) {
  const Price price = price_beside_level(product, row, false), last = book_of(world, product).mark;
  const auto is_opposite = [&](const ProtectedPosition& other) { return sign(other.position) != sign(row.position); };
  const bool ends_pauses = fraction_of(last - price, 100 * std::int64_t{sign(row.position)}, 1) >= last &&
                           std::ranges::none_of(positions_with_stop(world, product), is_opposite);
  world.set_price(product, price);
  await_duties(world, product, (ends_pauses ? 0 : longest_pause_s) + reaction_s);
  if (netting::open_stop_order(*book_of(world, product).protection, row.source))
    world.log().note("distant stop rested after a move");
}

std::optional<ProtectedPosition> first_distant_stop(World& world, ProductId product) {
  for (const ProtectedPosition& row : positions_with_stop(world, product))
    if (row.note.starts_with("the level is too far")) return row;
  return std::nullopt;
}

}  // namespace
}  // namespace stop_steps

std::vector<Generator> stop_generators() {
  return {{"enable stops", 0, Usage::sometimes, {"SetInstructions"}, stop_steps::enable_stops},
          {"reset stops", 0, Usage::sometimes, {"SetInstructions"}, stop_steps::reset_stops},
          {"approach a stop", 0, Usage::sometimes, {}, stop_steps::move_to_stop<false>},
          {"cross a stop", 0, Usage::sometimes, {}, stop_steps::move_to_stop<true>}};
}

Scenario stop_scenario_of(std::uint64_t seed) {
  static const std::vector<std::string_view> names{"reset stops",  "approach a stop", "approach a stop",
                                                   "cross a stop", "signal",          "signal"};
  Scenario scenario = scenario_of(seed);
  Random random(~seed);
  scenario.has_stops = true;
  if (random.chance(80)) scenario.stop_band_percent = 2 + random.below(3);
  const auto step = [&](std::string_view name) {
    return Step{static_cast<std::size_t>(std::ranges::find(generators(), name, &Generator::name) - generators().begin()),
                random()};
  };
  for (std::size_t i = 20; i < scenario.steps.size(); i += 6) scenario.steps[i] = step(random.one_of(names));
  scenario.steps.insert(scenario.steps.begin(), step("enable stops"));
  return scenario;
}

void finish_stops(World& world) {
  using namespace stop_steps;
  if (!world.scenario().has_stops || world.oracle().input_was_quarantined()) return;
  remove_obstacles(world);
  Random random(world.scenario().seed);
  for (const ProductDefined& defined : universe().products) {
    await_duties(world, defined.product, longest_pause_s + reaction_s);
    const std::int64_t choice = random.below(3);
    const std::optional<ProtectedPosition> row = first_distant_stop(world, defined.product);
    if (row && choice == 0) cross_distant_stop(world, defined.product, *row);
    if (row && choice == 1) approach_distant_stop(world, defined.product, *row);
  }
  world.log().note("the price band ends");
  world.broker().remove_stop_band();
  for (const ProductDefined& defined : universe().products) {
    const bool was_distant = first_distant_stop(world, defined.product).has_value();
    await_duties(world, defined.product, longest_pause_s + reaction_s);
    if (was_distant && !first_distant_stop(world, defined.product)) world.log().note("distant stop rested after its pause");
  }
}

}  // namespace tally::account_simulation

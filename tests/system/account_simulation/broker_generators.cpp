// Random steps of the account simulation: the broker's actions, and the delivery of its reports.
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

// ---- orders

void fill_order(World& world, Random& random) {
  const std::vector<ClientOrderId> open = world.broker().open_orders();
  if (open.empty()) return;
  const BrokerOrder& order = world.broker().order(random.one_of(open));
  const Quantity lot = universe().definition(order.command.batch.product).lot;
  const Quantity part = multiple_of(fraction_of(order.leaves(), 1 + random.below(99), 100), lot);
  world.broker().fill(order.command.order, random.chance(30) ? order.leaves() : std::max(part, lot), random);
}

void end_order(World& world, Random& random) {
  const std::vector<ClientOrderId> open = world.broker().open_orders();
  if (open.empty()) return;
  const ClientOrderId id = random.one_of(open);
  const bool rejects = world.broker().order(id).filled == Quantity{} && random.chance(40);
  world.broker().close(id, rejects             ? ExecutionType::rejected
                           : random.chance(50) ? ExecutionType::canceled
                                               : ExecutionType::expired);
}

// Corrects or busts a random trade. With `entered_by_operator`, an operator enters the revision, and otherwise the broker reports
// it.
void revise_trade(World& world, Random& random, bool entered_by_operator) {
  ModelBroker& broker = world.broker();
  if (broker.trades().empty()) return;
  const BrokerTrade trade = random.chance(40) ? broker.trades().back() : random.one_of(broker.trades());
  const Price tick = universe().definition(trade.report.product).tick;
  std::optional<Price> price;
  if (random.chance(55)) price = multiple_of(fraction_of(trade.price, 95 + random.below(11), 100), tick);
  if (trade.busted || !trade.is_from_account_order || price == trade.price ||
      !broker.revise(trade.report.execution, price, entered_by_operator))
    return;
  world.log().note(price ? "the broker corrects" : "the broker busts", trade.report.execution);
  if (entered_by_operator) world.deliver(broker.outbox().size() - 1);
}

void report_revision(World& world, Random& random) { revise_trade(world, random, false); }
void enter_revision(World& world, Random& random) { revise_trade(world, random, true); }

// ---- reports

void deliver_reports(World& world, Random& random) {
  for (std::int64_t count = 1 + random.below(5); count > 0; --count) {
    const std::vector<BrokerReport>& outbox = world.broker().outbox();
    if (outbox.empty()) return;
    const auto index = static_cast<std::size_t>(random.chance(70) ? 0 : random.below(static_cast<std::int64_t>(outbox.size())));
    if (outbox[index].lost) continue;
    if (index > 0) world.log().coverage.count("report out of order");
    world.deliver(index);
  }
}

void repeat_report(World& world, Random& random) {
  if (world.delivered().empty()) return;
  const BrokerReport report = random.one_of(world.delivered());
  if (std::holds_alternative<VenuePermissionsReported>(report.body)) return;  // it has no time, so the latest one counts
  world.log().note("duplicate report");
  world.redeliver(report);
}

void lose_report(World& world, Random& random) {
  const auto waiting = static_cast<std::int64_t>(world.broker().outbox().size());
  if (waiting > 0) world.broker().lose_report(static_cast<std::size_t>(random.below(waiting)));
}

void respond_to_query(World& world, Random& random) {
  ModelBroker& broker = world.broker();
  if (!broker.has_queries()) return;
  const bool complete = random.chance(90);
  broker.respond_to_query(complete, random.chance(30));
  if (random.chance(50)) world.deliver(broker.outbox().size() - 1);
}

InstrumentReported instrument_report(const World& world, ProductId product) {
  const ProductDefined& definition = universe().definition(product);
  return {product, universe().account, definition.lot, definition.tick, definition.lot, {}, {}, true, "TRADING", world.now()};
}

void report_instrument(World& world, Random& random) {
  InstrumentReported report = instrument_report(world, some_product(world, random));
  if (random.chance(40)) report.quantity_max = fraction_of(report.lot, 200, 1);
  if (random.chance(40)) report.notional_min = Money::whole(150);
  report.trades = random.chance(85);
  if (random.chance(30)) report.notional_max = Money::whole(5'000);
  world.report(report);
}

void report_commission(World& world, Random& random) {
  Commission commission{some_product(world, random)};
  if (random.chance(60)) commission.rate = Ratio::parse("0.001");
  if (random.chance(60)) commission.minimum = Money::whole(random.below(3));
  if (commission.minimum == Money::whole(2)) commission.purchase_min = Money::whole(200);
  world.report(CommissionsReported{{commission}, world.now()});
}

void report_permissions(World& world, Random& random) {
  const bool margin = !world.scenario().spot;
  const bool shorts = margin && random.chance(75);
  world.report(VenuePermissionsReported{universe().account, shorts, margin && random.chance(75)});
}

// ---- changes without an order

// A part or all of the account's position, with the opposite sign.
Quantity some_reduction(World& world, Random& random, ProductId product) {
  const Quantity held = world.broker().balances().position(product);
  return random.chance(50) ? -held
                           : -multiple_of(fraction_of(held, 1 + random.below(99), 100), universe().definition(product).lot);
}

void liquidate_position(World& world, Random& random) {
  const ProductId product = some_product(world, random);
  const Quantity quantity = some_reduction(world, random, product);
  if (quantity == Quantity{}) return;
  const Price worse = fraction_of(world.broker().price(product), 100 + sign(quantity) * random.below(30), 100);
  const Price price = multiple_of(worse, universe().definition(product).tick);
  const Money fee = random.chance(50) ? some_amount(random, 30) : Money{};
  world.log().note("liquidation", quantity, product, "at", price);
  world.broker().liquidate(product, quantity, price, fee, random.chance(70));
}

void book_cash_fact(World& world, Random& random) {
  ModelBroker& broker = world.broker();
  const ProductId product = some_product(world, random);
  const Money held = market_value(product, broker.price(product), broker.balances().position(product));
  const Money amount = multiple_of(fraction_of(held, 1 + random.below(30), 1'000), one_cent);
  const std::int64_t dice = random.below(4);
  if (dice == 0 || amount == Money{}) return broker.book_cash({}, -some_amount(random, 100), "custody fee");
  if (dice == 1) return broker.book_cash(product, amount, "dividend");
  if (dice == 2) return broker.book_cash(product, -amount, "funding");
  broker.book_cash(product, -abs(amount), "borrow fee");
}

void change_cash_silently(World& world, Random& random) {
  const Money balance = multiple_of(abs(world.broker().balances().cash), one_cent);
  const Money amount =
      random.chance(25) ? some_amount(random, 500) : -multiple_of(fraction_of(balance, 1 + random.below(90), 100), one_cent);
  world.log().note("unreported cash movement", amount);
  world.broker().change_silently({}, {}, amount);
}

void trade_silently(World& world, Random& random) {
  const ProductId product = some_product(world, random);
  const Quantity quantity = some_reduction(world, random, product);
  if (quantity == Quantity{}) return;
  world.log().note("unreported trade", quantity, product);
  world.broker().change_silently(product, quantity, -market_value(product, world.broker().price(product), quantity));
}

void complete_transfers(World& world, Random& random) {
  for (const auto& [booking, amount] : std::map(world.broker().in_transit())) {
    if (random.chance(50)) continue;
    world.log().note("transfer arrives", amount);
    world.broker().complete_transfer(booking);
    if (!world.scenario().wire_fees || random.chance(60)) continue;
    world.log().note("wire fee");
    world.broker().change_silently({}, {}, -Money::whole(25));
  }
  if (random.chance(30)) world.confirm_moved_transfers();
}

// Later steps may open the market again.
void withdraw_in_closed_market(World& world, Random& random) {
  const auto found = world.oracle().subscriptions().find(some_subscription(world, random));
  if (found == world.oracle().subscriptions().end()) return;
  const InvestorId investor = found->second.investor;
  InstrumentReported report = instrument_report(world, found->second.product);
  report.trades = false;
  world.report(report);
  const Money amount = multiple_of(fraction_of(world.oracle().equity(investor), 9, 10), one_cent);
  world.command(WithdrawFunds{world.next_key(), investor, amount, true});
  if (random.chance(30)) return;
  world.advance(200 * ns_per_s);
  open_every_market(world);
}

}  // namespace

void open_every_market(World& world) {
  for (const ProductDefined& definition : universe().products) {
    world.report(instrument_report(world, definition.product));
    world.set_price(definition.product, world.broker().price(definition.product));
  }
}

// Each row has a name, a relative weight, the scenarios that use the step, the message types that it covers, and its function.
std::vector<Generator> broker_generators() {
  return {
      {"fill", 14, Usage::always, {"ExecutionReported", "TradeReported"}, fill_order},
      {"end an order", 2, Usage::sometimes, {"ExecutionReported"}, end_order},
      {"report a bust or correction", 3, Usage::sometimes, {"TradeRevisionReported"}, report_revision},
      {"enter a bust or correction", 2, Usage::sometimes, {"CorrectFill"}, enter_revision},
      {"deliver reports", 16, Usage::always, {"OrderSendReported", "OrderChangeReported"}, deliver_reports},
      {"repeat a report", 4, Usage::sometimes, {}, repeat_report},
      {"lose a report", 2, Usage::sometimes, {}, lose_report},
      {"respond to a query", 6, Usage::always, {"VenueStateReported"}, respond_to_query},
      {"report an instrument", 2, Usage::sometimes, {"InstrumentReported"}, report_instrument},
      {"report a commission", 0, Usage::sometimes, {}, report_commission},
      {"report permissions", 1, Usage::sometimes, {"VenuePermissionsReported"}, report_permissions},
      {"liquidate", 3, Usage::off_book, {"VenueFactReported"}, liquidate_position},
      {"dividend, funding or fee", 4, Usage::off_book, {"VenueFactReported"}, book_cash_fact},
      {"unreported cash movement", 1, Usage::off_book, {}, change_cash_silently},
      {"unreported trade", 1, Usage::off_book, {}, trade_silently},
      {"withdraw in a closed market", 1, Usage::sometimes, {}, withdraw_in_closed_market},
      {"transfers arrive", 3, Usage::always, {}, complete_transfers},
  };
}

}  // namespace tally::account_simulation

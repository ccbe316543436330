// Random steps of the account simulation: signals whose entry orders meet a temporary obstacle, and an operator's late entries.
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

void end_orders_temporarily(World& world, Random& random) {
  static const std::vector<std::string> texts{"RATE_LIMITED: 429", "BROKER_UNAVAILABLE: 503", "MARKET_CLOSED: holiday",
                                              "ORDER_TOO_LARGE: limit", "INSUFFICIENT_FUNDS: 403"};
  ModelBroker& broker = world.broker();
  for (const ClientOrderId& id : broker.open_orders()) {
    broker.close(id, broker.order(id).filled == Quantity{} ? ExecutionType::rejected : ExecutionType::canceled);
    std::get<ExecutionReported>(broker.outbox().back().body).text = random.one_of(texts);
  }
}

// The obstacle is a stale price, a restart or the broker. A few signals have expired when they arrive.
void send_obstructed_signal(World& world, Random& random) {
  const auto found = world.oracle().subscriptions().find(some_subscription(world, random));
  if (found == world.oracle().subscriptions().end()) return;
  SendSignal signal{world.next_key(), found->second.source, found->second.product, {1}, Ratio::parse("0.05")};
  if (random.chance(35)) signal.direction = {-1};
  const std::int64_t obstacle = random.below(10);
  if (obstacle < 3)
    world.advance(121 * ns_per_s);
  else
    world.set_price(signal.product, world.broker().price(signal.product));
  if (obstacle == 3) world.restart(true);
  signal.window = EntryWindow{world.now(), world.now() + (random.below(100) - 5) * ns_per_s};
  world.command(signal);
  if (obstacle < 4) return;
  world.advance(150 * ns_per_ms);
  end_orders_temporarily(world, random);
}

void enter_late(World& world, Random& random) {
  const SubscriptionId subscription = some_subscription(world, random);
  const bool accepts = random.chance(25);
  world.command(EnterLate{world.next_key(), universe().operator_name, subscription, random.below(60'000), accepts});
}

// The stop is so tight that only the leverage and the cash limit the entry.
void send_quoted_signal(World& world, Random& random) {
  using enum QuoteStatus;
  static const std::vector statuses{current, current, missing, closed, queueing, none_with_gaps};
  const auto found = world.oracle().subscriptions().find(some_subscription(world, random));
  if (found == world.oracle().subscriptions().end()) return;
  SendSignal signal{world.next_key(), found->second.source, found->second.product, {1}, Ratio::parse("0.001")};
  if (random.chance(35)) signal.direction = {-1};
  if (random.chance(70)) signal.window = EntryWindow{world.now(), world.now() + 60 * ns_per_s};
  world.set_price(signal.product, world.broker().price(signal.product));
  world.node().set_quote_status(random.one_of(statuses));
  world.command(signal);
  if (random.chance(70)) world.node().set_quote_status(current);
}

void boot_with_wrong_date(World& world, Random& random) {
  world.node().start_with_wrong_clock(ns_per_s << (2 + random.below(24)));
  world.restart(random.chance(50));
}

void signal_during_clock_check(World& world, Random& random) {
  world.report(ClockChecked{"node", ClockVerdict::checking, {}, 0, world.now()});
  send_quoted_signal(world, random);
  world.advance(random.below(5 * ns_per_s));
  world.report(ClockChecked{"node", ClockVerdict::confirmed, {}, 0, world.now()});
}

}  // namespace

// Each row has a name, a relative weight, the scenarios that use the step, the message types that it covers, and its function.
std::vector<Generator> entry_generators() {
  return {
      {"signal that meets an obstacle", 10, Usage::sometimes, {"SendSignal"}, send_obstructed_signal},
      {"temporary rejections", 3, Usage::sometimes, {"ExecutionReported"}, end_orders_temporarily},
      {"signal with a quote", 6, Usage::sometimes, {"SendSignal"}, send_quoted_signal},
      {"signal during a clock check", 2, Usage::sometimes, {"SendSignal"}, signal_during_clock_check},
      {"boot with a wrong date", 1, Usage::sometimes, {}, boot_with_wrong_date},
      {"late entry", 4, Usage::sometimes, {"EnterLate"}, enter_late},
  };
}

}  // namespace tally::account_simulation

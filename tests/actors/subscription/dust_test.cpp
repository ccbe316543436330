// Tests of dust: the fraction of a lot that remains after a fee in kind. Dust has an owner, but does not count as a position.
#include "tests/support/catch.hpp"
#include "tests/actors/subscription/world.hpp"

using namespace tally;
using namespace tally::world;

namespace {

const Price hundred = Price::whole(100);

}  // namespace

TEST_CASE("Dust stays with its subscription, and the next signal enters as if flat") {
  World world;
  world.deposit("ada", Money::whole(1'000), "d1");
  world.add("ada-1", "ada", Money::whole(1'000));
  const IntentCreated entry_intent = one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5")));
  const Quantity fee_in_kind = Quantity::parse("0.002");
  const auto fill = [&](const IntentCreated& intent, Quantity quantity, const char* execution) {
    FillSplit split;
    split.batch = {product, BatchKind::shared, intent.intent.number};
    split.order = ClientOrderId(execution);
    split.execution = ExecutionId(execution);
    split.price = hundred;
    split.quantity = quantity;
    split.rows = {world.row_of(intent, quantity, hundred, {})};
    world.submit({split});
  };
  const auto give_back = [&](const IntentCreated& intent, Quantity unfilled_quantity, const char* rule) {
    return world.submit({IntentsReturned{{product, BatchKind::shared, intent.intent.number},
                                         RuleId(rule),
                                         "",
                                         {{intent.intent, unfilled_quantity}},
                                         intent.intent.number}});
  };
  fill(entry_intent, entry_intent.open - fee_in_kind, "x1");
  give_back(entry_intent, fee_in_kind, "KEPT_AS_FEE");
  CHECK(outstanding(world.subscription("ada-1")) == Quantity{});
  CHECK(held(world.subscription("ada-1")) == entry_intent.open - fee_in_kind);

  const IntentCreated exit_intent = one<IntentCreated>(world.signal(0, "k2", hundred));
  CHECK(exit_intent.close == fee_in_kind - entry_intent.open);
  const Quantity lot = Quantity::parse("0.1");
  const Quantity lots = Quantity::from_units(exit_intent.close.units() / lot.units() * lot.units());
  fill(exit_intent, lots, "x2");
  CHECK(give_back(exit_intent, exit_intent.close - lots, "FILLED").size() == 1);  // the remainder is not retried
  const Quantity dust = world.subscription("ada-1").position;
  CHECK(dust > Quantity{});
  CHECK(dust < lot);
  CHECK(held(world.subscription("ada-1")) == Quantity{});

  const IntentCreated second_entry = one<IntentCreated>(world.signal(1, "k3", hundred, Ratio::parse("0.5")));
  CHECK(second_entry.close == Quantity{});
  CHECK(second_entry.open > Quantity{});
}

TEST_CASE("A remainder below the venue's minimum notional is dust too") {
  World world;
  world.deposit("ada", Money::whole(1'000), "d1");
  world.add("ada-1", "ada", Money::whole(1'000));
  const IntentCreated entry_intent = one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5")));
  FillSplit split;
  split.batch = {product, BatchKind::shared, 1};
  split.execution = ExecutionId("x1");
  split.price = hundred;
  split.quantity = entry_intent.open;
  split.rows = {world.row_of(entry_intent, entry_intent.open, hundred, {})};
  world.submit({split});
  const IntentCreated exit_intent = one<IntentCreated>(world.signal(0, "k2", hundred));
  const auto after = world.submit({IntentsReturned{
      {product, BatchKind::shared, 2}, RuleId("NOTIONAL_BELOW_MINIMUM"), "", {{exit_intent.intent, exit_intent.close}}, 2}});
  CHECK(held(world.subscription("ada-1")) == Quantity{});
  CHECK(std::ranges::none_of(after, [](const Message& emitted) { return std::holds_alternative<DeadlineSet>(emitted); }));
  CHECK(one<IntentCreated>(world.signal(1, "k3", hundred, Ratio::parse("0.5"))).close == Quantity{});
}

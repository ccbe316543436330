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
  const IntentCreated opening = one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5")));
  const Quantity kept = Quantity::parse("0.002");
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
  const auto give_back = [&](const IntentCreated& intent, Quantity left, const char* rule) {
    return world.submit({IntentsReturned{
        {product, BatchKind::shared, intent.intent.number}, RuleId(rule), "", {{intent.intent, left}}, intent.intent.number}});
  };
  fill(opening, opening.open - kept, "x1");
  give_back(opening, kept, "KEPT_AS_FEE");
  CHECK(outstanding(world.subscription("ada-1")) == Quantity{});
  CHECK(held(world.subscription("ada-1")) == opening.open - kept);

  const IntentCreated closing = one<IntentCreated>(world.signal(0, "k2", hundred));
  CHECK(closing.close == kept - opening.open);
  const Quantity lot = Quantity::parse("0.1");
  const Quantity lots = Quantity::from_units(closing.close.units() / lot.units() * lot.units());
  fill(closing, lots, "x2");
  CHECK(give_back(closing, closing.close - lots, "FILLED").size() == 1);  // the remainder is not retried
  const Quantity dust = world.subscription("ada-1").position;
  CHECK(dust > Quantity{});
  CHECK(dust < lot);
  CHECK(held(world.subscription("ada-1")) == Quantity{});

  const IntentCreated again = one<IntentCreated>(world.signal(1, "k3", hundred, Ratio::parse("0.5")));
  CHECK(again.close == Quantity{});
  CHECK(again.open > Quantity{});
}

TEST_CASE("A remainder below the venue's minimum notional is dust too") {
  World world;
  world.deposit("ada", Money::whole(1'000), "d1");
  world.add("ada-1", "ada", Money::whole(1'000));
  const IntentCreated opening = one<IntentCreated>(world.signal(1, "k1", hundred, Ratio::parse("0.5")));
  FillSplit split;
  split.batch = {product, BatchKind::shared, 1};
  split.execution = ExecutionId("x1");
  split.price = hundred;
  split.quantity = opening.open;
  split.rows = {world.row_of(opening, opening.open, hundred, {})};
  world.submit({split});
  const IntentCreated closing = one<IntentCreated>(world.signal(0, "k2", hundred));
  const auto after = world.submit({IntentsReturned{
      {product, BatchKind::shared, 2}, RuleId("NOTIONAL_BELOW_MINIMUM"), "", {{closing.intent, closing.close}}, 2}});
  CHECK(held(world.subscription("ada-1")) == Quantity{});
  CHECK(std::ranges::none_of(after, [](const Message& emitted) { return std::holds_alternative<DeadlineSet>(emitted); }));
  CHECK(one<IntentCreated>(world.signal(1, "k3", hundred, Ratio::parse("0.5"))).close == Quantity{});
}

// Random steps of the account simulation that act as a broker adapter process. They report its terms and request further
// placements (attempts to place an existing order at the broker), and check the account's responses.
#include "actors/broker_session/broker_session.hpp"
#include "tests/system/account_simulation/generators.hpp"

namespace tally::account_simulation {
namespace {

void report_broker_terms(World& world, Random& random) {
  const std::string sender = "machine " + std::to_string(random.below(3));
  world.report(BrokerTermsReported{sender, 1'000 * random.below(6), {}, {}, world.now()});
}

void request_placement(World& world, Random& random) {
  const auto session = [&]() -> const BrokerSessionState& { return world.node().state<BrokerSession>(world.node().shard()); };
  const std::vector<ClientOrderId> open = world.broker().open_orders();
  const ClientOrderId id = open.empty() ? ClientOrderId("unknown") : random.one_of(open);
  const Order before = session().find(id) ? *session().find(id) : Order{};
  const auto number = static_cast<std::uint32_t>(random.below(3) + std::ssize(before.placements));
  world.report(PlacementRequested{id, number, "L" + std::to_string(number), universe().account});

  const Order* after = session().find(id);
  if (!after) return;
  if (std::ranges::mismatch(before.placements, after->placements).in1 != before.placements.end())
    violate("a placement never changes", id);
  const bool granted = after->placements.size() > before.placements.size() && after->placements.back().deadline != Time{};
  if (granted && (before.closed() || before.cancel_wanted)) violate("an order that is not wanted gets no placement", id);
}

}  // namespace

// Columns: name, relative frequency, which scenarios use the step, the message types that it covers, and its function.
std::vector<Generator> placement_generators() {
  return {
      {"report the broker's terms", 1, Usage::sometimes, {"BrokerTermsReported"}, report_broker_terms},
      {"request a placement", 2, Usage::sometimes, {"PlacementRequested"}, request_placement},
  };
}

}  // namespace tally::account_simulation

// The random steps from which the account simulation draws a history. Every command and every venue report needs a generator
// here, which a test enforces.
#pragma once

#include "tests/system/account_simulation/world.hpp"

namespace tally::account_simulation {

// Each scenario uses all `always` generators and a random subset of the others, so that rare combinations get long histories.
enum class Usage : std::uint8_t {
  always,
  sometimes,
  off_book,  // the broker changes balances without an order
  failure,   // an entity fails
};

struct Generator {
  std::string_view name;
  int weight = 1;
  Usage usage = Usage::sometimes;
  std::vector<std::string_view> produces;  // the commands and venue reports that it leads to
  void (*generate)(World&, Random&) = nullptr;
};

const std::vector<Generator>& generators();

// The sections of the table that generators() returns.
std::vector<Generator> investor_generators();
std::vector<Generator> trading_generators();
std::vector<Generator> operator_generators();
std::vector<Generator> broker_generators();
std::vector<Generator> placement_generators();
std::vector<Generator> entry_generators();

// ---- used by several sections, or to end a run

RiskLimits generous_limits();
void assign_every_drift(World& world);
void open_every_market(World& world);

// A random amount from 1 to `most`, in whole cents.
Money some_amount(Random& random, std::int64_t most);
// An existing subscription if there is one.
SubscriptionId some_subscription(const World& world, Random& random);
// A random product, usually one that has a subscription.
ProductId some_product(const World& world, Random& random);

}  // namespace tally::account_simulation

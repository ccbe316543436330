#include "actors/programs.hpp"

#include "actors/host/deterministic/deterministic_host.hpp"
#include "actors/host/shard/program_of.hpp"
#include "actors/investor/groups.hpp"
#include "actors/topology.hpp"

namespace tally {
namespace {

// The name of a topology lists all its routes, and would be part of a thousand symbols.
struct AccountRoutes : AccountTopology {};

template <class Entity>
const typename Entity::State& entity_state(DeterministicHost& account, Symbol key) {
  return account.cell({Entity::kind, key}).template state_of<Entity>();
}

bool uses_its_product(const Subscription::State& state) {
  return state.position != Quantity{} || outstanding(state) != Quantity{} || state.pending ||
         state.stage != Subscription::Stage::none || (state.slot && state.slot->status != SlotStatus::free);
}

}  // namespace

const Program& account_program() {
  static const ProgramOf<AccountRoutes> program;
  return program;
}

const Program& venue_program() {
  static const ProgramOf<VenueTopology> program;
  return program;
}

bool wants_opening(DeterministicHost& account) {
  const auto state_of = [&](Symbol key) -> const Investor::State& { return account.state<Investor>(key.text()); };
  return wants_opening(account.core().state().deadlines, state_of);
}

bool uses_product(DeterministicHost& account, ProductId product, std::span<const SubscriptionId> its_subscriptions) {
  for (const SubscriptionId subscription : its_subscriptions)
    if (uses_its_product(entity_state<Subscription>(account, subscription.symbol()))) return true;
  const NettingBook::State& book = entity_state<NettingBook>(account, product.symbol());
  const Signal::Retries& retries = entity_state<Signal>(account, product.symbol()).retries;
  return !book.open.empty() || !book.shared.waiting.empty() || !retries.waiting.empty() || !retries.awaits_price_of.empty();
}

}  // namespace tally

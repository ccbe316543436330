// The direction that each signal source last signalled. A subscription that enters late on an underlying is first moved to the
// futures or option contract that its source holds.
#include "node/account/source_directions.hpp"

#include "actors/signal/signal.hpp"
#include "node/core/fresh_key.hpp"
#include "strategy/engine/contract_role.hpp"

namespace tally {

SourceDirections::SourceDirections(ShardReading& reading) {
  reading.for_each<Signal>([&](Symbol product, const Signal::State& state) {
    for (const auto& [source, signal] : state.directions) directions_[source][ProductId(product)] = signal.direction;
    if (const auto holding = last_signal_of(state, holding_source()))
      directions_[holding_source()][ProductId(product)] = holding->direction;
  });
}

std::pair<ProductId, Direction> SourceDirections::of(const Subscription::State& subscription) const {
  const auto source = directions_.find(subscription.source);
  if (source == directions_.end()) return {subscription.product, {}};
  if (const auto own = source->second.find(subscription.product); own != source->second.end()) return *own;
  const bool never_traded = subscription.intents == 0 && subscription.position == Quantity{};
  for (const auto& held : source->second)
    if (never_traded && strategy::is_contract_of(subscription.product, held.first)) return held;
  return {subscription.product, {}};
}

std::optional<ChangeSubscription> move_before_late_entry(const Message& command, const Journal& journal, Symbol account) {
  const auto* late = get_if<EnterLate>(&command);
  if (!late) return std::nullopt;
  ShardReading reading(journal, account);
  const Subscription::State& state = reading.state<Subscription>(late->subscription.symbol());
  const ProductId product = SourceDirections(reading).of(state).first;
  if (product == state.product) return std::nullopt;
  ChangeSubscription move{fresh_key(), late->subscription, state.investor, state.terms, state.entry, product};
  move.only.emplace();  // changes only the product
  return move;
}

}  // namespace tally

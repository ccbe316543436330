// Warns when a position stays open beyond its stop distance, once its signal source has had time to send an exit.
#include "node/operations/stop_distance_watch.hpp"

#include "actors/netting_book/netting_book.hpp"
#include "actors/signal/signal.hpp"
#include "actors/rules/stop_level.hpp"
#include "actors/subscription/entry_value.hpp"
#include "actors/subscription/rules.hpp"
#include "actors/subscription/subscription.hpp"
#include "node/operations/health_assessment.hpp"

namespace tally {
namespace {

constexpr std::int64_t outside_exit_wait_ns = 60 * ns_per_s;

// Returns the position's value at the signal source's stop level. The source measures its stop from the signal's price, while the
// subscription measures from its fill price. The result allows at most twice the subscription's stop distance, so that a late
// entry at a worse price still gets a warning.
Money value_at_source_stop(const Subscription::State& state, const Signal::State& signal, Money loss) {
  const Money subscription_stop_value = entry_value(state) - loss;
  const auto openings = signal.openings.find(state.source);
  if (openings == signal.openings.end()) return subscription_stop_value;
  const Signal::Opening& opening = openings->second.first;
  StopTerms terms{opening.direction, opening.ratio, Ratio::whole(1)};
  set_stop_level(terms, opening.mark, opening.mark_at);
  if (!terms.level) return subscription_stop_value;
  return std::clamp(notional(*terms.level - opening.spun_off, state.position, state.multiplier), subscription_stop_value - loss,
                    subscription_stop_value);
}

bool source_has_seen_price(const HealthObservations& observed, SignalSourceId source, Time priced_at) {
  using State = StrategyProgress::State;
  const auto strategy = std::ranges::find(observed.strategies, source, &StrategyProgress::strategy);
  if (strategy == observed.strategies.end() || strategy->state == State::paused || strategy->state == State::stalled)
    return !observed.live_clock || observed.now - priced_at >= outside_exit_wait_ns;
  return strategy->state != State::catching_up && strategy->evaluated_through >= priced_at;
}

}  // namespace

std::vector<CrossedPosition> crossed_positions(ShardReading& reading, const StopCrossings& crossings) {
  std::vector<CrossedPosition> positions;
  for (const auto& [subscription, crossed_at] : crossings) {
    const Subscription::State& state = reading.state<Subscription>(subscription.symbol());
    const auto loss = loss_at_stop_distance(state);
    if (!loss || !state.stop_alerted || unwanted(state) || state.position + outstanding(state) == Quantity{}) continue;
    const Symbol product = state.product.symbol();
    positions.push_back({subscription, crossed_at, state.source, state.product, state.position, state.multiplier,
                         value_at_source_stop(state, reading.state<Signal>(product), *loss),
                         reading.state<NettingBook>(product).converted_at});
  }
  return positions;
}

std::vector<AlertTriggered> StopDistanceWatch::check(const HealthObservations& observed, Clock::time_point now,
                                                     Clock::time_point read_at) {
  std::vector<AlertTriggered> warnings;
  const auto before = std::exchange(breaches_, {});
  for (const CrossedPosition& position : observed.account.crossed) {
    const auto mark = observed.market.mark(position.product);
    if (!mark || mark->at <= position.converted_at) continue;
    if (notional(mark->price, position.quantity, position.multiplier) > position.value_at_stop) continue;
    const std::pair key(position.subscription, position.crossed_at);
    Breach& breach = breaches_[key] = before.contains(key) ? before.at(key) : Breach{mark->at};
    breach.since = std::min(breach.since, mark->at);  // the clock may have been set back
    if (!breach.source_saw_at && source_has_seen_price(observed, position.source, breach.since)) breach.source_saw_at = now;
    if (!breach.source_saw_at || read_at - *breach.source_saw_at < exit_delay || std::exchange(breach.warned, true)) continue;
    warnings.push_back({rules::stop_loss_crossed, Severity::warning, std::string(position.subscription.text()),
                        "the mark price " + mark->price.text() +
                            " is beyond the stop distance. The source has sent no exit and no stop order exists, so the "
                            "position stays open",
                        observed.now});
  }
  return warnings;
}

}  // namespace tally

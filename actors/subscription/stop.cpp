// The alert that is raised when the price crosses the stop distance of a subscription's open position. The position stays open.
// The source may be about to exit at the same price, so the node decides whether a warning is needed (stop_distance_watch.hpp).
#include <algorithm>

#include "actors/subscription/entry_value.hpp"
#include "actors/subscription/wishes.hpp"
#include "messages/plan_terms.hpp"

namespace tally {

std::string rules::stop_loss_crossed_text(Price mark) {
  return "the mark price " + mark.text() + " has crossed the stop distance of the position";
}

// A split that is booked after a reversal adds shares at almost no cost, so only traded lots determine the price.
Money entry_value(const Subscription::State& state) {
  Money cost;
  Quantity traded;
  for (const Lot& lot : state.lots) {
    if (lot.execution.text().starts_with("fact:")) continue;
    cost += cost_basis(lot, state.multiplier);
    traded += lot.quantity;
  }
  if (traded == Quantity{}) return cost_basis(state.lots, state.multiplier);
  const Quantity position = position_of(state.lots);
  return traded == position ? cost : prorated(cost, abs(position), abs(traded));
}

namespace {

std::optional<Money> stop_loss_of(const Subscription::State& state, Money entry) {
  if (!state.stop_loss_ratio || state.lots.empty()) return std::nullopt;
  if (state.stop && state.stop->terms && state.stop->terms->level) return std::nullopt;  // the netting book enforces it
  return scaled(abs(entry), *state.stop_loss_ratio, Ratio::whole(1), Rounding::up);
}

}  // namespace

std::optional<Money> loss_at_stop_distance(const Subscription::State& state) { return stop_loss_of(state, entry_value(state)); }

namespace wishes {
namespace {

// The position's signed market value at the stop distance. Empty if there is no stop distance to watch, or the alert was raised.
std::optional<Money> market_value_at_stop(const State& state) {
  if (state.stop_alerted || !state.stop_loss_ratio) return std::nullopt;
  const Money entry = entry_value(state);
  const auto loss = stop_loss_of(state, entry);
  return loss ? std::optional(entry - *loss) : std::nullopt;
}

Money marked_position_value(const State& state) { return notional(state.price, state.position, state.multiplier); }

}  // namespace

void warn_of_crossed_stop(const State& state, const Moment& moment, Outlet& out) {
  const auto stop = market_value_at_stop(state);
  if (!stop || marked_position_value(state) > *stop) return;
  out(AlertTriggered{rules::stop_loss_crossed, Severity::info, std::string(moment.self.text()),
                     rules::stop_loss_crossed_text(state.price), moment.now});
}

}  // namespace wishes

using namespace wishes;

// Sets the bounds on the position's market value ("worth") at which the host must deliver a new price.
void Subscription::watches(const State& state, PriceWatch& out) {
  const std::optional<Money> limit = value_at_loss_limit(state);
  const bool flat_below_limit = limit > Money{};  // no price satisfies this bound, so the host reports a breach at once
  const Money foreign = state.foreign ? state.foreign->net() : Money{};
  if (state.position == Quantity{} && outstanding(state) == Quantity{} && foreign == Money{} && !flat_below_limit) return;
  Watched& watched = out.held.emplace_back(Watched{state.product, state.position, state.multiplier, state.price});
  // The stop distance is in the product's currency. If a loss limit or a withdrawal also watches the equity, the stop's bound is
  // converted to the account's currency at the last rate.
  const bool converts = state.foreign && state.foreign->rate > Price{} && (limit || state.withdrawal);
  if (converts) {
    watched.rate = state.foreign->rate;
    watched.foreign_cash = foreign;
  }
  const auto bound = [&](Money value) { return converts ? converted(state, foreign + value) : value; };
  // A held part's stop distance is its whole cost, so its many lots need not be added up.
  const bool stops_at_zero = state.source == holding_source() && state.position > Quantity{} && !state.stop &&
                             !state.stop_alerted && state.stop_loss_ratio == Ratio::whole(1);
  if (const auto stop = stops_at_zero ? Money{} : market_value_at_stop(state))
    out.worth_least = bound(*stop) + Money::from_units(1);
  if (state.withdrawal) out.worth_least = out.worth_most = bound(marked_position_value(state));
  if (limit) out.worth_least = std::max(out.worth_least, limit);
}

void Subscription::decide(const State& state, const PriceReached& reached, const Moment& moment, Out<Events>& out) {
  if (reached.product != state.product) return;
  warn_of_crossed_stop(state, moment, out);
  enforce_loss_limit(state, moment, out);
}

}  // namespace tally

// Statistics of the positions whose price moved against them by more than their stop ratio.
#include "app/backtest/results/stop_breaches.hpp"

#include "app/backtest/output/summary_text.hpp"
#include "app/noun_count.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

double move_beyond_stop(const RoundTrip& trip) { return trip.adverse_move - trip.stop_ratio; }

}  // namespace

// The tolerance keeps a move of exactly the ratio from counting because of rounding.
bool is_beyond_stop(const RoundTrip& trip) { return trip.stop_ratio > 0 && move_beyond_stop(trip) > 1e-12; }

void StopBreaches::add(const RoundTrip& trip, bool open) {
  if (trip.stop_ratio > 0) ++positions;
  if (!is_beyond_stop(trip)) return;
  ++breached;
  if (open) ++still_open;
  if (!open && trip.exit_loss > trip.stop_ratio) ++closed_beyond;
  excess_sum += move_beyond_stop(trip);
  if (worst && move_beyond_stop(*worst) >= move_beyond_stop(trip)) return;
  worst = trip;
  worst_is_open = open;
}

std::string text_of(const StopBreaches& breaches) {
  const RoundTrip& worst = breaches.worst.value();
  std::string text = std::to_string(breaches.breached) + " of " + noun_count(breaches.positions, "position") +
                     " went beyond the stop ratio, on average by " + percent(breaches.mean_excess()) + " of the entry price.";
  if (breaches.closed_beyond > 0) text += " Closed with a larger loss: " + std::to_string(breaches.closed_beyond) + '.';
  if (breaches.still_open > 0) text += " Still open at the end: " + std::to_string(breaches.still_open) + '.';
  return text + " The worst (" + worst.key.symbol + ", entered " + iso_date(worst.opened_at) + ") moved " +
         percent(worst.adverse_move) + " against a stop ratio of " + percent(worst.stop_ratio) +
         (worst.exit_reason == "stop"
              ? ". Its protective stop closed it. A stop's level follows the signal's price, and a gap can pass it."
              : ". stop_loss_ratio only sizes a position. A stop-loss under 'exits' acts only after a bar has closed, so it "
                "loses more than the ratio too. A stop under 'protection' acts within the bar.");
}

}  // namespace tally::backtest

// Estimates a strategy's stop distances on synthetic prices, so that `tally init` can show how much a trade entry would invest.
#include "app/setup/entry_size.hpp"

#include <random>

#include "actors/subscription/sizing.hpp"
#include "node/strategies/programs/child_evaluator.hpp"
#include "strategy/engine/anchor_bars.hpp"
#include "strategy/engine/default_sizing.hpp"
#include "strategy/engine/strategy.hpp"

namespace tally {
namespace {

// Runs the strategy on a random walk until shortly after its first entry, and returns its entry intents.
std::vector<StrategyIntent> sample_entries(const strategy::Program& program) {
  constexpr std::int64_t steps_max = 1'000, steps_after_entry = 100;
  std::vector<StrategyBinding> bind;
  for (const std::string& role : program.definition.roles) bind.push_back({role, ProductId("P" + std::to_string(bind.size()))});
  Strategy probe(program.definition.strategy);
  probe.evaluate_with([](const strategy::Program& code) { return make_checking_evaluator(code, false); }, program.directory);
  probe.adopt(probe.adoption_of(program, bind));
  std::minstd_rand random(static_cast<std::uint32_t>(bind.size()));
  std::vector<Price> prices(bind.size(), Price::whole(100));
  std::vector<StrategyIntent> entries;
  std::int64_t steps = steps_max + (program.extensions.program ? program.extensions.program->lookback : 0);
  const Time start{10'959 * ns_per_day};  // Monday, 2000-01-03
  steps = std::min(steps, (INT64_MAX - start.ns) / program.anchor_ns - 2);
  for (std::int64_t step = 0; step < steps; ++step)
    for (std::uint32_t role = 0; role < bind.size(); ++role) {
      const Price open = prices[role];
      const Price move = Price::from_units(Price::whole(static_cast<std::int64_t>(random() % 401) - 200).units() / 100);
      const Price close = prices[role] = std::max(open + move, Price::whole(10));
      const Time at = start + step * program.anchor_ns;
      const auto [low, high] = std::minmax(open, close);
      const AnchorBar bar =
          strategy::anchor_bar_of({{}, open, high, low, close, Quantity::whole(1'000), at, at + program.anchor_ns}, role);
      probe.advance({&bar, 1});
      std::ranges::copy_if(probe.intents(), std::back_inserter(entries),
                           [](const StrategyIntent& intent) { return intent.direction.value != 0; });
      if (!entries.empty()) steps = std::min(steps, step + steps_after_entry);
    }
  return entries;
}

std::string entry_percent(Ratio ratio) { return Ratio::from_units(ratio.units() * 100).text() + " %"; }

}  // namespace

EntryStops entry_stops_of(const strategy::Program& program) {
  EntryStops stops{strategy::rules_have_stops(program.definition)};
  const std::vector<StrategyIntent> entries = sample_entries(program);
  if (entries.empty()) return stops;
  stops.goes_short = std::ranges::any_of(entries, [](const StrategyIntent& entry) { return entry.direction.value < 0; });
  const std::optional<Ratio> first = entries.front().stop_loss_ratio;
  if (std::ranges::count(entries, first, &StrategyIntent::stop_loss_ratio) == std::ssize(entries)) stops.example = first;
  if (!stops.always.has_value())
    stops.always = std::ranges::all_of(entries, [](const StrategyIntent& entry) { return entry.stop_loss_ratio.has_value(); });
  return stops;
}

bool invests_everything(const SubscriptionTerms& terms, const EntryStops& stops) {
  return terms.risk_fraction >= stops.example.value_or(Ratio::whole(1));
}

std::string entry_size_text(Money capital, const SubscriptionTerms& terms, const EntryStops& stops, const std::string& currency) {
  const auto invested = [&](Ratio stop) {
    return size_of({capital, stop, Price::whole(1), Quantity::parse("0.01")}, terms).text() + ' ' + currency;
  };
  if (terms.risk_fraction == Ratio::whole(1)) return "Each entry invests all of it.";
  std::string without_stop = "An entry without a stop " +
                             (terms.stop_required ? std::string("is denied") : "invests " + invested(Ratio::whole(1))) + '.';
  if (!stops.always.value_or(true)) return without_stop;
  const Ratio stop = stops.example.value_or(Ratio::parse("0.05"));
  return "Each entry risks " + entry_percent(terms.risk_fraction) + " of it, so a stop of " + entry_percent(stop) + " invests " +
         invested(stop) + '.' + (stops.always.has_value() ? "" : ' ' + without_stop);
}

}  // namespace tally

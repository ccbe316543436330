// Backtests a Python file directly, by generating the strategy definition that runs it. Roles are the strategy's placeholders for
// products, and `anchor` is its timeframe.
#include "app/backtest/config/python_strategy.hpp"

#include <boost/json.hpp>

#include "app/backtest/prices/market_feed.hpp"
#include "app/backtest/inputs/warm_up.hpp"
#include "node/strategies/programs/child_evaluator.hpp"

namespace tally::backtest {

bool is_python_file(const std::filesystem::path& file) { return file.extension() == ".py"; }

strategy::ProgramPtr python_strategy(const std::filesystem::path& file, const std::vector<std::string>& roles,
                                     const std::string& anchor, std::uint32_t lookback, const ParameterChoices& parameters) {
  require_strategy_size(strategy_file_text(file).value_or(""), file);
  using boost::json::array, boost::json::object;
  constexpr std::int64_t value_max = 9'000'000'000;
  object declared;
  for (const auto& [name, value] : parameters)
    declared[name] = object{{"default", value.text()}, {"min", -value_max}, {"max", value_max}};
  const boost::json::string source(file.filename().string());
  const object program{
      {"run", array{"python3", "-m", "tallystick", source}}, {"files", array(1, source)}, {"lookback", lookback}};
  const object definition{{"strategy", "python"},
                          {"universe", boost::json::value_from(roles)},
                          {"timeframes", object{{"anchor", anchor}}},
                          {"parameters", declared},
                          {"program", program}};
  return load_strategy(boost::json::serialize(definition), file.string());
}

// Runs the strategies until their first entry signals, and returns whether those have stop ratios.
bool entries_have_stops(const Config& config) {
  constexpr std::size_t chunk_bars = 4'096;
  StrategySet strategies;
  for (const StrategyChoice& choice : config.strategies) {
    Strategy probe(choice.source());
    probe.evaluate_with(make_child_evaluator, choice.program->directory);
    const StrategyVersionAdopted version = probe.adoption_of(*choice.program, choice.bind);
    probe.adopt(version);
    strategies.add(std::move(probe), series_of_roles(config, choice), bar_combiner(config, version));
  }
  MarketFeed feed(config);
  std::optional<bool> stops;
  for (MarketChunk chunk; !stops.has_value() && feed.next(chunk, chunk_bars);) {
    strategies.begin(chunk);
    while (const std::optional<Time> at = strategies.next())
      strategies.speak(*at, [&](const StrategyIntent& intent) {
        if (intent.direction.value != 0) stops = stops.value_or(true) && intent.stop_loss_ratio.has_value();
      });
  }
  return stops.value_or(false);
}

}  // namespace tally::backtest

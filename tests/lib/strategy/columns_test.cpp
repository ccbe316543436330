// Columnar evaluation of strategies. It must emit the same intents as bar-by-bar evaluation, for any rules and any missing bars.
#include <rapidcheck.h>

#include "strategy/engine/anchor_bars.hpp"
#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// A splitmix64 generator with a seed from RapidCheck, so that early test cases vary as much as late ones.
class Dice {
 public:
  std::size_t below(std::size_t bound) {
    std::uint64_t z = state_ += 0x9E3779B97F4A7C15ull;
    z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9ull;
    z = (z ^ (z >> 27)) * 0x94D049BB133111EBull;
    return (z ^ (z >> 31)) % bound;
  }
  const char* one_of(std::initializer_list<const char*> texts) { return texts.begin()[below(texts.size())]; }

 private:
  std::uint64_t state_ = *rc::gen::arbitrary<std::uint64_t>();
};

std::string number(Dice& dice, std::size_t depth) {
  if (depth == 0 || dice.below(3) == 0)
    return dice.one_of({"close",
                        "open[1]",
                        "high",
                        "low[3]",
                        "volume",
                        "sma(3)",
                        "sma(3)[2]",
                        "sma(7)",
                        "sma(high, 20)",
                        "ema(5)[2]",
                        "rsi(4)",
                        "bb(4,1).upper",
                        "donchian(3).lower",
                        "atr(3)",
                        "leader.close",
                        "leader.sma(4)",
                        "advice(\"calm\", 1)",
                        "100",
                        "0.5",
                        "0"});
  const std::string a = number(dice, depth - 1), b = number(dice, depth - 1);
  if (dice.below(4) == 0) return dice.one_of({"min", "max"}) + ('(' + a + ", " + b + ')');
  if (dice.below(6) == 0) return "abs(-" + a + ')';
  return '(' + a + dice.one_of({" + ", " - ", " * ", " / "}) + b + ')';
}

std::string condition(Dice& dice, std::size_t depth) {
  if (depth > 0 && dice.below(3) == 0)
    return '(' + condition(dice, depth - 1) + dice.one_of({" and ", " or "}) + condition(dice, depth - 1) + ')';
  if (depth > 0 && dice.below(5) == 0) return "(not " + condition(dice, depth - 1) + ')';
  if (dice.below(4) == 0)  // these means are compared as undivided sums
    return dice.one_of({"crosses_above(", "crosses_below("}) + std::string(dice.one_of({"sma(3)", "sma(7)"})) + ", " +
           dice.one_of({"sma(20)", "leader.sma(4)"}) + ')';
  const std::string a = number(dice, depth), b = number(dice, depth);
  if (dice.below(3) == 0) return dice.one_of({"crosses_above(", "crosses_below("}) + a + ", " + b + ')';
  return '(' + a + dice.one_of({" < ", " <= ", " > ", " >= ", " == ", " != "}) + b + ')';
}

StrategyDefinition random_strategy(Dice& dice) {
  StrategyDefinition definition;
  definition.strategy = SignalSourceId("random");
  definition.roles = {"main", "leader"};
  definition.anchor = "1m";
  const auto perhaps = [&](std::string text) { return dice.below(2) == 0 ? std::move(text) : std::string(); };
  const auto rules = [&](const char* role) {
    return StrategyRules{role,
                         condition(dice, 2),
                         perhaps(condition(dice, 2)),
                         perhaps(condition(dice, 1)),
                         perhaps(condition(dice, 1)),
                         perhaps("0.01"),
                         perhaps("close"),
                         ""};
  };
  definition.rules.push_back(rules("main"));
  if (dice.below(2) == 0) definition.rules.push_back(rules("leader"));
  if (dice.below(4) == 0) {  // a higher timeframe forces bar-by-bar evaluation
    definition.timeframes = {"5m"};
    definition.rules[0].long_when += " and close@5m > sma(3)@5m";
  }
  return definition;
}

// Three bar series, of which the strategy uses two. They may lack single bars or have long gaps.
struct Market {
  std::vector<BarObserved> bars;
  std::vector<std::uint32_t> series;
};
Market random_market(Dice& dice, std::size_t minutes) {
  Market market;
  const std::int64_t size = dice.below(4) == 0 ? 40'000'000 : 1;  // large prices exceed a double's precision in units of 1e-9
  std::int64_t prices[] = {100'000, 50'000, 7'000};               // in thousandths
  std::size_t gap_series = 0, until = 0;
  const std::size_t holes = dice.below(3) * 20;  // one in this many bars is missing; 0 means no gaps
  for (std::size_t k = 0; k < minutes; ++k) {
    if (holes > 0 && k >= until && dice.below(100) == 0) gap_series = dice.below(3), until = k + dice.below(60);
    for (std::uint32_t s = 0; s < 3; ++s) {
      const auto step = [&] { return (static_cast<std::int64_t>(dice.below(81)) - 40) * 10; };
      const std::int64_t open = prices[s], close = prices[s] = std::max<std::int64_t>(1'000, open + step());
      if (holes > 0 && ((k < until && gap_series == s) || dice.below(holes) == 0)) continue;
      const auto price = [&](std::int64_t thousandths) {
        return Price::from_units(thousandths * 1'000'000 * size + (size > 1 ? 1 : 0));
      };
      const Time opened{midnight + static_cast<std::int64_t>(k) * minute};
      market.bars.push_back({ProductId("P"), price(open), price(std::max(open, close) + 10), price(std::min(open, close) - 10),
                             price(close), Quantity::whole(static_cast<std::int64_t>(dice.below(50))), opened, opened + minute});
      market.series.push_back(s);
    }
  }
  return market;
}

std::string text_of(std::span<const StrategyIntent> intents) {
  std::string text;
  for (const StrategyIntent& i : intents) {
    text += i.role + ' ' + std::to_string(i.anchor_closed_at.ns) + ' ' + std::to_string(i.direction.value) + ' ' + i.rule;
    text += (i.stop_loss_ratio ? " stop " + i.stop_loss_ratio->text() : "") + (i.size_hint ? " size " + i.size_hint->text() : "");
    for (const StrategyReading& reading : i.evidence) text += ' ' + reading.name + '=' + reading.value;
    text += '\n';
  }
  return text;
}

}  // namespace

TEST_CASE("Random rules give the same intents and state in columnar and bar-by-bar evaluation") {
  std::size_t intents_seen = 0, together = 0;
  CHECK(rc::check("a market in columns", [&] {
    Dice dice;
    const StrategyDefinition definition = random_strategy(dice);
    const Market market = random_market(dice, 900);
    const bool at_once = dice.below(3) == 0;  // one large chunk is evaluated in several blocks
    const std::vector<std::uint32_t> series_of_role{2, 0};
    StrategyExtensions extensions;
    if (dice.below(2) == 0)
      extensions.exits = {{"", dice.one_of({"", "0.01", "atr(5) / close"}), dice.one_of({"", "0.02"}), dice.one_of({"", "0.015"}),
                           dice.one_of({"", "40"})}};
    Strategy by_bar = started(definition, extensions), by_column = started(definition, extensions);
    const strategy::CorporateAction split{ProductId("P-main"), Time{midnight + 300 * minute}, 21, 20};
    if (dice.below(3) == 0) by_bar.schedule(split), by_column.schedule(split);
    strategy::MarketColumns columns;
    std::vector<StrategyIntent> emitted;
    for (std::size_t from = 0, to = 0; from < market.bars.size(); from = to) {
      to = at_once ? market.bars.size() : std::min(market.bars.size(), from + 1 + dice.below(900));
      // Do not split a time step.
      while (to < market.bars.size() && market.bars[to].closed_at == market.bars[to - 1].closed_at) ++to;
      const auto chunk = std::span(market.bars).subspan(from, to - from);
      const auto series = std::span(market.series).subspan(from, to - from);
      std::vector<StrategyIntent> expected;
      for (std::size_t i = 0; i < chunk.size(); ++i)
        for (std::uint32_t role = 0; role < 2; ++role)
          if (series[i] == series_of_role[role]) {
            const AnchorBar bar = strategy::anchor_bar_of(chunk[i], role);
            const auto more = run(by_bar, {&bar, 1});
            expected.insert(expected.end(), more.begin(), more.end());
          }
      by_bar.end_moment();
      expected.insert(expected.end(), by_bar.intents().begin(), by_bar.intents().end());
      columns.read(chunk, series);
      together += columns.together(series_of_role);
      const std::size_t count = by_column.foresee(columns, series_of_role, emitted);
      RC_ASSERT(text_of(std::span(emitted).first(count)) == text_of(expected));
      RC_ASSERT(by_column.checkpoint() == by_bar.checkpoint());
      intents_seen += count;
    }
  }));
  CHECK(intents_seen > 100);
  CHECK(together > 20);
}

TEST_CASE("Columns hold the nearest doubles even for large prices and volumes") {
  std::vector<BarObserved> bars;
  std::vector<std::uint32_t> series;
  for (const char* price : {"0.1", "-37.63", "9007199.254740993", "1234567890.123456789", "100"}) {
    const Time opened{midnight + static_cast<std::int64_t>(bars.size()) * minute};
    const Price close = Price::parse(price);
    bars.push_back({ProductId("P"), close, close, close, close, Quantity::whole(1), opened, opened + minute});
    series.push_back(1);
  }
  bars[2].volume = Quantity::from_units((Int128{1} << 64) + 7);  // coins with a tiny price
  strategy::MarketColumns columns;
  columns.read(bars, series);
  CHECK(columns.closed_at(0).empty());
  CHECK(columns.closed_at(7).empty());
  REQUIRE(columns.closed_at(1).size() == bars.size());
  for (const strategy::Field field : {strategy::Field::close, strategy::Field::volume})
    for (std::size_t i = 0; i < bars.size(); ++i)
      CHECK(columns.column(1, field)[i] == value_of(strategy::anchor_bar_of(bars[i], 0).bar, field));
}

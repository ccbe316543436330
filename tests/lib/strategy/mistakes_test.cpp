// Every mistake is told where it stands, with what may have been meant.
#include "tests/support/catch.hpp"
#include "tests/lib/strategy/stage.hpp"

using namespace tally;
using namespace tally::test;

namespace {

// The mistake of a rule; "COLUMN: problem".
std::string wrong(const std::string& rule) {
  StrategyDefinition definition = with_rules(rule);
  definition.roles = {"main", "leader"};
  definition.parameters.push_back({"length", {}, {}, {}});
  definition.indicators = {{"fast", "sma(2)"}, {"bands", "bb(2,1)"}};
  const std::string all = mistakes_in(definition), place = "rules.main.long:";
  REQUIRE(all.starts_with(place));
  REQUIRE(all.find('\n') == std::string::npos);
  return all.substr(place.size());
}

std::string wrong_definition(const std::function<void(StrategyDefinition&)>& change) {
  StrategyDefinition definition = sample();
  change(definition);
  return mistakes_in(definition);
}

struct Row {
  const char* rule;
  const char* told;
};

}  // namespace

TEST_CASE("Mistakes of writing") {
  const Row rows[] = {
      {"close > 1 && open > 1", "11: '&&' is not a supported operator. Did you mean 'and'?"},
      {"close > 1 || open > 1", "11: '||' is not a supported operator. Did you mean 'or'?"},
      {"!close > 1", "1: '!' is not a supported operator. Did you mean 'not'?"},
      {"close = 1", "7: '=' is not a supported operator. Did you mean '=='?"},
      {"close <> 1", "7: '<>' is not a supported operator. Did you mean '!='?"},
      {"close => 1", "7: '=>' is not a supported operator. Did you mean '>='?"},
      {"close > 2%", "10: '%' is not allowed in an expression"},
      {"close > 1.2.3", "9: '1.2.3' is not a valid number"},
      {"close > 1.", "9: '1.' is not a valid number"},
      {"close > 3m", "9: '3m' is not a valid number"},
      {"close > $ n", "9: expected a parameter name after '$'"},
      {"close@ > 1", "6: expected a timeframe after '@'"},
      {"advice(\"mood, 0) > 1", "8: this string has no closing quote"},
      {"close >", "8: expected a value, not the end of the expression"},
      {"> 1", "1: expected a value, not '>'"},
      {"close > 1 and or open > 1", "15: expected a value, not 'or'"},
      {"(close > 1", "11: expected ')', not the end of the expression"},
      {"close[1 > 1", "12: expected ']', not the end of the expression"},
      {"sma(2 > 1", "10: expected ')', not the end of the expression"},
      {"close. > 1", "8: expected a name, not '>'"},
      {"close > 1)", "10: expected an operator or the end of the expression, not ')'"},
      {"close > 1 open", "11: expected an operator or the end of the expression, not 'open'"},
      {"1 < close < 2", "11: comparisons cannot be chained. Write 'a < b and b < c'"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.rule);
    CHECK(wrong(row.rule) == row.told);
  }
  CHECK(wrong(std::string(41, '(') + "close" + std::string(41, ')') + " > 1") ==
        "41: the expression is nested more than 40 levels deep");
}

TEST_CASE("Mistakes of naming") {
  const Row rows[] = {
      {"clsoe > 1", "1: 'clsoe' is not defined. Did you mean 'close'?"},
      {"close > fsat", "9: 'fsat' is not defined. Did you mean 'fast'?"},
      {"close > xyzzyxyzzy", "9: 'xyzzyxyzzy' is not defined"},
      {"close > n", "9: 'n' is not defined. Did you mean '$n'?"},
      {"close > $m", "9: '$m' is not a parameter of this strategy"},
      {"close > $lenght", "9: '$lenght' is not a parameter of this strategy. Did you mean '$length'?"},
      {"close > leader", "9: 'leader' is a role (a strategy's name for a product), not a price series. Did you mean 'leader.close'?"},
      {"leadr.close > 1", "1: 'leadr' is not defined. Did you mean 'leader'?"},
      {"leader.clsoe > 1", "8: 'clsoe' is not defined. Did you mean 'close'?"},
      {"leadr.sma(2) > 1", "1: 'leadr' is not a product name (role) listed under 'universe' in the strategy file. Did you mean 'leader'?"},
      {"leader.fast.sma(2) > 1", "8: expected an indicator or role.indicator before '('"},
      {"cross_above(close, fast)", "1: 'cross_above' is neither a function nor an indicator. Did you mean 'crosses_above'?"},
      {"emma(30) > 1", "1: 'emma' is neither a function nor an indicator. Did you mean 'ema'?"},
      {"bbands(30) > 1", "1: 'bbands' is neither a function nor an indicator. Did you mean 'bb'?"},
      {"ema > 1", "1: 'ema' requires arguments. Did you mean 'ema(30)'?"},
      {"min > 1", "1: 'min' requires arguments. Did you mean 'min(a, b)'?"},
      {"close@15m > 1", "6: '15m' is not listed under timeframes. Did you mean '5m'?"},
      {"fast@5m > 1", "5: 'fast' cannot take a timeframe here. Set it in the definition, under indicators"},
      {"min(close, 1)@5m > 1", "14: only a series or an indicator can have a timeframe"},
      {"min(close, 1)[1] > 1", "15: only a series or an indicator can have a lookback, as in close[1]"},
      {"min(close, 1).upper > 1", "15: 'min' has no outputs"},
      {"bands > 1", "1: 'bands' has several outputs. Choose one of: upper, middle, lower. Did you mean 'bands.upper'?"},
      {"bb(2,1) > 1", "1: 'bb(2,1)' has several outputs. Choose one of: upper, middle, lower. Did you mean 'bb(2,1).upper'?"},
      {"bands.uper > 1", "7: 'uper' is not an output of bb. Did you mean 'upper'?"},
      {"fast.upper > 1", "6: this indicator has a single value and no named outputs"},
      {"close.upper > 1", "7: 'close' is a single series and has no named outputs"},
      {"close@5m.upper > 1", "10: 'close' is a single series and has no named outputs"},
      {"bands.upper.lower > 1", "13: unexpected name after the indicator's output"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.rule);
    CHECK(wrong(row.rule) == row.told);
  }
}

TEST_CASE("Mistakes of kind and count") {
  const Row rows[] = {
      {"close", "1: expected a condition, but 'close' is a number"},
      {"close and open > 1", "1: 'and' takes conditions, but 'close' is a number"},
      {"open > 1 or close + 1", "13: 'or' takes conditions, but 'close + 1' is a number"},
      {"not close", "5: 'not' takes conditions, but 'close' is a number"},
      {"-(close > 1) > 1", "3: '-' takes numbers, but 'close > 1' is a condition"},
      {"1 + (close > 1) > 1", "6: '+' takes numbers, but 'close > 1' is a condition"},
      {"(close > 1) > 1", "2: '>' takes numbers, but 'close > 1' is a condition"},
      {"crosses_above(close > 1, 2)", "15: 'crosses_above' takes numbers, but 'close > 1' is a condition"},
      {"crosses_above(close)", "1: 'crosses_above' takes 2 arguments, not 1"},
      {"abs(close, 1) > 1", "1: 'abs' takes 1 argument, not 2"},
      {"close > 'a'", "9: a string is allowed only in advice(\"name\", default)"},
      {"advice(mood, 0) > 1", "1: advice takes a name and a default value. Did you mean 'advice(\"name\", 0)'?"},
      {"advice(\"mood\", close) > 1", "16: expected a number or a parameter, not 'close'"},
      {"close[-1] > 1", "7: the lookback must be a whole number from 0 to 10000, not -1"},
      {"close[1.5] > 1", "7: the lookback must be a whole number from 0 to 10000, not 1.5"},
      {"close[10001] > 1", "7: the lookback must be a whole number from 0 to 10000, not 10001"},
      {"close[fast] > 1", "7: expected a number or a parameter, not 'fast'"},
      {"ema(close, 0) > 1", "12: period of ema must be a whole number from 2 to 100000, not '0'. Did you mean 'ema(30)'?"},
      {"ema(close, fast) > 1", "12: expected a number or a parameter, not 'fast'"},
      {"ema(3, 4) > 1", "8: ema(period) has too many arguments (at most 1). Did you mean 'ema(30)'?"},
      {"macd(12, 26).line > 1",
       "1: macd(fast,slow,signal) takes 3 parameters, or none for the defaults. Did you mean 'macd(12,26,9)'?"},
      {"macd(26, 12, 9).line > 1",
       "10: the slow period of macd must be greater than the fast period. Did you mean 'macd(12,26,9)'?"},
      {"atr(close, 14) > 1", "5: 'atr' uses whole bars and takes no series argument. Did you mean 'atr(period)'?"},
  };
  for (const Row& row : rows) {
    CAPTURE(row.rule);
    CHECK(wrong(row.rule) == row.told);
  }
}

TEST_CASE("Mistakes of a definition") {
  using D = StrategyDefinition;
  CHECK(wrong_definition([](D& d) { d.strategy = {}; }) == "strategy:1: a strategy needs a name");
  CHECK(wrong_definition([](D& d) { d.roles = {}, d.rules = {}; }) ==
        "universe:1: a universe needs at least one role\nrules:1: a strategy needs at least one rule");
  CHECK(wrong_definition([](D& d) { d.roles = {"main", "main"}; }) == "universe[1]:1: 'main' is already defined");
  CHECK(wrong_definition([](D& d) { d.roles = {"main", "BTC-USD"}; }) ==
        "universe[1]:1: 'BTC-USD' is not a valid name. Use letters, digits and '_', and do not start with a digit");
  CHECK(wrong_definition([](D& d) {
          d.roles = {"main", "close"};
        }) == "universe[1]:1: 'close' is reserved and cannot be used as a name");
  CHECK(wrong_definition([](D& d) {
          for (int i = 0; i < 2000; ++i) d.roles.push_back("r" + std::to_string(i));
        }) == "universe:1: a universe can have at most 2000 roles");
  CHECK(wrong_definition([](D& d) { d.anchor = "1x"; d.timeframes = {}; }) ==
        "timeframes.anchor:1: '1x' is not a valid duration. Use a value such as 30s, 5m or 4h, up to 24h");
  CHECK(wrong_definition([](D& d) { d.anchor = "7m"; d.timeframes = {}; }) ==
        "timeframes.anchor:1: '7m' does not divide a day evenly. Use a timeframe such as 5m, 15m or 4h");
  CHECK(wrong_definition([](D& d) { d.timeframes = {"90s"}; }) ==
        "timeframes.coarser[0]:1: '90s' must be a higher multiple of the anchor timeframe 1m");
  CHECK(wrong_definition([](D& d) {
          d.timeframes = {"5m", "30s"};
        }) == "timeframes.coarser[1]:1: '30s' must be a higher multiple of the anchor timeframe 1m");
  CHECK(wrong_definition([](D& d) { d.timeframes = {"5m", "5m"}; }) == "timeframes.coarser[1]:1: '5m' is listed twice");
  CHECK(wrong_definition([](D& d) { d.timeframes = {"2w"}; }) ==
        "timeframes.coarser[0]:1: '2w' is not a valid duration. Use a value such as 30s, 5m or 4h, up to 24h");
  CHECK(wrong_definition([](D& d) { d.zone = "Europe/Osloo"; }).starts_with("timeframes.zone:1: "));
  CHECK(wrong_definition([](D& d) { d.parameters[0].value = ParameterValue::whole(101); }) ==
        "parameters.n.default:1: 101 is outside the range 1 to 100");
  CHECK(wrong_definition([](D& d) { d.parameters[0].maximum = {}; }) ==
        "parameters.n.max:1: must not be less than min, which is 1");
  CHECK(wrong_definition([](D& d) { d.parameters.push_back(d.parameters[0]); }) == "parameters.n:1: 'n' is already defined");
  CHECK(wrong_definition([](D& d) { d.indicators = {{"main", "ema(3)"}}; }) == "indicators.main:1: 'main' is already defined");
  CHECK(wrong_definition([](D& d) {
          d.indicators = {{"and", "ema(3)"}};
        }) == "indicators.and:1: 'and' is reserved and cannot be used as a name");
  CHECK(wrong_definition([](D& d) { d.rules[0].role = "mian"; }) ==
        "rules.mian:1: 'mian' is not a product name (role) listed under 'universe' in the strategy file. Did you mean 'main'?");
  CHECK(wrong_definition([](D& d) { d.rules.push_back(d.rules[0]); }) == "rules.main:1: 'main' has more than one set of rules");
  CHECK(wrong_definition([](D& d) { d.rules[0].long_when = "", d.rules[0].exit_when = "close > 1"; }) ==
        "rules.main:1: has neither a long nor a short rule, so it would never enter a position");
  CHECK(wrong_definition([](D& d) { d.rate_limit = {1, 0}; }) == "rate_limit.per:1: must be a positive duration");
}

TEST_CASE("Mistakes of named indicators are told once, where they are defined") {
  const auto named = [](const std::string& expression) {
    return wrong_definition([&](StrategyDefinition& d) {
      d.indicators = {{"fast", expression}};
      d.rules[0].long_when = "fast > 1 and close > 1";
      d.rules[0].short_when = "fast < 1";
    });
  };
  CHECK(named("emma(3)") == "indicators.fast:1: 'emma' is neither a function nor an indicator. Did you mean 'ema'?");
  CHECK(named("ema(close, $k)") == "indicators.fast:12: '$k' is not a parameter of this strategy");
  CHECK(named("close > 1") == "indicators.fast:1: expected a number, but 'close > 1' is a condition");
  CHECK(named("abs(fast)") == "indicators.fast:5: 'fast' must be defined above the indicator that uses it");
  CHECK(named("ema(3)[1]") ==
        "indicators.fast:8: an indicator definition cannot have a lookback. Add it where you use the indicator: fast[1]");
  CHECK(named("ema(3)@2h") == "indicators.fast:7: '2h' is not listed under timeframes. Did you mean '1h'?");
}

TEST_CASE("All mistakes are told at once, one an expression, in the order of the definition") {
  CHECK(wrong_definition([](StrategyDefinition& d) {
          d.indicators = {{"a", "emma(3)"}, {"b", "rsi("}};
          d.rules = {{"main", "clsoe > 1", "open >", "", "", "close > 1", "", "1 +"}};
        }) ==
        "indicators.a:1: 'emma' is neither a function nor an indicator. Did you mean 'ema'?\n"
        "indicators.b:5: expected a value, not the end of the expression\n"
        "rules.main.long:1: 'clsoe' is not defined. Did you mean 'close'?\n"
        "rules.main.short:7: expected a value, not the end of the expression\n"
        "rules.main.stop_loss_ratio:1: expected a number, but 'close > 1' is a condition\n"
        "rules.main.confidence:4: expected a value, not the end of the expression");
}

TEST_CASE("Parameters are bound within their bounds, and named") {
  const auto chosen = [](const std::string& name, const std::string& value) -> std::string {
    try {
      StrategyDefinition definition = sample();
      definition.parameters[0].name = "length";
      return strategy::bind(definition, {{name, ParameterValue::parse(value)}}).parameters[0].value.text();
    } catch (const strategy::Mistakes& mistakes) {
      return mistakes.found[0].place + ": " + mistakes.found[0].text();
    }
  };
  CHECK(chosen("length", "100") == "100");
  CHECK(chosen("length", "100.000000001") == "parameters.length: 100.000000001 is outside the range 1 to 100");
  CHECK(chosen("lenght", "3") == "parameters.lenght: 'lenght' is not a parameter of this strategy. Did you mean 'length'?");
}

TEST_CASE("The hash of parameters is of their values, whatever their order") {
  StrategyDefinition a = sample(), b = sample();
  a.parameters = {{"x", ParameterValue::parse("1.50"), {}, ParameterValue::whole(9)}, {"y", {}, {}, {}}};
  b.parameters = {{"y", {}, {}, {}}, {"x", ParameterValue::parse("1.5"), {}, ParameterValue::whole(5)}};
  CHECK(strategy::params_hash_of(a) == strategy::params_hash_of(b));
  b.parameters[1].value = ParameterValue::parse("1.6");
  CHECK_FALSE(strategy::params_hash_of(a) == strategy::params_hash_of(b));
}

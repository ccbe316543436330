// The shipped rule recipes on recorded daily bars, against the independent calculation in reference.py.
#include "tests/lib/recorded_bars/program.hpp"

using namespace tally;

namespace {

struct Recipe {
  std::string name;
  std::string from;                                          // the prices have no split after this date
  std::vector<std::pair<std::string, std::string>> symbols;  // by role
  std::vector<std::string> rules;                            // each of them must decide at least once
};

std::string bars_since(const std::string& symbol, const std::string& from) {
  TextLines lines(recorded / "bars_daily/equity" / (symbol + ".csv.gz"));
  std::string text;
  for (std::string line; lines.next(line);)
    if (text.empty() || line >= from) text += line + '\n';
  return text;
}

}  // namespace

TEST_CASE("Each rule recipe emits the signals of an independent calculation") {
  if (recordings_are_missing("bars_daily")) return;
  const Recipe recipes[] = {
      {"rsi_reversion", "2000", {{"main", "IBM"}}, {"stop", "take", "bars"}},
      {"breakout", "1998", {{"main", "SPY"}}, {"trail"}},
      {"rotation", "2012", {{"spy", "SPY"}, {"qqq", "QQQ"}, {"eem", "EEM"}}, {"exit", "stop"}},
      {"pairs", "2012", {{"a", "SPY"}, {"b", "QQQ"}}, {"long", "short", "exit", "flat", "bars"}},
  };
  for (const Recipe& recipe : recipes) {
    CAPTURE(recipe.name);
    const Workplace here;
    std::string tally_arguments =
        "strategy run " TALLY_SOURCE_DIR "/cfg/strategies/" + recipe.name + ".yaml --out " + here.path("out").string();
    std::string reference = "python3 " TALLY_SOURCE_DIR "/tests/app/recipes/reference.py " + recipe.name;
    for (const auto& [role, symbol] : recipe.symbols) {
      const std::string source = role + '=' + here.file(symbol + ".csv", bars_since(symbol, recipe.from));
      tally_arguments += " --bars " + source;
      reference += ' ' + source;
    }
    const Ended ran = here.tally(tally_arguments);
    REQUIRE((ran.code == 0 ? "" : ran.err) == "");
    std::string signals;
    for (const auto& row : Csv::read(here.path("out")).rows)
      signals += row[0] + ',' + row[1] + ',' + row[3] + ',' + row[4] + '\n';
    const Ended expected = run_command(reference, here.path(""));
    CHECK(expected.err == "");
    CHECK(signals == expected.out);
    CHECK(std::ranges::count(signals, '\n') >= 30);
    for (const std::string& rule : recipe.rules) CHECK_THAT(signals, ContainsSubstring(',' + rule + '\n'));
  }
}

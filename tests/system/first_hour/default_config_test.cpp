// The default configuration of a backtest that specifies only a strategy and bars.
#include <cmath>
#include <fstream>

#include "app/exit_code.hpp"
#include "files/time_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/system/first_hour/shell.hpp"

using namespace tally;

namespace {

const char* const strategy = R"(strategy: cross
universe: [main]
timeframes:
  anchor: 1d
parameters: {}
indicators:
  fast: sma(close, 3)
  slow: sma(close, 8)
rules:
  main:
    long: crosses_above(fast, slow)
    short: crosses_below(fast, slow)
)";

// Four months of weekday bars with oscillating prices, printed with `decimals` decimal places.
std::string daily_bars(double scale, int decimals) {
  std::string text = "date,open,high,low,close,volume\n";
  char line[160];
  for (int day = 0; day < 120; ++day) {
    if (const int weekday = (day + 2) % 7; weekday == 0 || weekday == 6) continue;  // the first is a Tuesday
    const std::string date = iso_date({(1'704'153'600 + 86'400 * std::int64_t{day}) * ns_per_s});
    const double price = scale * (100 + 10 * std::sin(day / 6.0));
    std::snprintf(line, sizeof line, "%s,%.*f,%.*f,%.*f,%.*f,%d\n", date.c_str(), decimals, price, decimals, price * 1.01,
                  decimals, price * 0.99, decimals, price * 1.001, 1000 + day);
    text += line;
  }
  return text;
}

std::string saved_config(const Shell& shell) {
  std::ifstream file(shell.path() / "out/config.yaml");
  return {std::istreambuf_iterator<char>(file), {}};
}

}  // namespace

TEST_CASE("A backtest needs only bars and a strategy, and its saved default configuration reproduces the result") {
  const Shell shell;
  shell.file("cross.yaml", strategy);
  shell.file("prices.csv", daily_bars(1.9, 2));
  const Ended shown = shell.tally("backtest --bars AAPL=prices.csv --strategy cross.yaml");
  CAPTURE(shown.out, shown.err);
  REQUIRE(shown.code == exit_done);
  CHECK(shown.out.find("Assumed: capital 100,000.00 USD") != std::string::npos);
  // A second run reuses the output folder.
  CHECK(shell.tally("backtest --bars AAPL=prices.csv --strategy cross.yaml").code == exit_done);

  const boost::json::value first =
      shell.tally("backtest --bars AAPL=prices.csv --strategy cross.yaml --write-config my.yaml --out a --json").parsed();
  const boost::json::value again = shell.tally("backtest --config my.yaml --out b --json").parsed();
  CHECK(first.at("happened").at("fills").to_number<int>() > 0);
  CHECK(first.at("run_id") == again.at("run_id"));
  CHECK(first.at("happened") == again.at("happened"));
  CHECK(shell.tally("backtest --bars AAPL=prices.csv --strategy cross.yaml --write-config my.yaml").code == exit_refused);
}

TEST_CASE("Options for reading a file apply to the default configuration, and are saved in it") {
  const Shell shell;
  shell.file("cross.yaml", strategy);
  std::string text = "Date,Symbol,Open,High,Low,Close,Volume\n";
  for (const char* day : {"02", "03", "04", "05", "08", "09", "10", "11", "12"})  // days of January that could also be months
    for (const char* rest : {"/01/2024,AAA,10,12,9,11,5\n", "/01/2024,BBB,20,22,19,21,5\n"}) text += std::string(day) + rest;
  shell.file("prices.csv", text);
  const std::string command = "backtest --bars AAA=prices.csv --strategy cross.yaml --json --write-config my.yaml --out ";
  CHECK(shell.tally(command + "a").err.find("--time day-first") != std::string::npos);
  const Ended read = shell.tally(command + "a --time day-first --symbol AAA --file-zone UTC --columns volume=none");
  CAPTURE(read.err);
  REQUIRE(read.code == exit_done);
  const Ended kept = shell.tally("backtest --config my.yaml --json --out b");
  CAPTURE(kept.err);
  REQUIRE(kept.code == exit_done);
  CHECK(kept.parsed().at("run_id") == read.parsed().at("run_id"));
  CHECK(kept.parsed().at("happened").at("bars").to_number<int>() == 9);
}

TEST_CASE("The default tick fits every price in the file, and the default lot is affordable") {
  const Shell shell;
  shell.file("cross.yaml", strategy);
  const auto product = [&](double scale, int decimals) {
    shell.file("p.csv", daily_bars(scale, decimals));
    const Ended ended = shell.tally("backtest --bars P=p.csv --strategy cross.yaml --out out --overwrite");
    CAPTURE(ended.err);
    REQUIRE(ended.code == exit_done);
    const std::string saved = saved_config(shell);
    const std::size_t from = saved.find("tick:");
    return saved.substr(from, saved.find(", multiplier", from) - from);
  };
  CHECK(product(1.9, 6) == "tick: 0.000001, lot: 1");
  CHECK(product(1.9, 0) == "tick: 0.01, lot: 1");
  CHECK(product(0.0105, 6) == "tick: 0.000001, lot: 1");  // some prices are below 1, and some above
  CHECK(product(0.011, 5) == "tick: 0.00001, lot: 1");
  CHECK(product(430, 2) == "tick: 0.01, lot: 0.01");  // a lot costs no more than a hundredth of the deposit
}

TEST_CASE("Several products are traded independently, and a strategy with a shorter timeframe uses that of the file") {
  const Shell shell;
  shell.file("a.csv", daily_bars(1, 2));
  shell.file("b.csv", daily_bars(2, 2));
  const Ended both = shell.tally("backtest --bars a.csv --bars B=b.csv --strategy crossing --out out");
  CAPTURE(both.out, both.err);
  CHECK(both.code == exit_done);
  CHECK(saved_config(shell).find("name: 'crossing-a'") != std::string::npos);
  CHECK(saved_config(shell).find("anchor: 1d") != std::string::npos);
  const Ended generated = shell.tally("backtest --bars BTC-USD=generate:3000 --strategy crossing --json");
  CHECK(generated.code == exit_done);
  const Ended finer = shell.tally("backtest --bars BTC-USD=generate:3000 --strategy " + shell.file("d.yaml", strategy).string());
  CHECK(finer.code == exit_usage);
  CHECK(finer.err.find("tally resample --to 1d") != std::string::npos);
}

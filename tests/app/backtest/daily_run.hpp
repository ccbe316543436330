// Backtests of one strategy on a few daily bars, with the default configuration.
#pragma once

#include "app/backtest/config/default_config.hpp"
#include "files/time_text.hpp"
#include "tests/app/backtest/stage.hpp"

namespace tally::backtest {

// The date of the n-th weekday from Monday, 1 January 2024.
inline std::string weekday_date(std::size_t n) {
  return iso_date(time_of_iso("2024-01-01T00:00:00Z") + static_cast<std::int64_t>(n / 5 * 7 + n % 5) * ns_per_day);
}

struct DailyResult {
  std::vector<std::string> trades;  // "2024-01-02 buy 100.01"
  std::vector<TradingStop> stops;
  std::vector<std::string> warnings;
  std::vector<Figure> figures;
  Money equity;
  std::uint64_t fast_inputs = 0;
};

// A temporary directory with the price file, the strategy and the configuration of one backtest.
class DailyRun : public Place {
 public:
  // Each row holds the `columns` of one weekday. Every product reads the same file.
  DailyRun(const std::string& rules, const std::vector<std::string>& rows, const std::string& columns = "open,high,low,close",
           const std::vector<std::string>& products = {"X"}) {
    std::string csv = "date," + columns + '\n';
    for (std::size_t i = 0; i < rows.size(); ++i) csv += weekday_date(i) + ',' + rows[i] + '\n';
    write("prices.csv", csv);
    write("s.yaml", "strategy: s\nuniverse: [main]\ntimeframes: {anchor: 1d}\nrules: {main: {" + rules + "}}\n");
    std::vector<std::string> bars;
    bars.reserve(products.size());
    for (const std::string& product : products) bars.push_back(product + '=' + path("prices.csv").string());
    write("run.yaml",
          made_up_config(bars, path("s.yaml").string(), {}, std::nullopt, path("")) + "profile: cfg/backtests/account.yaml\n");
  }

  void set(const std::string& old_text, const std::string& new_text) const { change("run.yaml", old_text, new_text); }
  void add(const std::string& line) const { write("run.yaml", text("run.yaml") + line + '\n'); }
  // Returns the error with which the configuration is refused.
  std::string mistake() const { return refusal(*this, "run.yaml"); }

  // Runs with and without the fast path, and requires the same result.
  DailyResult run() const {
    const DailyResult slow = run(false);
    DailyResult fast = run(true);
    REQUIRE(fast.trades == slow.trades);
    REQUIRE(fast.equity == slow.equity);
    REQUIRE(fast.stops.size() == slow.stops.size());
    return fast;
  }

 private:
  DailyResult run(bool fast_path) const {
    Config configured = config("run.yaml");
    configured.fast_path = fast_path;
    DailyResult result;
    Run::Listeners listeners;
    listeners.warm_up = true;
    listeners.record.trade = [&](const Trade& trade) {
      result.trades.push_back(iso_date(trade.at) + (trade.side == Side::buy ? " buy " : " sell ") + trade.price.value.text());
    };
    Run backtest(configured, programs_of(configured), "test", std::move(listeners));
    MarketFeed feed(configured);
    backtest.warm_up(*feed.history());
    for (MarketChunk chunk; feed.next(chunk, 4);) backtest.take(chunk);
    backtest.finish();
    result.stops = backtest.record().stops();
    result.warnings = backtest.warnings();
    result.figures = backtest.figures(backtest.record().equity_report());
    result.equity = backtest.record().equity([&](ProductId product) { return backtest.mark(product); });
    result.fast_inputs = backtest.engine().pair().went_straight();
    return result;
  }
};

using Texts = std::vector<std::string>;

}  // namespace tally::backtest

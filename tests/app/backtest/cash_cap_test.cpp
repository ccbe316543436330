// The cap on entries by cash, which a backtest applies only with broker terms.
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

TEST_CASE("With broker terms, a gap up makes the entry smaller but does not delay it") {
  // The signal is on the last bar of a chunk. The last close adds the number of shares to the equity.
  const auto shares_bought = [](const std::string& open, const std::string& terms) {
    const auto equity_at = [&](const std::string& close) {
      const DailyRun daily("long: 'close > 99', exit: 'close < 50'",
                           {"99,99,99,99", "99,99,99,99", "99,99,99,99", "99,100,99,100", open + ",120,90," + close});
      daily.add(terms);
      const DailyResult result = daily.run();
      REQUIRE(result.trades.size() == 1);
      CHECK(result.trades.front().starts_with("2024-01-05 buy " + open));
      return result.equity;
    };
    return static_cast<int>((equity_at("111") - equity_at("110")).units() / Money::whole(1).units());
  };
  const std::string quoted = "broker: {products: [{product: X, feeRate: 0.012}]}";
  CHECK(shares_bought("110", "") == 1'000);
  CHECK(shares_bought("110", quoted) == 893);
  CHECK(shares_bought("95", quoted) == 1'000);
  CHECK(shares_bought("104", "broker: {quotes: false, products: [{product: X, feeRate: 0, sessions: true}]}") == 952);
}

// Tests of universe files (daily contract chains). Each row describes the trading session before the file's date.
#include "app/backtest/prices/universe_sessions.hpp"

#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

UniverseSessions::Day january(std::int64_t day) { return time_of_iso("2024-01-01T00:00:00Z").ns / ns_per_day + day - 1; }

}  // namespace

TEST_CASE("The session of a universe file's date skips weekends and holidays") {
  const std::set dates{january(8), january(9), january(12), january(16), january(29)};
  const UniverseSessions inferred(dates, {}), known(dates, {january(15)});
  CHECK(inferred.session_of(january(8)) == january(5));
  CHECK(inferred.session_of(january(9)) == january(8));
  CHECK(inferred.session_of(january(16)) == january(12));
  CHECK(inferred.session_of(january(29)) == january(26));
  CHECK(known.session_of(january(12)) == january(11));
  CHECK(known.session_of(january(16)) == january(12));
  CHECK(known.file_date_on(january(13)) == january(16));
  CHECK_FALSE(known.file_date_on(january(11)));  // the file of the 12th describes the 11th itself
}

TEST_CASE("Option orders that are decided on a Friday's close trade at Monday's open") {
  // The share rises on the first Friday and falls on the second. The call is worth the share's price less 88.
  const std::vector<int> closes{90, 90, 90, 90, 100, 101, 101, 101, 101, 91, 90, 90};
  Texts shares;
  std::string underlying_csv = "file_date,open,high,low,close,volume\n";
  std::string chain = "file_date,expiry,strike,right,open,high,low,close,volume,open_interest,implied_volatility,delta\n";
  for (std::size_t i = 0; i < closes.size(); ++i) {
    const auto prices = [&](int less) {
      const int open = closes[i == 0 ? 0 : i - 1] - less, close = closes[i] - less;
      return std::to_string(open) + ',' + std::to_string(std::max(open, close)) + ',' + std::to_string(std::min(open, close)) +
             ',' + std::to_string(close);
    };
    shares.push_back(prices(0));
    underlying_csv += weekday_date(i + 1) + ',' + prices(0) + ",1000\n";
    chain += weekday_date(i + 1) + ",2024-03-15,100,C," + prices(88) + ",1000,9000,0.25,0.5\n";
  }
  const DailyRun place("long: close > 95, exit: close < 95", shares);
  place.write("under.csv", underlying_csv);
  place.write("chain.csv", chain);
  place.set("{main: 'X'}",
            "{main: {underlying: X, right: call, rank: atm, expiry: monthly, chain: chain.csv, "
            "underlyingBars: under.csv, tick: 0.01, multiplier: 100}}");
  CHECK(place.run().trades == Texts{"2024-01-08 buy 12.01", "2024-01-15 sell 2.99"});
}

TEST_CASE("A contract whose bars end before its exit can fill is settled at expiry, with a warning") {
  std::string chain = "file_date,expiry,open,high,low,close,volume,open_interest\n";
  for (std::size_t day = 1; day < 20; ++day) {
    if (day < 8) chain += weekday_date(day) + ",2024-01-19,100,100,100,100,900,9\n";
    chain += weekday_date(day) + ",2024-03-15,101,101,101,101,500,9\n";
  }
  const DailyRun place("long: close > 0", Texts(19, "100,100,100,100"));
  place.write("chain.csv", chain);
  place.set("{main: 'X'}",
            "{main: {underlying: X, reads: underlying, roll: 'days:1', chain: chain.csv, tick: 0.25, multiplier: 50}}");
  const DailyResult result = place.run();
  CHECK(result.trades == Texts{"2024-01-02 buy 100.25", "2024-01-20 sell 100", "2024-01-22 buy 101.25"});
  REQUIRE(result.warnings.size() == 1);
  CHECK(result.warnings[0].starts_with("The position in X-2024-01-19 could not be closed"));
}

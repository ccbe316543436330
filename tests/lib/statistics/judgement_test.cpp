// Period returns, drawdowns, tail risk and the deflated Sharpe ratio, checked against worked examples.
#include <cmath>

#include "strategy/statistics/deflated_sharpe.hpp"
#include "strategy/statistics/falls.hpp"
#include "strategy/statistics/performance.hpp"
#include "strategy/statistics/periods.hpp"
#include "strategy/statistics/tails.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::statistics;

namespace {

constexpr std::int64_t new_year_2024 = 19'723;

std::vector<DayClose> closes_of(const std::vector<std::pair<std::int64_t, std::int64_t>>& days, std::int64_t start) {
  DailyEquity daily;
  for (const auto& [day, equity] : days) daily.add(new_year_2024 + day, {Money::whole(equity), 0});
  return daily.closes(Days::observed, Money::whole(start));
}

}  // namespace

TEST_CASE("A month is measured against the last close of the month before, a year against that of the year before") {
  const auto closes = closes_of({{-1, 110}, {0, 99}, {30, 121}, {31, 60}, {59, 242}}, 100);  // 31 December to 29 February
  const auto months = returns_by(Period::month, closes, Money::whole(100));
  REQUIRE(months.size() == 3);
  CHECK(months[0].year == 2023);
  CHECK(months[0].month == 12);
  CHECK(months[0].earned == Approx(0.1));
  CHECK(months[1].month == 1);
  CHECK(months[1].earned == Approx(0.1));  // 121 / 110
  CHECK(months[2].earned == Approx(1));    // 242 / 121
  const auto years = returns_by(Period::year, closes, Money::whole(100));
  REQUIRE(years.size() == 2);
  CHECK(years[1].year == 2024);
  CHECK(years[1].earned == Approx(1.2));  // 242 / 110
}

TEST_CASE("Drawdowns end when the peak is regained, and are sorted with the maximum drawdown first") {
  //                             -10 %     back      -50 %     -25 %     back       -4 %, still open
  const auto closes = closes_of({{0, 90}, {1, 100}, {2, 50}, {3, 75}, {4, 100}, {5, 96}}, 100);
  const auto falls = deepest_falls(closes, 5);
  REQUIRE(falls.size() == 3);
  CHECK(falls[0].depth == Approx(-0.5));
  CHECK(falls[0].peak == new_year_2024 + 1);
  CHECK(falls[0].trough == new_year_2024 + 2);
  CHECK(falls[0].recovered == new_year_2024 + 4);
  CHECK(falls[0].days == 2);
  CHECK(falls[1].depth == Approx(-0.1));
  CHECK_FALSE(falls[1].peak);  // the peak is the starting equity
  CHECK(falls[2].depth == Approx(-0.04));
  CHECK_FALSE(falls[2].recovered);
  CHECK(deepest_falls(closes, 1).size() == 1);
  CHECK(deepest_falls(closes_of({{0, 100}, {1, 101}}, 100), 5).empty());
  const Drawdown drawdown = performance_of(closes, {Money::whole(100)}).drawdown;
  CHECK(drawdown.depth == falls[0].depth);
  CHECK(drawdown.peak == falls[0].peak);
  CHECK(drawdown.trough == falls[0].trough);
}

TEST_CASE("The tail is the worst 5 % of days, rounded up") {
  std::vector<double> returns(40, 0.01);
  returns[7] = -0.05;
  returns[30] = -0.03;
  const Tails forty = tails_of(returns);
  CHECK(forty.worst == -0.05);
  CHECK(forty.best == 0.01);
  CHECK(forty.value_at_risk == -0.03);
  CHECK(forty.expected_shortfall == Approx(-0.04));
  returns.push_back(-0.01);  // with 41 days, the tail has three
  CHECK(tails_of(returns).value_at_risk == -0.01);
  CHECK(tails_of(returns).expected_shortfall == Approx(-0.03));
}

TEST_CASE("Skewness and kurtosis match a worked example, and are undefined for constant returns") {
  // Mean 1; deviations -1, -1, -1, 3: m2 = 3, m3 = 6, m4 = 21.
  const Tails four = tails_of(std::vector<double>{0, 0, 0, 4});
  CHECK(four.skewness == Approx(6 / std::pow(3, 1.5)));
  CHECK(four.excess_kurtosis == Approx(21.0 / 9 - 3));
  CHECK(std::isnan(tails_of(std::vector<double>{0.1, 0.1}).skewness));
  CHECK(std::isnan(tails_of({}).worst));
}

TEST_CASE("A Sharpe ratio is deflated by the expected maximum of as many trials without skill") {
  CHECK(normal_quantile(0.975) == Approx(1.959963984540054).epsilon(1e-12));
  CHECK(normal_quantile(0.5) == Approx(0).margin(1e-15));
  CHECK(normal_quantile(0.1) == Approx(-1.2815515655446004).epsilon(1e-12));
  CHECK(sharpe_of_luck(0.5, 1) == 0);
  // The example from the paper on the deflated Sharpe ratio: 100 trials whose annual ratios have a variance of 1/2. The best is
  // 2.5 over five years of 250 days, with skewness -3 and kurtosis 10. The expected maximum without skill is 0.1132 a day, and
  // the deflated ratio is 0.9004.
  const double luck = sharpe_of_luck(std::sqrt(0.5 / 250), 100);
  CHECK(luck == Approx(0.1132).margin(0.00005));
  const SharpeRecord record{2.5 / std::sqrt(250), 1250, -3, 7};
  CHECK(deflated_sharpe(record, luck) == Approx(0.9004).margin(0.00005));
  CHECK(deflated_sharpe(record, record.sharpe) == Approx(0.5));
  CHECK(std::isnan(deflated_sharpe({0.1, 1, 0, 0}, 0)));
}

// Risk limits and costs in a backtest's own configuration.
#include "tests/app/backtest/daily_run.hpp"

using namespace tally;
using namespace tally::backtest;

namespace {

const Texts cheap{"0.000012,0.000012,0.000012,0.000012", "0.000012,0.000012,0.000003,0.000003"};

}  // namespace

TEST_CASE("The default limits restrict neither the number of positions, nor their size, nor a drawdown") {
  const DailyRun place("long: close > 0", cheap, "open,high,low,close", {"A", "B", "C", "D", "E"});
  const DailyResult result = place.run();
  CHECK(result.trades.size() == 5);
  CHECK(result.stops.empty());
  CHECK(result.fast_inputs > 0);
  place.set("maxOpenPositions: 1000000", "maxOpenPositions: 2");
  CHECK(place.run().trades.size() == 2);
}

TEST_CASE("The default configuration writes out every limit, so the profile's have no effect") {
  const DailyRun place("long: close > 0", cheap);
  const std::string text = place.text("run.yaml");
  shape::for_each_member<RiskLimits>([&](auto member) {
    const std::string key = std::string_view(member.name) == "open_positions_max" ? "maxOpenPositions" : camel_case(member.name);
    CAPTURE(key);
    CHECK(text.find("\n  " + key + ": ") != std::string::npos);
  });
}

TEST_CASE("Limits and costs that the configuration omits keep the profile's values") {
  const Place place;
  const std::string file = "cfg/backtests/crossing.yaml";
  place.write(file,
              place.text(file) + "limits: {drawdownMax: 0.2}\ntradepicker: {allowShort: false}\ncosts: {takerFee: 0.001}\n");
  const Profile profile = place.config().profile;
  CHECK(profile.limits.drawdown_max == Ratio::parse("0.2"));
  CHECK(profile.limits.leverage_max == Ratio::whole(5));
  CHECK_FALSE(profile.limits.allow_short);
  CHECK(profile.limits.open_positions_max == 3);
  CHECK(profile.venue.taker_fee == Ratio::parse("0.001"));
  CHECK(profile.venue.maker_fee == Ratio::parse("0.0002"));
  CHECK(profile.venue.half_spread_ticks == 1);
}

TEST_CASE("An invalid limit is refused with its cause") {
  for (const auto& [line, cause] : {std::pair{"limits: {drawdownMax: 20}", "limits.drawdownMax: is a fraction"},
                                    {"limits: {drawdownMax: none}", "use a large value"},
                                    {"limits: {positionMax: -1}", "limits.positionMax: is below zero"},
                                    {"limits: {maxOpenPositions: 5}", "belongs in the section 'tradepicker'"},
                                    {"limits: {drawdown: 0.1}", "limits.drawdown is not a known key"},
                                    {"costs: {slippageTicks: -1}", "costs.slippageTicks: must be at least 0"}}) {
    const Place place;
    place.write("cfg/backtests/crossing.yaml", place.text("cfg/backtests/crossing.yaml") + line + '\n');
    const std::string mistake = refusal(place);
    CAPTURE(mistake);
    CHECK(mistake.find(cause) != std::string::npos);
  }
}

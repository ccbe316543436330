// The figures of a plan's page and of an investor's page.
#include "tests/app/gateway/plan_club.hpp"

using namespace tally;

namespace {

double number(const boost::json::value& row, const char* pointer) {
  const boost::json::value& value = row.at_pointer(pointer);
  return value.is_string() ? std::stod(std::string(value.as_string())) : value.to_number<double>();
}

Money money(const boost::json::value& row, const char* pointer) { return Money::parse(row.at_pointer(pointer).as_string()); }

}  // namespace

TEST_CASE_METHOD(PlanClub, "A plan's weights follow the prices, for the plan and for each follower") {
  trade_at("550");
  console.story.say(FollowPlan{key(), by, InvestorId("gus"), PlanId("main"), Money::whole(100'000)});
  trade_at("550");
  const boost::json::value weights = row("plans/main/weights");
  // Fay's SPY has risen from 60,000 to 66,000 of 106,000. The bounds allow for one share of 550, and for costs.
  CHECK(std::abs(number(weights, "/followers/0/parts/0/weight") - 66.0 / 106) < 0.006);
  CHECK(std::abs(number(weights, "/followers/0/drift") - (66.0 / 106 - 0.6)) < 0.006);
  CHECK(std::abs(number(weights, "/followers/0/parts/1/drift") - (30.0 / 106 - 0.3)) < 0.006);
  CHECK(number(weights, "/followers/1/drift") < 0.006);
  CHECK(std::abs(number(weights, "/total/parts/0/weight") - 126.0 / 206) < 0.006);
  CHECK(std::abs(number(weights, "/total/parts/0/value") + number(weights, "/total/parts/1/value") +
                 number(weights, "/total/cash/value") - number(weights, "/total/equity")) < 0.02);
  CHECK(std::abs(number(row("plans/main/performance"), "/time_weighted") - 0.06) < 0.003);
  CHECK(console.get("/v1/accounts/demo/plans/mian/weights", ada).status == 404);
  CHECK(console.get("/v1/accounts/demo/plans/main/weights", fay).status == 404);
}

TEST_CASE_METHOD(PlanClub, "Only cash beyond the plan's cash weight is idle") {
  CHECK(number(row("plans/main/weights"), "/total/idle_cash") == 0);
  REQUIRE(post(ada, "commands?keep_cash=true", R"({"message":"DepositFunds","investor":"fay","amount":"5000"})").status == 200);
  trade_at("500");
  const boost::json::value total = row("plans/main/weights").at("total");
  CHECK(number(total, "/idle_cash") > 4'400);
  CHECK(std::abs(number(total, "/idle_cash") - (number(total, "/cash/value") - 0.1 * number(total, "/equity"))) < 0.02);
}

TEST_CASE_METHOD(PlanClub, "After a change of plan, a product has one row, and its moved lots have closed no trade") {
  const PlanPart traded{
      SignalSourceId("trend"), {ProductId("SPY")}, Ratio::parse("0.6"), {Ratio::parse("0.05"), Ratio::whole(1), {}, {}}};
  console.story.signal("trend", "SPY", 1);
  set_plan("active", {traded, held("BTC-USD", "0.3")});
  trade_at("510");
  console.story.say(FollowPlan{key(), by, InvestorId("fay"), PlanId("active")});
  console.story.say(RebalanceInvestors{key(), by, InvestorId("fay")});
  trade_at("510");
  REQUIRE(std::ranges::any_of(rows("fills"),
                              [](const auto& fill) { return fill.as_object().contains("moved") && fill.at("moved") == true; }));
  CHECK(rows("investors/fay/trades").empty());

  const boost::json::value holdings = row("investors/fay/statement").at("by_product");
  REQUIRE(holdings.at("products").as_array().size() == 2);
  CHECK(holdings.at_pointer("/products/0/product") == "SPY");
  CHECK(holdings.at_pointer("/products/0/subscriptions").as_array().size() == 1);
  CHECK(number(holdings, "/products/0/target") == 0.6);
  CHECK(number(holdings, "/products/0/value") == 510 * number(holdings, "/products/0/quantity"));
  Money sum;
  for (const char* row :
       {"/products/0/value", "/products/1/value", "/cash", "/fees/equity", "/income/equity", "/rounding/equity"})
    sum += money(holdings, row);
  CHECK(sum == money(holdings, "/total/equity"));
}

TEST_CASE_METHOD(PlanClub, "Money outside the plan causes no drift") {
  REQUIRE(post(ada, "commands?keep_cash=true", R"({"message":"DepositFunds","investor":"fay","amount":"100000"})").status == 200);
  console.story.subscribe("fay-own", "fay", "trend", "SPY", "100000");
  trade_at("500");
  const boost::json::value total = row("plans/main/weights").at("total");
  CHECK(std::abs(number(total, "/outside/weight") - 0.5) < 0.001);
  CHECK(std::abs(number(total, "/parts/0/with_reserve") - 0.3) < 0.003);
  CHECK(number(total, "/drift") < 0.006);
}

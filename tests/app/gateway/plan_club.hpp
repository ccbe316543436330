// Test fixture: a console whose investor Fay Lindqvist has 100,000 in the plan `main`. It holds 60 % SPY and 30 % BTC-USD.
#pragma once

#include "tests/app/gateway/running_console.hpp"

namespace tally {

struct PlanClub {
  RunningConsole console;
  std::string ada = console.token("ada", Role::operator_);
  std::string fay = console.token("fay", Role::investor, "fay");

  PlanClub() {
    trade_at("500");
    REQUIRE(command(ada, R"({"message":"ChangeLimits","limits":{"gross_notional_max":"9000000"},"only":["gross_notional_max"]})")
                .status == 200);
    set_plan("main", {held("SPY", "0.6"), held("BTC-USD", "0.3")});
    console.story.say(FollowPlan{key(), by, InvestorId("fay"), PlanId("main"), Money::whole(100'000)});
    console.story.say(NameInvestor{key(), by, InvestorId("fay"), "Fay Lindqvist"});
    trade_at("500");
  }

  static PlanPart held(const char* product, const char* weight) {
    return {{}, {ProductId(product)}, Ratio::parse(weight), {Ratio::whole(1), Ratio::whole(1), {}, {}, false}};
  }
  void set_plan(const char* name, std::vector<PlanPart> parts) {
    console.story.say(SetPlan{key(), by, {PlanId(name), std::move(parts)}});
  }
  // Lets the open orders fill.
  void trade_at(const char* spy) {
    for (int minute = 0; minute < 5; ++minute) console.story.minute("40000", spy);
    console.catch_up(ada);
  }

  HttpReply post(const std::string& token, const std::string& path, const std::string& body) const {
    return console.send_request("POST", "/v1/accounts/demo/" + path, token, body);
  }
  HttpReply command(const std::string& token, const std::string& body) const { return post(token, "commands", body); }
  boost::json::array rows(const std::string& path) const {
    const HttpReply reply = console.get("/v1/accounts/demo/" + path, ada);
    REQUIRE(reply.status == 200);
    return reply.json().at("rows").as_array();
  }
  boost::json::value row(const std::string& path) const { return console.get("/v1/accounts/demo/" + path, ada).json().at("row"); }
  IdempotencyKey key() { return IdempotencyKey("club" + std::to_string(++keys)); }

  const OperatorId by{"ada"};
  int keys = 0;
};

}  // namespace tally

// Tests of inputs that were queued for a stopped entity. When it resumes, exits are executed and entries are dropped.
#include "app/job/scenarios/play.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using scenario::Play;

namespace {

struct StoppedRisk {
  Play play;
  const EntityRef risk{EntityKind::risk_authority, play.stage.shard()};

  explicit StoppedRisk(bool holds) {
    play.open_account();
    if (holds) {
      play.signal(1);
      trade();
    }
    play.stage.host().on_fault(
        [this](const EntityRef& entity, Offset, std::uint32_t) { return std::string(entity == risk ? "drill" : ""); });
  }
  void trade() {
    const ClientOrderId order = play.send_order();
    const Quantity ordered_quantity = play.stage.last<OrderCommanded>().quantity;
    play.stage.submit(play.stage.venue.fill(order, ordered_quantity, Price::whole(100), 1, play.stage.now));
  }
  void resume_after_an_hour(bool quiet = false) {
    play.stage.advance(3'600 * ns_per_s);
    if (!quiet) play.stage.submit(MarkCaptured{Play::product(), Price::whole(140), "bars", play.stage.now, {}});
    play.stage.host().on_fault(nullptr);
    play.stage.submit(EntityResumed{IdempotencyKey("resume"), OperatorId("ada"), risk});
    while (!play.stage.to_venue.empty()) trade();
  }
};

}  // namespace

TEST_CASE("An entry queued for a stopped risk authority is dropped an hour later, with or without new prices") {
  StoppedRisk stopped(false);
  stopped.play.signal(-1);
  stopped.resume_after_an_hour(GENERATE(false, true));
  CHECK(stopped.play.stage.all<OrderCommanded>().empty());
}

TEST_CASE("An exit queued for a stopped risk authority is executed an hour later, but the following entry is not") {
  StoppedRisk stopped(true);
  REQUIRE(stopped.play.booked() > Quantity{});
  stopped.play.signal(0);
  stopped.play.signal(-1);
  stopped.resume_after_an_hour();
  CHECK(stopped.play.booked() == Quantity{});
}

TEST_CASE("A queued signal opens no position if any entity was resumed while it waited") {
  StoppedRisk stopped(true);
  Play& play = stopped.play;
  play.stage.host().on_fault(nullptr);
  const EntityRef ivy{EntityKind::investor, Symbol("ivy")};
  play.signal(0);
  play.signal(-1);  // waits for the exit to fill
  play.stage.host().on_fault(
      [&](const EntityRef& entity, Offset, std::uint32_t) { return std::string(entity == ivy ? "drill" : ""); });
  play.stage.submit(DepositFunds{IdempotencyKey("d"), InvestorId("ivy"), Money::whole(1)});
  play.stage.host().on_fault(nullptr);
  play.stage.advance(ns_per_s);
  play.stage.submit(EntityResumed{IdempotencyKey("resume"), OperatorId("ada"), ivy});
  while (!play.stage.to_venue.empty()) stopped.trade();
  CHECK(play.booked() == Quantity{});
}

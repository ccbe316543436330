// An entity was stopped: what closes is done when it is resumed, what would have opened is not.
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
    const Quantity wanted = play.stage.last<OrderCommanded>().quantity;
    play.stage.submit(play.stage.venue.fill(order, wanted, Price::whole(100), 1, play.stage.now));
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

TEST_CASE("An opening that waited for risk is not wanted an hour later, whether prices came meanwhile or none") {
  StoppedRisk stopped(false);
  stopped.play.signal(-1);
  stopped.resume_after_an_hour(GENERATE(false, true));
  CHECK(stopped.play.stage.all<OrderCommanded>().empty());
}

TEST_CASE("A flat that waited for risk is done an hour later, and the opening after it is not") {
  StoppedRisk stopped(true);
  REQUIRE(stopped.play.booked() > Quantity{});
  stopped.play.signal(0);
  stopped.play.signal(-1);
  stopped.resume_after_an_hour();
  CHECK(stopped.play.booked() == Quantity{});
}

TEST_CASE("What was signalled before any entity was resumed opens nothing when its turn comes later") {
  StoppedRisk stopped(true);
  Play& play = stopped.play;
  play.stage.host().on_fault(nullptr);
  const EntityRef ivy{EntityKind::investor, Symbol("ivy")};
  play.signal(0);
  play.signal(-1);  // waits for the closing
  play.stage.host().on_fault(
      [&](const EntityRef& entity, Offset, std::uint32_t) { return std::string(entity == ivy ? "drill" : ""); });
  play.stage.submit(DepositFunds{IdempotencyKey("d"), InvestorId("ivy"), Money::whole(1)});
  play.stage.host().on_fault(nullptr);
  play.stage.advance(ns_per_s);
  play.stage.submit(EntityResumed{IdempotencyKey("resume"), OperatorId("ada"), ivy});
  while (!play.stage.to_venue.empty()) stopped.trade();
  CHECK(play.booked() == Quantity{});
}

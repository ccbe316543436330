// Tests of the account state that must survive a restart from snapshots.
#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "app/job/scenarios/play.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using scenario::Play;

namespace {

struct RestartableAccount {
  Play play;
  RestartableAccount() { play.open_account(); }
  void restart() {
    play.stage.restart();
    play.answer_state_requests();
  }
  Money unallotted() { return play.stage.state<Investor>("ivy").unallotted; }
};

}  // namespace

TEST_CASE("A deposit and a capital release that are retried after a restart are booked once") {
  RestartableAccount account;
  const DepositFunds deposit{IdempotencyKey("again"), InvestorId("ivy"), Money::whole(500)};
  const ReleaseCapital release{IdempotencyKey("back"), InvestorId("ivy"), SubscriptionId("sub"), Money::whole(10)};
  account.play.stage.submit(deposit);
  account.play.stage.submit(release);
  const Money before = account.unallotted();
  account.restart();
  account.play.stage.submit(deposit);
  account.play.stage.submit(release);
  CHECK(account.unallotted() == before);
}

TEST_CASE("An operator's halt outlives a restart") {
  RestartableAccount account;
  account.play.stage.submit(HaltTrading{IdempotencyKey("h"), OperatorId("ada"), "stop"});
  account.restart();
  account.play.signal(1);
  CHECK(account.play.stage.all<OrderCommanded>().empty());
}

TEST_CASE("A fill reported after a restart matches its closed order, and a drift stays open until it is assigned") {
  RestartableAccount account;
  Play& play = account.play;
  play.signal(1);
  const ClientOrderId order = play.send_order();
  play.stage.submit(play.stage.venue.expire(order, play.stage.now));
  play.stage.venue.trade_behind_our_back(Play::product(), Quantity::whole(3));
  play.stage.submit(RequestReconciliation{IdempotencyKey("compare"), "operator"});
  play.answer_state_requests();
  account.restart();
  play.stage.submit(play.stage.venue.fill(order, Quantity::whole(1), Price::whole(100), 1, play.stage.now));
  CHECK(play.booked() == Quantity::whole(1));
  const auto& drifts = play.stage.state<Reconciliation>(play.stage.shard().text()).drifts;
  CHECK(std::ranges::any_of(drifts, [](const auto& drift) { return drift.second.difference == Quantity::whole(3); }));
}

// What becomes of an account when the venue busts or corrects a trade, as it is told.
#include "actors/investor/investor.hpp"
#include "actors/reconciliation/reconciliation.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "app/job/scenarios/play.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using scenario::Play;

namespace {

// One subscription that bought two at 100.
struct Bought {
  Play play;

  Bought() {
    play.open_account();
    play.signal(1);
    fill(100);
  }

  void fill(std::int64_t price) {
    const ClientOrderId order = play.send_order();
    play.stage.submit(play.stage.venue.fill(order, Quantity::whole(2), Price::whole(price), 1, play.stage.now));
  }

  CorrectFill correction(const char* key, std::optional<Price> price = {}) {
    const FillSplit fill = play.stage.last<FillSplit>();
    return {IdempotencyKey(key), OperatorId("ada"), "notice 7", fill.order, fill.execution, price, fill};
  }

  Money everything() {
    const auto& investor = play.stage.state<Investor>("ivy");
    return investor.unallotted + investor.buffer + play.subscription().cash;
  }
  RuleId denied(const CorrectFill& command) {
    play.stage.submit(command);
    return play.stage.last<CommandDenied>().rule;
  }
};

}  // namespace

TEST_CASE("A busted fill leaves no trace in anybody's money: price and fee come back to the last unit") {
  Bought account;
  const Money before = account.everything();
  CHECK(before < Money::whole(800));
  account.play.stage.submit(account.correction("bust"));
  CHECK(account.everything() == Money::whole(1'000));
  CHECK(account.play.subscription().position == Quantity{});
  CHECK(account.play.subscription().lots.empty());
  CHECK(account.play.subscription().realized == Money{});
  CHECK(account.play.subscription().fees == Money{});
  CHECK(account.play.booked() == Quantity{});
  CHECK(account.play.stage.state<RiskAuthority>(account.play.stage.shard().text()).cash == Money::whole(1'000));
}

TEST_CASE("A corrected price is what the position cost, and may be corrected again") {
  Bought account;
  const Money before = account.everything();
  const auto stop = account.play.subscription().stop_loss_ratio;
  REQUIRE(stop);
  account.play.stage.submit(account.correction("dearer", Price::parse("100.25")));
  CHECK(account.everything() == before - Money::parse("0.5"));
  CHECK(account.play.subscription().position == Quantity::whole(2));
  REQUIRE(account.play.subscription().lots.size() == 1);
  CHECK(account.play.subscription().lots[0].price == Price::parse("100.25"));
  CHECK(account.play.subscription().realized == Money{});
  CHECK(account.play.subscription().stop_loss_ratio == stop);
  account.play.stage.submit(account.correction("cheaper", Price::whole(99)));
  CHECK(account.everything() == before + Money::whole(2));
  account.play.stage.submit(account.correction("dearer", Price::parse("100.25")));   // a retry that was long under way
  CHECK(account.play.stage.all<CommandDenied>().empty());
  CHECK(account.everything() == before + Money::whole(2));
  CHECK(account.denied(account.correction("dearer", Price::whole(98))).text() == "KEY_REUSED");
  account.play.stage.submit(account.correction("bust"));
  CHECK(account.everything() == Money::whole(1'000));
}

TEST_CASE("A correction is made once for each word of the venue, by somebody, for a reason") {
  Bought account;
  CorrectFill nobody = account.correction("nobody");
  nobody.by = OperatorId();
  CHECK(account.denied(nobody).text() == "OPERATOR_MISSING");
  CorrectFill unexplained = account.correction("unexplained");
  unexplained.reason.clear();
  CHECK(account.denied(unexplained).text() == "REASON_MISSING");
  CHECK(account.denied(account.correction("free", Price{})).text() == "PRICE_MISSING");
  CHECK(account.denied(account.correction("same", Price::whole(100))).text() == "PRICE_UNCHANGED");
  account.play.stage.submit(account.correction("bust"));
  account.play.stage.submit(account.correction("bust"));   // a retry
  CHECK(account.play.stage.all<FillCorrected>().size() == 1);
  CHECK(account.denied(account.correction("again")).text() == "FILL_BUSTED");
  CHECK(account.everything() == Money::whole(1'000));
}

TEST_CASE("What a bust explains is a drift no more, and openings are armed again") {
  Bought account;
  Play& play = account.play;
  play.stage.venue.trade_behind_our_back(Play::product(), Quantity::whole(-2));   // it took the trade out of its own books
  play.stage.submit(RequestReconciliation{IdempotencyKey("compare"), "operator"});
  play.answer_state_requests();
  CHECK(play.stage.last<DriftDetected>().difference == Quantity::whole(-2));
  play.stage.submit(account.correction("bust"));
  play.answer_state_requests();
  CHECK(play.stage.last<DriftResolved>().resolution == DriftResolution::explained_by_fills);
  CHECK(play.stage.last<ReconciliationCompleted>().clean);
}

TEST_CASE("A subscription that was flat closes again what a busted closing leaves it with") {
  Bought account;
  account.play.signal(0);
  account.fill(110);
  CHECK(account.play.subscription().position == Quantity{});
  account.play.stage.venue.trade_behind_our_back(Play::product(), Quantity::whole(2));   // it took the sale out of its own books
  account.play.stage.submit(account.correction("bust"));
  account.play.answer_state_requests();
  CHECK(account.play.subscription().position == Quantity::whole(2));
  account.fill(109);
  CHECK(account.play.subscription().position == Quantity{});
  CHECK(account.play.subscription().realized == Money::whole(18));
}

TEST_CASE("A bust after a completed reversal sends no order, because the assignment of the true trade may follow") {
  Bought account;
  Play& play = account.play;
  play.signal(0);
  account.fill(100);
  const CorrectFill bust_of_exit = account.correction("bust");
  SendSignal entry{IdempotencyKey("short"), SignalSourceId("source"), Play::product(), {-1}, {}};
  entry.stop_loss_ratio = Ratio::parse("0.15");
  play.send(entry);
  const ClientOrderId order = play.send_order();
  play.stage.submit(play.stage.venue.fill(order, Quantity::whole(1), Price::whole(100), 1, play.stage.now));
  play.stage.venue.trade_behind_our_back(Play::product(), Quantity::whole(2));
  play.stage.submit(bust_of_exit);
  play.answer_state_requests();
  CHECK(play.subscription().position == Quantity::whole(1));
  CHECK(unwanted(play.subscription()));
  CHECK(play.stage.to_venue.empty());
}

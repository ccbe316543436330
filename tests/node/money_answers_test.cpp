// Tests of the responses to deposits and withdrawals: the paid amount, the shortfall, and the current outcome on a retry.
#include "node/client/command_result.hpp"
#include "node/core/failure.hpp"
#include "node/core/command_intake.hpp"
#include "node/storage/known_investors.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/story_node_access.hpp"

using namespace tally;

namespace {

const InvestorId ada("ada");

// Ada has 10,000, all in one subscription with an open position.
struct Invested {
  AccountStory story{std::make_shared<MemoryJournal>(), at_once()};
  StoryNodeAccess node{story};

  Invested() {
    story.minute("42000.01", "475.31");
    story.deposit("ada", "10000");
    story.subscribe("ada-trend", "ada", "trend", "BTC-USD", "10000");
    story.signal("trend", "BTC-USD", 1);
    minutes();
  }
  static Profile at_once() {
    Profile profile = AccountStory::default_profile();
    for (ProductDefined& product : profile.products) product.netting_window_ms = 0;
    return profile;
  }
  void minutes() {
    for (int i = 0; i < 5; ++i) story.minute("42000.01", "475.31");
  }
  CommandResult withdraw(const char* amount) {
    return submit_once(node, WithdrawFunds{IdempotencyKey("w"), ada, Money::parse(amount), true, one_cent}, "test");
  }
};

std::string only_remark(const CommandResult& result) {
  const std::vector<std::string> remarks = remarks_on(result.answer);
  REQUIRE(remarks.size() == 1);
  return remarks[0];
}

}  // namespace

TEST_CASE("A withdrawal that needs a sale is reported as pending, and a retry reports the paid amount") {
  Invested invested;
  CHECK(only_remark(invested.withdraw("9000")).starts_with("payment is pending while cash is released "));
  const CommandResult waiting = invested.withdraw("9000");
  CHECK(waiting.repeated);
  CHECK(only_remark(waiting).starts_with("payment is pending while cash is released "));
  invested.minutes();
  const CommandResult paid = invested.withdraw("9000");
  CHECK(paid.repeated);
  CHECK(only_remark(paid) == "paid 9,000.00");
}

TEST_CASE("A withdrawal above the equity reports the paid amount and the shortfall") {
  Invested invested;
  invested.withdraw("50000");
  invested.minutes();
  const std::string remark_text = only_remark(invested.withdraw("50000"));
  CAPTURE(remark_text);
  CHECK(remark_text.starts_with("paid 9,9"));
  CHECK(remark_text.find(" of 50,000.00 requested. The remaining 40,0") != std::string::npos);
  CHECK(remark_text.ends_with(" could not be released"));
}

TEST_CASE("A rebalance in a closed market reports that its sales wait, and no denial") {
  Invested invested;
  const OperatorId by("manager");
  const PlanId plan("main");
  const PlanPart part{SignalSourceId("trend"),
                      {ProductId("BTC-USD")},
                      Ratio::parse("0.1"),
                      {Ratio::parse("0.01"), Ratio::whole(1), {}, {}, false}};
  invested.story.say(SetPlan{IdempotencyKey("plan"), by, {plan, {part}}});
  invested.story.say(FollowPlan{IdempotencyKey("follow"), by, ada, plan});
  InstrumentReported closed;
  closed.product = ProductId("BTC-USD");
  closed.account = AccountId(invested.node.account());
  closed.lot = Quantity::parse("0.0001");
  closed.tick = Price::parse("0.01");
  closed.trades = false;
  invested.story.node().node().submit_for(invested.story.account(), closed, "venue").get();
  const CommandResult result = submit_once(invested.node, RebalanceInvestors{IdempotencyKey("r"), by, ada}, "test");
  CHECK(only_remark(result).starts_with("the sales wait, because "));
}

TEST_CASE("A cash denial states the available amount, or that the investor is unknown") {
  AccountStory story;
  story.say(DepositFunds{IdempotencyKey("d"), ada, Money::whole(1'500), one_cent});
  const auto reason = [&](const char* investor) {
    const WithdrawFunds withdrawal{.key = IdempotencyKey("w"), .investor = InvestorId(investor), .amount = Money::whole(2'000)};
    return denial_in(story.say(withdrawal).cascade, withdrawal.key).value().reason;
  };
  CHECK(reason("ada") == "2,000.00 was requested, but ada can withdraw only 1,500.00");
  CHECK(reason("adda").starts_with("the account holds no money for investor 'adda'. Check the name"));
}

TEST_CASE("A deposit that was queued for a stopped investor entity is reported as booked after the resume") {
  Invested invested;
  const EntityRef investor{EntityKind::investor, ada.symbol()};
  const DepositFunds deposit{IdempotencyKey("d"), ada, Money::whole(5), one_cent};
  const auto hand_in = [&] { return submit_once(invested.node, deposit, "test"); };
  invested.node.fail(investor, 3, "drill");
  for (int i = 0; i < 2; ++i) CHECK_THROWS_AS(require_booked(hand_in().answer, deposit), Failure);
  invested.story.say(EntityResumed{IdempotencyKey("r"), OperatorId("grace"), investor});
  const CommandResult booked = hand_in();
  CHECK(booked.repeated);
  CHECK(remarks_on(booked.answer).empty());
  CHECK_NOTHROW(require_booked(booked.answer, deposit));
}

TEST_CASE("A name hint needs a likely typo, not just another short name") {
  const std::set<InvestorId> existing_names{InvestorId("Ann"), InvestorId("jan"), InvestorId("maria"), InvestorId("client-1"),
                                            InvestorId("saver-a")};
  const std::map<std::string, std::string> hints{{"dan", ""},     {"mark", ""},       {"client-2", ""},   {"ann", "Ann"},
                                                 {"anne", "Ann"}, {"marja", "maria"}, {"maira", "maria"}, {"clint-1", "client-1"},
                                                 {"saver-b", ""}};
  for (const auto& row : hints) CHECK(similar_investor(row.first, existing_names) == row.second);
}

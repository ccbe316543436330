// Tests of dividing a drift (reconciliation break) pro rata among the holders of its product.
#include "node/account/admission/pro_rata.hpp"

#include <random>

#include "node/views/statement.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/account_story.hpp"

using namespace tally;

namespace {

const ProductId btc("BTC-USD");

std::string shared(const char* drift, std::initializer_list<const char*> positions) {
  std::vector<DriftHolder> holders;
  for (const char* position : positions)
    holders.push_back({SubscriptionId(std::string(1, static_cast<char>('a' + holders.size()))), Quantity::parse(position)});
  std::string text;
  for (const DriftShare& share : pro_rata({DriftKind::position, btc, Quantity::parse(drift), {}}, holders, Quantity::whole(1)))
    text += std::string(share.subscription.text()) + '=' + share.quantity->text() + ' ';
  return text;
}

}  // namespace

TEST_CASE("A position drift is divided in whole lots among the holders on the side of the net position") {
  CHECK(shared("-4", {"6", "2"}) == "a=-3 b=-1 ");
  CHECK(shared("-4.5", {"2", "6"}) == "a=-1 b=-3.5 ");
  CHECK(shared("-8.75", {"6.5", "2.25"}) == "a=-6.5 b=-2.25 ");
  CHECK(shared("4", {"-6", "3", "-2", "0"}) == "a=3 c=1 ");
  CHECK(shared("16", {"6", "2"}) == "a=12 b=4 ");
  CHECK(shared("1", {"3", "-3"}).empty());
  CHECK(shared("1", {}).empty());
}

TEST_CASE("The shares of any drift add up to it, and each is within one unit of its exact share") {
  std::mt19937_64 random(13);
  for (int round = 0; round < 500; ++round) {
    std::vector<DriftHolder> holders;
    Int128 all = 0;
    for (std::uint64_t left = 1 + random() % 9; left > 0; --left) {
      holders.push_back({SubscriptionId("s" + std::to_string(left)), Quantity::from_units(1 + random() % 1'000)});
      all += holders.back().position.units();
    }
    const Int128 whole = static_cast<Int128>(random() % 20'001) - 10'000;
    const OpenDrift drift{round % 2 ? DriftKind::cash : DriftKind::position, btc, Quantity::from_units(whole), Time{round},
                          Money::from_units(whole)};
    CAPTURE(round);
    Int128 sum = 0;
    for (const DriftShare& share : pro_rata(drift, holders, Quantity::from_units(1))) {
      const Int128 part = share.amount ? share.amount->units() : share.quantity->units();
      const Int128 held = std::ranges::find(holders, share.subscription, &DriftHolder::subscription)->position.units();
      CHECK(std::abs(static_cast<double>(part * all - whole * held)) < static_cast<double>(all));
      sum += part;
    }
    CHECK((sum == whole));
  }
}

TEST_CASE("After a liquidation is shared pro rata, each holder is flat and bears their own loss, and the books balance") {
  AccountStory story;
  story.minute("42000", "475");
  story.deposit("ada", "30000");
  story.deposit("bob", "10000");
  story.subscribe("ada-btc", "ada", "trend", "BTC-USD", "30000");
  story.subscribe("bob-btc", "bob", "trend", "BTC-USD", "10000");
  story.signal("trend", "BTC-USD", 1);
  for (int i = 0; i < 5; ++i) story.minute("42000", "475");
  const auto statement = [&] { return account_statement(story.journal(), story.account(), story.venue()); };
  const AccountStatement before = statement();
  const Quantity held = before.conservation.positions.at(0).account;
  REQUIRE(held > Quantity{});

  const Price price = Price::whole(40'000);
  const Time now = story.journal().read(story.account(), story.journal().end(story.account()), 1).at(0)->at;
  const VenueFactReported closed{ExecutionId("l1"), AccountId("demo"), btc, -held, price, {}, "", "liquidation", now};
  for (const Symbol shard : {story.venue(), story.account()}) story.node().node().submit_for(shard, closed, "venue").get();
  story.node().node().settle();
  CHECK(story.withdraw("bob", "1", true).refusal.starts_with("DRIFT_OPEN: "));
  ResolveDrift command{IdempotencyKey("r"), OperatorId("grace"), statement().drifts.at(0).drift, "liquidated", {}, price};
  command.pro_rata = true;
  for (int times = 0; times < 2; ++times) CHECK_FALSE(denial_in(story.say(command).cascade, command.key));

  const AccountStatement after = statement();
  CHECK(after.conservation.holds);
  for (const std::size_t i : {0, 1}) {
    const SubscriptionStatement &was = before.investors.at(i).subscriptions.at(0),
                                &is = after.investors.at(i).subscriptions.at(0);
    CHECK(is.position == Quantity{});
    CHECK(was.virtual_capital - is.virtual_capital == notional(Price::whole(2'000), was.position, 1));
  }
}

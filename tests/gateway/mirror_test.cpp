// The console's mirror of an account against the journal read anew: the same to the last unit, at whatever entry it stops,
// whoever failed, stopped or was resumed meanwhile.
#include <boost/json.hpp>

#include "gateway/mirror/account_mirror.hpp"
#include "messages/json_codec.hpp"
#include "tests/account/history.hpp"
#include "tests/catch.hpp"

using namespace tally;
using account::History;
using account::Random;

namespace {

// Everything that a console shows of money.
std::string told(const AccountStatement& statement) { return boost::json::serialize(state_json(statement)); }

void require_same(History& history, AccountMirror& mirror) {
  const Journal& journal = history.rig.journal();
  REQUIRE(told(mirror.statement()) == told(account_statement(journal, history.rig.shard(), {})));
  ShardReading anew(journal, history.rig.shard());
  for (const auto& [entity, life] : mirror.happenings().lives()) {
    CAPTURE(text_of(entity));
    REQUIRE(boost::json::serialize(mirror.states().state_json_of(entity)) == boost::json::serialize(anew.state_json_of(entity)));
  }
}

}  // namespace

TEST_CASE("A mirror that follows in pieces has what the journal says, through failures, stops and restarts") {
  std::uint64_t stops = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    History history(seed, {.entity_failures = true, .stops = true, .odd_facts = true});
    AccountMirror mirror(history.rig.journal(), history.rig.shard());
    Random random(seed);
    for (int step = 0; step < 400; ++step) {
      history.step();
      const Offset end = history.rig.journal().end(history.rig.shard());
      const Offset from = mirror.offset();
      if (end > from) mirror.follow(from + 1 + static_cast<Offset>(random.below(static_cast<std::int64_t>(end - from))));
      mirror.follow(end);
      if (step % 20 == 0) require_same(history, mirror);
    }
    require_same(history, mirror);
    for (const auto& [entity, life] : mirror.happenings().lives()) stops += life.last.size();
  }
  CHECK(stops > 20);  // else this says less than it promises
}

TEST_CASE("A subscription's fills add up to its position, and an intent's to what it got") {
  History history(3);
  for (int step = 0; step < 1500; ++step) history.step();
  history.settle();
  AccountMirror mirror(history.rig.journal(), history.rig.shard());
  mirror.follow(history.rig.journal().end(history.rig.shard()));
  std::map<SubscriptionId, Quantity> held;
  std::map<SubscriptionId, Money> fees;
  mirror.happenings().fills().for_each([&](const FillRow& fill) {
    held[fill.subscription] += fill.quantity;
    fees[fill.subscription] += fill.fee;
    return true;
  });
  REQUIRE(mirror.happenings().fills().size() > 50);
  for (const InvestorStatement& investor : mirror.statement().investors)
    for (const SubscriptionStatement& one : investor.subscriptions) {
      CAPTURE(one.subscription.text());
      CHECK(held[one.subscription] == one.position);
      CHECK(fees[one.subscription] == one.fees);
    }
  mirror.happenings().intents().for_each([&](const IntentRow& intent) {
    CAPTURE(text_of(intent.intent));
    CHECK((intent.state == IntentState::working) == (intent.filled + intent.released != intent.wanted));
    return true;
  });
}

TEST_CASE("What somebody was worth is told in a bounded number of points, the last as of the end") {
  EquityCurve line;
  for (std::int64_t minute = 0; minute < 100'000; ++minute) {
    const Time at{minute * 60'000'000'000};
    if (!line.wants(at)) continue;
    line.begin(at);
    line.add(InvestorId("ann"), Money::whole(minute), Money::whole(1));
  }
  const auto points = line.points("ann");
  CHECK(points.size() <= EquityCurve::points_max);
  CHECK(points.size() >= EquityCurve::points_max / 2);
  CHECK(points.front().worth == Money{});
  CHECK(std::ranges::is_sorted(points, {}, &WorthRow::at));
  CHECK(line.points("bob").empty());
}

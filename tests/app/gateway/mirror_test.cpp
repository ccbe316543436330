// Tests of AccountMirror, the console's incremental copy of an account. At every offset it must exactly match a fresh replay of
// the journal, even if entities failed, stopped or were resumed.
#include <boost/json.hpp>

#include "app/gateway/mirror/account_mirror.hpp"
#include "messages/json_codec.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using account::History;
using account::Random;

namespace {

// Serializes a statement, which has all the amounts that the console shows.
std::string serialized_statement(const AccountStatement& statement) { return boost::json::serialize(state_json(statement)); }

void require_same(History& history, AccountMirror& mirror) {
  const Journal& journal = history.rig.journal();
  REQUIRE(serialized_statement(mirror.statement()) == serialized_statement(account_statement(journal, history.rig.shard(), {})));
  ShardReading fresh_reading(journal, history.rig.shard());
  for (const auto& [entity, life] : mirror.happenings().lives()) {
    CAPTURE(text_of(entity));
    REQUIRE(boost::json::serialize(mirror.states().state_json_of(entity)) ==
            boost::json::serialize(fresh_reading.state_json_of(entity)));
  }
}

std::string everything_in(AccountMirror& mirror) {
  std::string text = serialized_statement(mirror.statement()) + std::to_string(mirror.first_at().ns);
  const auto add = [&](const boost::json::value& value) { text += boost::json::serialize(value); };
  for (const auto& [entity, life] : mirror.happenings().lives()) {
    add(mirror.states().state_json_of(entity));
    add(boost::json::array{life.version, life.last_input, life.restarts, life.last.size()});
  }
  for (const auto& [subscription, intent] : mirror.happenings().last_intents()) add(state_json(intent));
  for (const auto& [key, group] : mirror.happenings().open_alerts().groups()) add(boost::json::array{key.first, group.count});
  mirror.orders().for_each([&](const OrderView& order) { add(state_json(order)); });
  return text;
}

}  // namespace

TEST_CASE("An incrementally updated mirror matches the journal through failures, stops and restarts") {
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
  CHECK(stops > 20);  // makes sure that the histories really include stopped entities
}

TEST_CASE("Indexed fills add up to positions and intents, and payments to net deposits") {
  History history(3);
  for (int step = 0; step < 1500; ++step) history.step();
  history.settle();
  AccountMirror mirror(history.rig.journal(), history.rig.shard());
  mirror.follow(history.rig.journal().end(history.rig.shard()));
  std::map<SubscriptionId, Quantity> held;
  std::map<SubscriptionId, Money> fees;
  std::map<IntentId, Quantity> filled;
  const HistoryQuery all{.upto = mirror.offset(), .limit = 1'000'000};
  const std::vector<FillRow> fills = mirror.history()->page<FillRow>(all).rows;
  for (const FillRow& fill : fills) {
    held[fill.subscription] += fill.quantity;
    fees[fill.subscription] += fill.fee;
    if (fill.kind == FillKind::market || fill.kind == FillKind::internal) filled[*fill.intent] += fill.quantity;
  }
  REQUIRE(fills.size() > 50);
  for (const InvestorStatement& investor : mirror.statement().investors) {
    for (const SubscriptionStatement& one : investor.subscriptions) {
      CAPTURE(one.subscription.text());
      CHECK(held[one.subscription] == one.position);
      CHECK(fees[one.subscription] == one.fees);
    }
    HistoryQuery external = all;
    external.investor = investor.investor.text();
    external.name = PaymentRow::external;
    Money paid;
    for (const PaymentRow& payment : mirror.history()->page<PaymentRow>(external).rows) paid += payment.amount;
    CHECK(paid == investor.deposits - investor.withdrawals);
  }
  std::map<SubscriptionId, IntentRow> last = mirror.happenings().last_intents();
  for (IntentRow intent : mirror.history()->page<IntentRow>(all).rows) {
    CAPTURE(text_of(intent.intent));
    CHECK(intent.filled == filled[intent.intent]);
    CHECK((intent.state == IntentState::working) == (intent.filled + intent.released != intent.wanted));
    intent.cursor.clear();
    if (const auto newest = last.extract(intent.subscription)) CHECK(state_json(newest.mapped()) == state_json(intent));
  }
  CHECK(last.empty());
}

TEST_CASE("A jump in time starts from a snapshot, and gives the account that a replay from the first entry gives") {
  History history(4, {.entity_failures = true, .stops = true, .odd_facts = true});
  const Journal& journal = history.rig.journal();
  const Symbol shard = history.rig.shard();
  const auto index = std::make_shared<HistoryIndex>(journal, shard, std::nullopt);
  AccountMirror indexer(journal, shard, index, AccountMirror::Purpose::indexing);
  std::vector<Offset> snapshots{0};
  for (int round = 0; snapshots.size() < 3; ++round) {
    REQUIRE(round < 1'000);
    for (int step = 0; step < 100; ++step) history.step();
    REQUIRE(indexer.follow(journal.end(shard)));
    if (const auto newer = index->snapshot(snapshots.back(), indexer.offset())) snapshots.push_back(newer->offset);
  }
  const std::vector<Offset> moments{7, snapshots[1] - 1, snapshots[1], snapshots[1] + 3, snapshots[2] - 2, journal.end(shard)};
  std::map<Offset, std::string> replayed;
  AccountMirror replay(journal, shard);
  for (const Offset moment : moments) {
    REQUIRE(replay.follow(moment));
    replayed[moment] = everything_in(replay);
  }

  AccountMirror past(journal, shard, index, AccountMirror::Purpose::past);
  for (const std::size_t which : {5U, 2U, 0U, 4U, 3U, 1U, 5U}) {
    const Offset moment = moments[which];
    CAPTURE(moment);
    const Offset snapshot = *std::prev(std::ranges::upper_bound(snapshots, moment));
    REQUIRE(past.follow(moment, moment - snapshot));  // it may fold only the entries after the snapshot
    CHECK(everything_in(past) == replayed[moment]);
  }

  index->put_snapshot({snapshots[2], "written by another version"});
  AccountMirror upgraded(journal, shard, index);
  REQUIRE(upgraded.follow(moments.back()));
  CHECK(everything_in(upgraded) == replayed[moments.back()]);
  CHECK(index->rebuilds() == 1);
}

// A denied command changes no table, export or view.
#include <boost/json.hpp>

#include "messages/json.hpp"
#include "messages/json_codec.hpp"
#include "node/core/fresh_key.hpp"
#include "node/views/topics/computed_rows.hpp"
#include "node/views/ledger_export.hpp"
#include "node/views/statement.hpp"
#include "tests/support/catch.hpp"
#include "tests/node/story_tables.hpp"

using namespace tally;

namespace {

const InvestorId ada("ada"), bob("bob");
const SubscriptionId ada_one("ada-one");
const OperatorId olga("olga");
const SubscriptionTerms terms{Ratio::parse("0.02"), Ratio::whole(1), {}, {}};

AddSubscription bobs_attempt() {
  return {fresh_key(), ada_one, bob, SignalSourceId("turn"), ProductId("SPY"), Money::whole(5'000), terms};
}

std::vector<Message> commands_to_deny() {
  const Money too_much = Money::whole(1'000'000);
  return {bobs_attempt(),
          ChangeSubscription{fresh_key(), ada_one, bob, terms},
          ChangeSubscription{fresh_key(), ada_one, ada, terms, {}, ProductId("SPY")},
          DepositFunds{fresh_key(), InvestorId("zoe"), Money::parse("0.001")},
          WithdrawFunds{fresh_key(), bob, too_much},
          AllotCapital{fresh_key(), bob, ada_one, Money::whole(1)},
          ReleaseCapital{fresh_key(), ada, ada_one, too_much},
          ReleaseCapital{fresh_key(), bob, SubscriptionId("none"), Money::whole(1)},
          ChangeLimits{fresh_key(), olga, {}, {}, {"no_such_limit"}},
          ChangeBudgets{fresh_key(), {}},
          HaltTrading{fresh_key(), olga, "test", {ScopeKind::investor, Symbol("zoe")}},
          RequestRearm{fresh_key(), olga, "test"},
          ConfirmRearm{fresh_key(), olga, 1}};
}

// Ada buys, `interfere` runs, and ada sells. Returns everything that readers see, except the list of denials.
std::vector<std::string> views_after(const std::function<void(AccountStory&)>& interfere) {
  AccountStory story;
  story.minute("42000", "475");
  story.deposit("ada", "100000");
  story.deposit("bob", "10000");
  story.subscribe("ada-one", "ada", "trend", "BTC-USD", "60000");
  story.signal("trend", "BTC-USD", 1);
  for (int i = 0; i < 4; ++i) story.minute("42000", "475");
  story.signal("trend", "BTC-USD", 1);  // records the present price, as some commands do before they are denied
  interfere(story);
  story.signal("trend", "BTC-USD", 0);
  for (int i = 0; i < 4; ++i) story.minute("42100", "476");

  std::vector<std::string> views;
  for (const tables::Change& change : story_table_changes(story)) {
    std::string row = std::visit([](const auto& one) { return boost::json::serialize(json_codec::write(one)); }, change.row);
    const bool is_repeat = !views.empty() && views.back() == row;
    if (!is_repeat && !std::holds_alternative<tables::RiskAlertsHistory>(change.row)) views.push_back(std::move(row));
  }
  ComputedRows topics(TopicFilter({"pnl.update"}), {});
  for_each_entry(story.journal(), story.account(), 1, story.journal().end(story.account()), [&](const Entry& entry) {
    for (const Event& event : entry.events)
      for (const Message& row : topics.take(event.body)) views.push_back(boost::json::serialize(to_json(row)));
  });
  const std::string ledger = ledger_export(story.journal(), story.account(), {});
  views.push_back(ledger.substr(ledger.find('\n')));  // the first line counts the entries
  views.push_back(
      boost::json::serialize(json_codec::write(account_statement(story.journal(), story.account(), story.venue()).investors)));
  return views;
}

}  // namespace

TEST_CASE("Denied commands change no table, topic, ledger export or statement") {
  const auto deny_all = [](AccountStory& story) {
    for (const Message& command : commands_to_deny()) {
      CAPTURE(boost::json::serialize(to_json(command)));
      CHECK(denial_in(story.say(command).cascade, key_of(command)));
    }
    CHECK(story_events<SubscriptionUpdated>(story).size() == 1);
  };
  CHECK(views_after(deny_all) == views_after([](AccountStory&) {}));
}

TEST_CASE("A taken subscription name changes no view if the command queue misses it, as in journals of earlier versions") {
  const auto bypass_the_check = [](AccountStory& story) {
    story.node().node().submit_for(story.account(), bobs_attempt(), "test").get();
    story.node().settle();
    CHECK(story_events<CommandDenied>(story).back().rule.text() == "SUBSCRIPTION_TAKEN");
  };
  CHECK(views_after(bypass_the_check) == views_after([](AccountStory&) {}));
}

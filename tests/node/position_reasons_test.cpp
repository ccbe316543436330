// The reasons that the list of mismatches and the trace give for a position.
#include "node/views/position_mismatches.hpp"
#include "node/views/trace.hpp"
#include "tests/actors/account/protected_account.hpp"
#include "tests/actors/groups/entry_account.hpp"

using namespace tally;
using namespace tally::account;

namespace {

std::string mismatch_rule(const scenario::Stage& rig, const char* subscription) {
  ShardReading reading(rig.journal(), rig.shard());
  for (const PositionMismatch& row : position_mismatches(reading))
    if (row.subscription == SubscriptionId(subscription)) return std::string(row.rule.text());
  return {};
}

}  // namespace

TEST_CASE("A mismatch names a retried exit, an awaited slot and a busted entry") {
  EntryAccount account;
  account.signal("A", 1);
  SECTION("exit") {
    account.set_open("A", false);
    account.signal("A", 0);
    CHECK(mismatch_rule(account.rig, "A") == "EXIT_UNFILLED");
  }
  SECTION("slot") {
    account.add_group();
    account.rig.submit(account.timed("B", 1));
    CHECK(mismatch_rule(account.rig, "g.B") == "SLOT_AWAITED");
  }
  SECTION("bust") {
    const FillSplit fill = account.rig.last<FillSplit>();
    account.rig.submit(CorrectFill{account.key(), account.ada, "busted", fill.order, fill.execution, {}, fill});
    CHECK(mismatch_rule(account.rig, "A") == "POSITION_CHANGED");
  }
}

TEST_CASE("The traces of a stop's fill and of its remainder name the operator") {
  ProtectedAccount account;
  account.join("a1", 100);
  account.protect("a");
  account.signal("a", 1);
  account.price("94", 40);
  const auto text_of_intent = [&](std::uint64_t number) {
    std::string text;
    for (const IntentTrace& trace : traces(account.rig.journal(), account.rig.shard(), IntentId{SubscriptionId("a1"), number}))
      for (const TraceStage& stage : trace.stages)
        for (const TraceRecord& record : stage.records) text += record.text + '\n';
    return text;
  };
  CHECK(text_of_intent(1).find("protective stop at 95 filled at 94, on the instruction of maria") != std::string::npos);
  CHECK(text_of_intent(2).find("caused by a protective stop") != std::string::npos);
  CHECK(text_of_intent(2).find("on the instruction of maria") != std::string::npos);
  CHECK(mismatch_rule(account.rig, "a1") == "PROTECTIVE_STOP");
}

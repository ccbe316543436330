// Tests of the texts that reconciliation writes to the journal. Version 6 of the decision rules uses the current wording. Version
// 5 must keep its exact bytes, so that old journals replay.
#include "messages/formats.hpp"
#include "tests/support/catch.hpp"
#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;
using namespace tally::test;

TEST_CASE("A position drift uses the playbook and alert text of its rules version") {
  const std::uint16_t rules = GENERATE(std::uint16_t{5}, std::uint16_t{6});
  Comparison comparison;
  comparison.give(ShardStarted{"node", "build", comparison.now, 0, rules});
  const std::vector<Message> decided = comparison.answer({{"BTC", 3}});
  CHECK(only<DriftDetected>(decided).playbook ==
        (rules == 5 ? "docs/runbooks/drift.md#position-drift" : "docs/operations.md#position-drift"));
  CHECK(only<AlertTriggered>(decided).text ==
        (rules == 5 ? "The venue holds 3, our book 0." : "The broker reports a position of 3, but the recorded position is 0."));
}

TEST_CASE("A cluster uses rules 6 only when every node knows format 6") {
  CHECK(rules_of_format(4) == 5);
  CHECK(rules_of_format(5) == 5);
  CHECK(rules_of_format(6) == 6);
}

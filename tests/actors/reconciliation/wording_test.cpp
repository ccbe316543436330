// Tests of the texts that reconciliation writes to the journal.
#include "tests/support/catch.hpp"
#include "tests/actors/reconciliation/venue.hpp"

using namespace tally;
using namespace tally::test;

TEST_CASE("A position drift names its playbook, and its alert states both positions") {
  const std::vector<Message> decided = Comparison().compare({{"BTC", 3}});
  CHECK(only<DriftDetected>(decided).playbook == "docs/operations.md#position-drift");
  CHECK(only<AlertTriggered>(decided).text == "The broker reports a position of 3, but the recorded position is 0.");
}

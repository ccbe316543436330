// Tests of when a node that cannot reach the broker becomes unready to lead the account, in simulated time.
#include "app/service/broker_outage.hpp"

#include "tests/support/catch.hpp"

using namespace tally;
using namespace std::chrono_literals;

TEST_CASE("A node is unready after 15 s without the broker, including the time in which its queries timed out") {
  struct Row {
    bool was_connected, connected;
    std::chrono::seconds elapsed, failing_for, unready_for;
  };
  const Row row = GENERATE(Row{true, false, 14s, 14s, 0s}, Row{true, false, 15s, 0s, 1min}, Row{false, false, 15s, 0s, 5min},
                           Row{true, true, 1h, 14s, 0s}, Row{true, true, 1s, 15s, 1min}, Row{true, false, 1s, 20s, 1min});
  const BrokerOutage::Clock::time_point start{1h}, now = start + row.elapsed;
  BrokerOutage outage;
  outage.observe(1, row.was_connected, 0s, "", start);
  outage.observe(1, row.connected, row.failing_for, "timeout", now);
  CHECK(outage.unready(now + row.unready_for - 1s).empty() == (row.unready_for == 0s));
  CHECK(outage.unready(now + row.unready_for).empty());
  outage.observe(1, true, 0s, "", now);
  CHECK(outage.unready(now).empty());
}

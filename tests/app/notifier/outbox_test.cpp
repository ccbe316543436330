#include "app/notify/outbox.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

Time second(std::int64_t count) { return {(1'000 + count) * ns_per_s}; }

AlertTriggered alert_about(const std::string& subject, Severity severity = Severity::warning) {
  return {RuleId("RULE"), severity, subject, "text", second(0)};
}

struct Destination {
  Outbox outbox{{.heartbeat_seconds = 0}, true};
  AlertGroups open;

  std::optional<Notification> take(std::int64_t at) { return outbox.take(open, {second(at), true}, second(at)); }
  // The count of each group in the notification that is due.
  std::vector<std::uint64_t> deliver(std::int64_t at) {
    std::vector<std::uint64_t> counts;
    const auto due = take(at);
    if (!due) return counts;
    outbox.delivered(*due, second(at));
    for (const AlertGroup& group : due->alerts) counts.push_back(group.count);
    return counts;
  }
};

using Counts = std::vector<std::uint64_t>;

}  // namespace

TEST_CASE("Repeats of an alert are sent together after the grouping interval, and hold the cursor back until then") {
  Destination to;
  to.outbox.add(alert_about("a"), 5);
  CHECK(to.deliver(0) == Counts{1});
  to.outbox.add(alert_about("a"), 7);
  to.outbox.add(alert_about("a"), 8);
  to.outbox.add(alert_about("b"), 9);
  CHECK(to.deliver(1) == Counts{1});
  CHECK(to.deliver(299).empty());
  CHECK(to.outbox.delivered_through(10) == 6);
  CHECK(to.deliver(300) == Counts{2});
  CHECK(to.outbox.delivered_through(10) == 10);

  to.outbox.add(alert_about("a", Severity::critical), 11);
  CHECK(to.deliver(301) == Counts{1});
}

TEST_CASE("A failed notification is retried with back-off, and a repeat that arrived meanwhile is not lost") {
  Destination to;
  to.outbox.add(alert_about("a"), 5);
  std::int64_t now = 0;
  for (const std::int64_t wait : {1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}) {
    REQUIRE(to.take(now));
    to.outbox.failed(second(now));
    now += wait;
    CHECK_FALSE(to.take(now - 1));
  }
  to.outbox.add(alert_about("a"), 7);
  CHECK(to.outbox.delivered_through(10) == 4);
  CHECK(to.deliver(now) == Counts{1});
  CHECK(to.outbox.delivered_through(10) == 6);
  CHECK(to.deliver(now + 300) == Counts{1});
}

TEST_CASE("A critical alert is repeated until an acknowledgement covers it") {
  Destination to;
  fold_open_alerts(to.open, alert_about("a", Severity::critical), 5);
  to.outbox.add(alert_about("a", Severity::critical), 5);
  CHECK(to.deliver(0) == Counts{1});
  CHECK(to.deliver(1'799).empty());
  fold_open_alerts(to.open, AlertAcknowledged{{}, {}, RuleId("RULE"), "b"}, 6);
  CHECK(to.deliver(1'800) == Counts{1});
  fold_open_alerts(to.open, AlertAcknowledged{{}, {}, RuleId("RULE"), "a"}, 7);
  CHECK(to.deliver(3'600).empty());
}

TEST_CASE("A flood of alerts takes bounded memory, is counted completely, and does not delay a critical one") {
  Destination to;
  to.outbox.add(alert_about("z", Severity::critical), 1);
  const std::size_t flood = AlertGroups::groups_max + 500;
  for (std::size_t at = 1; at < flood; ++at) to.outbox.add(alert_about(std::to_string(at)), at + 1);
  CHECK(to.take(0).value().alerts.front().newest.subject == "z");
  std::size_t groups = 0, alerts = 0;
  for (Counts counts; !(counts = to.deliver(0)).empty(); groups += counts.size())
    for (const std::uint64_t count : counts) alerts += count;
  CHECK(groups == AlertGroups::groups_max + 1);
  CHECK(alerts == flood);
}

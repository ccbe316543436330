// Tests of the notifier's outbox, which groups alerts, retries failed deliveries and repeats critical alerts.
#include "app/notify/outbox.hpp"

#include "app/notify/notification_text.hpp"
#include "messages/utf8.hpp"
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
  // Delivers the due notification, and returns the number of alerts in each of its groups.
  std::vector<std::uint64_t> deliver(std::int64_t at) {
    std::vector<std::uint64_t> counts;
    const auto due = take(at);
    if (!due) return counts;
    outbox.delivered(*due, second(at));
    for (const AlertGroup& group : due->alerts) counts.push_back(group.count);
    return counts;
  }
  // Fails every attempt of this second, and returns their number.
  int fail(std::int64_t at) {
    int attempts = 0;
    for (; const auto due = take(at); ++attempts) outbox.failed(*due, second(at));
    return attempts;
  }
  // The texts that arrive in these seconds if the destination refuses those that contain `refused`.
  std::string receive(std::int64_t from, std::int64_t to, const std::string& refused) {
    std::string received;
    for (std::int64_t at = from; at < to; ++at)
      while (const auto due = take(at)) {
        const std::string text = notification_text(*due, "demo");
        if (text.find(refused) != std::string::npos) {
          outbox.failed(*due, second(at));
          continue;
        }
        outbox.delivered(*due, second(at));
        received += text;
      }
    return received;
  }
};

bool mentions(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

std::size_t occurrences(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (std::size_t at = text.find(part); at != std::string::npos; at = text.find(part, at + 1)) ++count;
  return count;
}

using Counts = std::vector<std::uint64_t>;

}  // namespace

TEST_CASE("Repeats of an alert are sent together after the grouping interval, and hold the cursor back until then") {
  Destination destination;
  destination.outbox.add(alert_about("a"), 5);
  CHECK(destination.deliver(0) == Counts{1});
  destination.outbox.add(alert_about("a"), 7);
  destination.outbox.add(alert_about("a"), 8);
  destination.outbox.add(alert_about("b"), 9);
  CHECK(destination.deliver(1) == Counts{1});
  CHECK(destination.deliver(299).empty());
  CHECK(destination.outbox.delivered_through(10) == 6);
  CHECK(destination.deliver(300) == Counts{2});
  CHECK(destination.outbox.delivered_through(10) == 10);

  destination.outbox.add(alert_about("a", Severity::critical), 11);
  CHECK(destination.deliver(301) == Counts{1});
}

TEST_CASE("A failed notification is retried with back-off, and a repeat that arrived meanwhile is not lost") {
  Destination destination;
  destination.outbox.add(alert_about("a"), 5);
  std::int64_t now = 0;
  for (const std::int64_t wait : {1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300}) {
    CHECK(destination.fail(now) ==
          (wait == 1 ? 1 : 2));  // the second attempt is a fallback message with only the number of alerts
    now += wait;
    CHECK_FALSE(destination.take(now - 1));
  }
  destination.outbox.add(alert_about("a"), 7);
  CHECK(destination.outbox.delivered_through(10) == 4);
  CHECK(destination.deliver(now) == Counts{1});
  CHECK(destination.outbox.delivered_through(10) == 6);
  CHECK(destination.deliver(now + 300) == Counts{1});
}

TEST_CASE("A critical alert is repeated until an acknowledgement covers it") {
  Destination destination;
  fold_open_alerts(destination.open, alert_about("a", Severity::critical), 5);
  destination.outbox.add(alert_about("a", Severity::critical), 5);
  CHECK(destination.deliver(0) == Counts{1});
  CHECK(destination.deliver(1'799).empty());
  fold_open_alerts(destination.open, AlertAcknowledged{{}, {}, RuleId("RULE"), "b"}, 6);
  CHECK(destination.deliver(1'800) == Counts{1});
  fold_open_alerts(destination.open, AlertAcknowledged{{}, {}, RuleId("RULE"), "a"}, 7);
  CHECK(destination.deliver(3'600).empty());
}

TEST_CASE("A flood of alerts takes bounded memory, is counted completely, and does not delay a critical one") {
  Destination destination;
  destination.outbox.add(alert_about("z", Severity::critical), 1);
  const std::size_t flood = AlertGroups::groups_max + 500;
  for (std::size_t at = 1; at < flood; ++at) destination.outbox.add(alert_about(std::to_string(at)), at + 1);
  CHECK(destination.take(0).value().alerts.front().newest.subject == "z");
  std::size_t groups = 0, alerts = 0;
  for (Counts counts; !(counts = destination.deliver(0)).empty(); groups += counts.size())
    for (const std::uint64_t count : counts) alerts += count;
  CHECK(groups == AlertGroups::groups_max + 1);
  CHECK(alerts == flood);
}

TEST_CASE("A text has the most severe alert first, and counts the alerts that it has no room for") {
  Destination destination;
  for (Offset at = 1; at <= 10; ++at)
    destination.outbox.add({RuleId("EXIT"), Severity::warning, std::to_string(at), std::string(300, 'x'), second(0)}, at);
  destination.outbox.add({RuleId("FEE"), Severity::info, "", "text", second(0)}, 11);
  destination.outbox.add({RuleId("HALT"), Severity::critical, "", "text", second(0)}, 12);
  const std::string text = destination.receive(0, 1, "nothing");
  CHECK(text.starts_with("Tallystick (demo): HALT and 11 more\n\n[critical] HALT"));
  CHECK(occurrences(text, "\n[") == 3);
  CHECK(text.ends_with("\nand 9 more: EXIT, FEE. Run `tally status` and `tally alert list --all`.\n"));
}

TEST_CASE("Every text is valid UTF-8 within the limit, and shows or counts each alert") {
  for (const std::string piece : {"a ", "\u00e9", "\U0001F4C9", "\xff"})
    for (const int repeats : {1, 100, 220, 401, 402, 403, 404, 3'000}) {
      std::string long_text;
      for (int count = 0; count < repeats; ++count) long_text += piece;
      std::vector<Notification> all{{NotificationKind::shutdown, {}, 0, long_text}};
      for (const std::size_t count : {1U, 2U, 50U}) {
        std::vector<AlertGroup> alerts;
        for (std::size_t at = 0; at < count; ++at)
          alerts.push_back(
              {{RuleId("RULE_" + std::to_string(at)), Severity::critical, at % 2 ? long_text : "", long_text, {}}, 2});
        all.push_back({NotificationKind::alert, alerts, count});
        all.push_back({NotificationKind::reminder, alerts, count + 7});
      }
      for (const Notification& notification : all) {
        const std::string text = notification_text(notification, repeats == 100 ? long_text : "demo");
        CAPTURE(repeats, text);
        CHECK(text.size() <= notification_bytes_max);
        CHECK(as_utf8(text) == text);
        const std::size_t shown = occurrences(text, "\n[critical]"), more = text.find("\nand ");
        CHECK((shown > 0) == !notification.alerts.empty());
        CHECK(shown + (more == std::string::npos ? 0 : std::stoul(text.substr(more + 5))) == notification.open_critical);
      }
    }
}

TEST_CASE("An investor's alerts are spread over several notifications, so that none is omitted") {
  Destination destination{Outbox({}, false), {}};
  for (Offset at = 1; at <= 10; ++at)
    destination.outbox.add({RuleId("RULE"), Severity::info, std::to_string(at), std::string(200, 'x'), second(0)}, at);
  CHECK(occurrences(destination.receive(0, 1, "nothing"), std::string(200, 'x')) == 10);
}

TEST_CASE("An alert that a destination always refuses blocks neither the alerts beside it nor later ones") {
  for (const bool for_operator : {true, false})
    for (const bool is_in_subject : {true, false}) {
      CAPTURE(for_operator, is_in_subject);
      Destination destination{Outbox({.heartbeat_seconds = 0}, for_operator), {}};
      destination.outbox.add({RuleId("BAD"), Severity::critical, is_in_subject ? "poison" : "", "poison", second(0)}, 1);
      for (Offset at = 2; at <= 5; ++at) destination.outbox.add(alert_about(std::to_string(at)), at);
      const std::string count = destination.receive(0, 2, "poison");
      CHECK(count.starts_with("Tallystick (demo): 5 new alerts (highest severity: critical)\n"));
      CHECK(mentions(count, "tally") == for_operator);
      CHECK(destination.outbox.delivered_through(5) == 0);
      destination.outbox.add(alert_about("later"), 6);
      const std::string rest = destination.receive(2, 60, "poison");
      CHECK(rest.starts_with("Tallystick (demo): RULE\n\n[warning] RULE later"));
      CHECK(occurrences(rest, "[warning] RULE") == 5);
      CHECK(mentions(rest, "[critical] BAD") == !is_in_subject);
      CHECK(destination.outbox.delivered_through(6) == 6);
      CHECK_FALSE(destination.take(1'000));
    }
}

TEST_CASE("A refused reminder arrives as a count, and a refused heartbeat delays an alert by ten seconds at most") {
  Destination destination{Outbox({}, true), {}};
  fold_open_alerts(destination.open, alert_about("running", Severity::critical), 1);
  CHECK(occurrences(destination.receive(0, 1'000, "running"), "1 critical alert is not acknowledged") == 1);
  destination.outbox.add(alert_about("later"), 2);
  CHECK(mentions(destination.receive(1'000, 1'011, "running"), "RULE later"));
}

TEST_CASE("An outage of any length loses no alert, even if it ends just before a message that only counts them") {
  for (const bool ends_before_count : {false, true}) {
    Destination destination;
    for (std::int64_t at = 0; at < 20'000; ++at) {
      if (at % 5'000 == 0) destination.outbox.add(alert_about(std::to_string(at)), static_cast<Offset>(at + 1));
      destination.fail(at);
    }
    CHECK(destination.outbox.delivered_through(20'000) == 0);
    if (ends_before_count) destination.outbox.failed(destination.take(21'000).value(), second(21'000));
    const std::string received = destination.receive(21'000, 21'001, "nothing");
    CHECK(occurrences(received, "[warning] RULE") == 4);
    CHECK(occurrences(received, "Tallystick") == (ends_before_count ? 2U : 1U));
  }
}

TEST_CASE("An outage that begins after the alerts were counted loses neither them nor their texts") {
  Destination destination;
  for (Offset at = 1; at <= 3; ++at) destination.outbox.add(alert_about(std::to_string(at)), at);
  destination.fail(0);
  destination.outbox.failed(destination.take(1).value(), second(1));
  const Notification count = destination.take(1).value();
  REQUIRE(count.form == NotificationForm::count_only);
  destination.outbox.delivered(count, second(1));
  int attempts = 0;
  for (std::int64_t at = 1; at < 3'600; ++at) attempts += destination.fail(at);
  CHECK(attempts < 3 * (9 + 3'600 / 300));  // three message formats, at doubling intervals up to 300 s
  CHECK(destination.outbox.delivered_through(3) == 0);
  destination.outbox.add(alert_about("later"), 4);
  CHECK(occurrences(destination.receive(3'600, 3'611, "nothing"), "\ntext\n") == 4);
  CHECK(destination.outbox.delivered_through(4) == 4);
}

TEST_CASE("The follow-up messages for a destination that refuses a flood of alerts are bounded") {
  Destination destination;
  const std::size_t flood = (Outbox::follow_ups_max + 3) * Outbox::alerts_per_notification;
  for (std::size_t at = 0; at < flood; ++at) destination.outbox.add(alert_about(std::to_string(at)), at + 1);
  std::size_t counts = 0, follow_ups = 0;
  for (std::int64_t at = 0; const auto due = destination.take(at); at += 10) {
    counts += due->form == NotificationForm::count_only ? 1 : 0;
    follow_ups += due->is_follow_up ? 1 : 0;
    if (due->form == NotificationForm::full && !due->is_follow_up)
      destination.outbox.failed(*due, second(at));
    else
      destination.outbox.delivered(*due, second(at));
  }
  CHECK(counts == Outbox::follow_ups_max + 3);
  CHECK(follow_ups == Outbox::follow_ups_max);
}

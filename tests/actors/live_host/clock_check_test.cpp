// Tests of the system clock's validation against the broker and the peers, and of a live shard's reaction to corrections.
#include "actors/host/live/clock_check.hpp"

#include <atomic>

#include "actors/host/deterministic/replay_session.hpp"
#include "actors/host/live/node.hpp"
#include "actors/programs.hpp"
#include "persistence/memory_journal.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr Time noon{20'000 * ns_per_day + ns_per_day / 2};
constexpr std::int64_t year_s = std::int64_t{365} * 86'400;

// A simulated machine whose system clock can be wrong, jump or be suspended.
struct Laptop {
  explicit Laptop(std::int64_t error_s = 0) : read{noon.ns + error_s * ns_per_s, 0, 0}, check(read) {}

  Time true_time() const { return noon + read.boottime_ns; }
  std::int64_t error_s() const { return (check.now() - true_time()) / ns_per_s; }
  ClockVerdict verdict() const { return check.status().verdict; }
  void pass(std::int64_t seconds, bool asleep = false) {
    read.boottime_ns += seconds * ns_per_s;
    if (!asleep) read.monotonic_ns += seconds * ns_per_s;
    jump(seconds);
  }
  void jump(std::int64_t seconds) {
    read.realtime_ns += seconds * ns_per_s;
    check.advance(read);
  }
  void receive_time(int reference, std::int64_t off_s = 0, ClockSource source = ClockSource::broker, int samples = 2) {
    while (samples-- > 0) check.take(reference, {true_time() + off_s * ns_per_s, read.boottime_ns, 0, source});
  }

  ClockReadings read;
  ClockCheck check;
  int broker = check.add_reference(ClockSource::broker);
};

std::atomic<Time> shard_time;
std::atomic<ClockVerdict> shard_verdict;

// An account that accrues interest at the end of each day.
struct LiveAccount {
  LiveAccount() {
    shard_time = noon;
    shard_verdict = ClockVerdict::confirmed;
    ShardOptions options;
    options.shard = name;
    options.program = &account_program();
    options.live_clock = true;
    options.clock_status = [] { return ClockStatus{shard_verdict}; };
    options.capture = [this](const Message& input, std::vector<Message>& captured) {
      const auto* due = get_if<DeadlineReached>(&input);
      if (awaits_marks && due && due->target.kind == EntityKind::treasury) captured.emplace_back(ClosingMarksAwaited{due->at});
    };
    node.start_shard(options);
    AccountConfigured account{AccountId(name), VenueId("broker"), "USD", Money::parse("0.01")};
    account.interest = {{"", Ratio::parse("0.04")}};
    node.submit_for(name, account, "test").get();
  }

  // Sets the shard's clock to `days` after noon, and returns the timestamp of a new journal entry.
  Time set(std::int64_t days, ClockVerdict verdict) {
    shard_verdict = ClockVerdict::checking;
    shard_time = noon + days * ns_per_day;
    shard_verdict = verdict;
    return node.submit_for(name, AlertTriggered{RuleId("NOTE"), Severity::info, "", "", {}}, "test").get().cascade.at(0)->at;
  }
  template <class M, class Matches>
  int count(Matches matches) const {
    int found = 0;
    for (const EntryPtr& entry : journal->read(name, 1, 10'000))
      for (const Event& event : entry->events)
        if (const auto* body = get_if<M>(&event.body); body && matches(*body)) ++found;
    return found;
  }
  int ended_days() const {
    return count<DeadlineReached>([](const auto& due) { return due.target.kind == EntityKind::treasury; });
  }
  bool replays() const {
    ReplaySession replay(account_program(), *journal, name, journal->end(name), nullptr);
    while (replay.step()) {
    }
    return !replay.difference();
  }

  const Symbol name{"main"};
  std::atomic<bool> awaits_marks{true};
  std::shared_ptr<MemoryJournal> journal = std::make_shared<MemoryJournal>();
  Node node{"a", journal, std::make_shared<TimeAuthority>(TimeAuthority::Mode::live, [] {
              return ClockReadings{shard_time.load().ns, 0, 0, true};
            })};
};

}  // namespace

TEST_CASE("The broker corrects a wrong clock at the start, and one sample is not enough") {
  const std::int64_t error = GENERATE(as<std::int64_t>(), -year_s, -6, 3, 7'200, year_s);
  Laptop laptop(error);
  laptop.receive_time(laptop.broker, 0, ClockSource::broker, 1);
  CHECK(laptop.verdict() == ClockVerdict::checking);
  laptop.receive_time(laptop.broker, 0, ClockSource::broker, 1);
  CHECK(laptop.verdict() == ClockVerdict::corrected);
  CHECK(laptop.check.status().ahead_ms == error * 1'000);
  CHECK(laptop.error_s() == 0);
  laptop.jump(-error);
  CHECK(laptop.error_s() == 0);
  laptop.receive_time(laptop.broker);
  CHECK(laptop.verdict() == ClockVerdict::confirmed);
}

TEST_CASE("A clock jump is accepted only if a time reference confirms it or none responds") {
  const std::int64_t jump = GENERATE(as<std::int64_t>(), -year_s, year_s);
  Laptop laptop;
  laptop.receive_time(laptop.broker);
  laptop.pass(1);
  laptop.jump(jump);
  laptop.check.take(laptop.broker, {laptop.true_time(), 0});  // a sample that was requested before the jump
  laptop.pass(29);
  CHECK(laptop.verdict() == ClockVerdict::checking);
  CHECK(laptop.error_s() == 0);
  SECTION("confirmed") { laptop.receive_time(laptop.broker, jump); }
  SECTION("no time reference") { laptop.check.remove_reference(laptop.broker); }
  SECTION("no response") {
    laptop.pass(1);
    CHECK(laptop.check.status().accepted_jump_ms == jump * 1'000);
  }
  CHECK(laptop.error_s() == jump);
  laptop.check.remove_reference(laptop.broker);
  laptop.receive_time(laptop.check.add_reference(ClockSource::broker));
  CHECK(laptop.error_s() == 0);
}

TEST_CASE("Time spent in suspend counts at once and is then checked, and an earlier correction still applies") {
  Laptop laptop(7'200);
  laptop.receive_time(laptop.broker);
  laptop.pass(86'400, true);
  CHECK(laptop.verdict() == ClockVerdict::checking);
  CHECK(laptop.error_s() == 0);
  laptop.pass(30);
  CHECK(laptop.verdict() == ClockVerdict::unanswered);
  CHECK(laptop.error_s() == 0);
}

TEST_CASE("Other nodes serve as the time reference only while the broker does not respond") {
  Laptop laptop;
  const int peers = laptop.check.add_reference(ClockSource::peers);
  laptop.receive_time(peers, 60, ClockSource::peers);
  CHECK(laptop.verdict() == ClockVerdict::checking);
  laptop.pass(10);
  laptop.receive_time(peers, 60, ClockSource::peers);
  CHECK(laptop.error_s() == 60);
  laptop.receive_time(laptop.broker);
  laptop.receive_time(peers, 60, ClockSource::peers);
  laptop.receive_time(laptop.check.add_reference(ClockSource::broker), 90);
  CHECK(laptop.error_s() == 0);
}

TEST_CASE("No day ends during a clock check, and journal timestamps follow the corrected clock") {
  LiveAccount account;
  CHECK(account.set(-365, ClockVerdict::checking) == noon);
  account.set(36'500, ClockVerdict::checking);
  account.set(36'500, ClockVerdict::unanswered);
  CHECK(account.ended_days() == 0);
  CHECK(account.set(0, ClockVerdict::corrected) == noon);
  CHECK(account.replays());
}

TEST_CASE("Days that ended by a wrong date end again, and their accruals are reversed") {
  LiveAccount account;
  const bool accrues = GENERATE(false, true);
  account.awaits_marks = !accrues;
  account.set(5, ClockVerdict::unanswered);
  CHECK(account.ended_days() == 5);
  account.set(0, ClockVerdict::corrected);
  CHECK(account.count<AlertTriggered>([](const auto& alert) { return alert.rule == RuleId("ACCRUALS_REVERSED"); }) ==
        (accrues ? 1 : 0));
  account.set(7, ClockVerdict::confirmed);
  CHECK(account.ended_days() == 12);
  CHECK(account.replays());
}

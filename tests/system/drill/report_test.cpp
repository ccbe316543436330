// Times in a report, from logs and from what the drill itself saw.
#include <algorithm>

#include "app/drill/judge.hpp"
#include "app/drill/node_log.hpp"
#include "app/drill/report.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using namespace tally::drill;

TEST_CASE("A node's log says when it noticed, led and hosted; what is no such line is passed over") {
  const std::string text =
      "[2026-11-21 23:24:41.627] [tallyd] [info] node 543a7a4d6f6bab15 is not reachable\n"
      "[2026-11-21 23:24:42.000] [tallyd] [info] node 543a7a4d6f6bab15 is reachable\n"
      "[2026-11-21 23:24:42.100] [tallyd] [info] demo: term 12, this node leads\n"
      "[2026-11-21 23:24:42.350] [tallyd] [info] demo: hosted in term 12 after 250 ms\n"
      "nonsense\n";
  const auto seen = log_seen("b", text, 0);
  REQUIRE(seen.size() == 3);
  CHECK(seen[0].what == LogSeen::What::peer_lost);
  CHECK(seen[1].at - seen[0].at == 473);
  CHECK(seen[2].what == LogSeen::What::hosts);
  CHECK(seen[2].took == 250);
  CHECK(log_seen("b", text, seen[0].at).front().at == 0);
}

TEST_CASE("Times count from the fault on, and what came before it is none of them") {
  Evidence evidence;
  evidence.faults.push_back({"kill", 1'000, 3'000, 1'000, "a", true, false});
  evidence.log = {{900, "b", LogSeen::What::leads, 0},
                  {1'300, "b", LogSeen::What::peer_lost, 0},
                  {1'800, "b", LogSeen::What::leads, 0},
                  {1'900, "b", LogSeen::What::hosts, 90}};
  evidence.commands = {{"k1", "deposit", Fate::acknowledged, "a", 10, 990, 5, 1, 1, ""},
                       {"k2", "deposit", Fate::acknowledged, "b", 1'100, 1'950, 5, 2, 2, ""}};
  const Timings timings = timings_of(evidence);
  CHECK(timings.detection == 300);
  CHECK(timings.election == 800);
  CHECK(timings.hosted == 900);
  CHECK(timings.replay == 90);
  CHECK(timings.acknowledged == 950);
  CHECK(timings.first_effect == -1);
}

TEST_CASE("The times of the first fault exclude the next fault and the final shutdown") {
  Evidence evidence;
  evidence.faults.push_back({"leadership transfer", 1'000, 1'100, 1'000, "a", false, false});
  evidence.commands = {{"k", "deposit", Fate::acknowledged, "b", 4'990, 5'000, 5, 1, 1, ""}};
  evidence.log = {{1'020, "b", LogSeen::What::leads, 0}, {6'000, "b", LogSeen::What::peer_lost, 0}};
  CHECK(timings_of(evidence).election == 20);
  CHECK(timings_of(evidence).detection == -1);

  evidence.faults.push_back({"kill", 3'000, 4'000, 3'000, "b", true, false});
  evidence.log.push_back({3'010, "a", LogSeen::What::peer_lost, 0});
  CHECK(timings_of(evidence).detection == -1);
}

TEST_CASE("A response that was in flight at the fault does not hide the outage that follows") {
  DrillReport report;
  Evidence evidence;
  evidence.faults.push_back({"freeze", 1'000, 9'000, 1'000, "a", true, false});
  for (const Ms at : {990, 1'002, 7'502, 7'520})
    evidence.commands.push_back({"k", "deposit", Fate::acknowledged, "a", at - 5, at, 5, 1, 1, ""});
  report.timings = timings_of(evidence);
  CHECK(report.timings.acknowledged == 6'500);
  CHECK(report_text(report).find("longest outage that clients saw: 6500 ms") != std::string::npos);
  const std::vector<Verdict> verdicts = judge(evidence);
  CHECK(std::ranges::find(verdicts, "I10", &Verdict::invariant)->finding == Finding::broken);

  evidence.commands.push_back({"k", "deposit", Fate::refused, "a", 15'000, 15'520, 5, 0, 1, ""});
  CHECK(timings_of(evidence).acknowledged == 8'000);  // it lasted until the load stopped
}

TEST_CASE("An outage is the longest pause around a fault that took the leader, up to the next fault") {
  Evidence evidence;
  evidence.faults.push_back({"kill", 1'000, 3'000, 1'000, "a", true, false, "leader-killed", true, ""});
  evidence.faults.push_back({"kill", 5'000, 6'000, 5'000, "b", true, false, "follower-killed", false, ""});
  evidence.faults.push_back({"kill", 9'000, 9'500, 9'000, "a", true, false, "leader-killed", true, ""});
  for (const Ms at : {100, 950, 1'700, 1'800, 4'990, 5'900, 8'950, 9'250, 9'300})
    evidence.commands.push_back({"k", "deposit", Fate::acknowledged, "a", at - 5, at, 5, 1, 1, ""});
  evidence.commands.push_back({"k", "deposit", Fate::unknown, "a", 1'100, 1'200, 5, 0, 1, ""});
  const Pauses outages = outages_of(evidence);
  CHECK(outages.count == 2);
  CHECK(outages.p50 == 300);
  CHECK(outages.longest == 3'190);
  evidence.faults[0].takes_leader = evidence.faults[2].takes_leader = false;
  CHECK(outages_of(evidence).count == 0);
}

TEST_CASE("A takeover lasts until a node of a newer term is at the venue, not until the old one is back there") {
  Evidence evidence;
  evidence.faults.push_back({"hand-over", 1'000, 1'500, 1'000, "a", false, false, "hand-over", true, ""});
  evidence.faults.push_back({"kill", 5'000, 6'000, 5'000, "b", true, false, "venue-killed", false, ""});
  evidence.faults.push_back({"hand-over", 9'000, 9'500, 9'000, "b", false, false, "hand-over", true, ""});
  for (const auto& [at, term] : {std::pair(100, 1), {1'010, 1}, {1'030, 2}, {5'500, 2}, {9'044, 3}}) {
    VenueHistoryLine& line = evidence.door.emplace_back();
    line.what = VenueSight::login;
    line.monotonic_ns = at * std::int64_t{1'000'000};
    line.term = static_cast<std::uint64_t>(term);
  }
  const Pauses takeovers = takeovers_of(evidence);
  CHECK(takeovers.count == 2);
  CHECK(takeovers.p50 == 30);
  CHECK(takeovers.longest == 44);
}

TEST_CASE("A drill that could not judge did not hold, whatever it found") {
  DrillReport report;
  report.verdicts = {{"I1", "", Finding::held, ""}};
  CHECK(all_held(report));
  report.skipped = "node-1 did not freeze";
  CHECK_FALSE(all_held(report));
  CHECK_FALSE(any_broken(report));
  CHECK(verdict_line(report) == "skipped: node-1 did not freeze");
  CHECK(report_text(report).find("held") == std::string::npos);
}

TEST_CASE("The line for the journal names every invariant once") {
  DrillReport report;
  report.verdicts = {{"I1", "", Finding::held, ""}, {"I2", "", Finding::not_judged, ""}, {"I3", "", Finding::held, ""}};
  CHECK(verdict_line(report) == "held: I1 I3; broken: none; not checked: I2");
}

// What is told of links, with links and a clock that do as the test says.
#include "node/cluster/link_watch.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

struct Watched {
  LinkWatch watch{"a"};
  LinkSeen link{"b", false, 0, 0, 0, 0, 0, ""};
  std::int64_t now = 0;

  std::vector<LinkReported> look() {
    const auto told = watch.look({link}, now, Time{now + 7});
    for (const LinkReported& report : told) {
      CHECK(report.node == "a");
      CHECK(report.peer == "b");
      CHECK(report.at == Time{now + 7});
      CHECK(report.state == (link.up ? LinkState::up : LinkState::down));
      CHECK(report.trouble == link.trouble);
    }
    return told;
  }
  std::vector<LinkReported> after(std::int64_t seconds) {
    now += seconds * ns_per_s;
    return look();
  }
  void turn(bool up) {
    link.up = up;
    ++link.changes;
    link.trouble = up ? "" : "silent";
  }
};

std::vector<LinkOccasion> occasions(const std::vector<LinkReported>& told) {
  std::vector<LinkOccasion> all;
  for (const LinkReported& report : told) all.push_back(report.occasion);
  return all;
}
using Told = std::vector<LinkOccasion>;

}  // namespace

TEST_CASE("A link that comes and goes is told of, once each") {
  Watched b;
  CHECK(b.look().empty());
  b.turn(true);
  CHECK(occasions(b.after(1)) == Told{LinkOccasion::came});
  CHECK(b.after(1).empty());
  b.turn(false);
  CHECK(occasions(b.after(1)) == Told{LinkOccasion::went});
  CHECK(b.after(1).empty());
  b.turn(true);
  b.turn(false);
  CHECK(occasions(b.after(1)) == Told{LinkOccasion::went});
  b.turn(true);
  b.look();
  b.turn(false);
  b.turn(true);
  const auto told = b.after(1);   // it was gone for a moment
  REQUIRE(occasions(told) == Told{LinkOccasion::came});
  CHECK(told.front().changes == 7);
}

TEST_CASE("Once a minute each link is summed up in figures, and then anew") {
  Watched b;
  b.turn(true);
  b.link.heartbeats_missed = 5;   // before it was watched
  b.link.frames_dropped = 2;
  b.look();
  for (int i = 1; i <= 100; ++i) {
    b.link.round_trip_ns = i * 10'000;
    b.link.waiting_bytes = i == 50 ? 9'000 : 100;
    CHECK(b.look().empty());
  }
  b.link.heartbeats_missed = 8;
  b.link.round_trip_ns = 0;       // not measured
  const auto told = b.after(60);
  REQUIRE(occasions(told) == Told{LinkOccasion::interval});
  const LinkReported& minute = told.front();
  CHECK(minute.covered_ms == 60'000);
  CHECK(minute.round_trips == 100);
  CHECK(minute.round_trip_p50_us == 500);
  CHECK(minute.round_trip_p99_us == 990);
  CHECK(minute.waiting_bytes == 100);
  CHECK(minute.waiting_bytes_max == 9'000);
  CHECK(minute.heartbeats_missed == 3);
  CHECK(minute.frames_dropped == 0);
  CHECK(minute.changes == 1);

  CHECK(b.after(59).empty());
  b.turn(false);
  const auto quiet = b.after(1);
  REQUIRE(occasions(quiet) == Told{LinkOccasion::went, LinkOccasion::interval});
  CHECK_FALSE(quiet.back().round_trip_p50_us);
  CHECK(quiet.back().round_trips == 0);
  CHECK(quiet.back().changes == 1);
}

TEST_CASE("A link that flaps is told of so often, and then by its summary alone") {
  Watched b;
  std::size_t told = 0;
  b.look();
  for (int i = 0; i < 100; ++i) {
    b.turn(i % 2 == 0);
    told += b.look().size();
  }
  CHECK(told == LinkWatch::changes_told_max);
  const auto minute = b.after(60);
  REQUIRE(occasions(minute) == Told{LinkOccasion::interval});
  CHECK(minute.front().changes == 100);
  b.turn(true);
  CHECK(occasions(b.after(1)) == Told{LinkOccasion::came});
}

TEST_CASE("Round trips of one interval are bounded") {
  Watched b;
  b.turn(true);
  b.link.round_trip_ns = 1'000;
  for (std::size_t i = 0; i < LinkWatch::round_trips_max + 10; ++i) b.look();
  CHECK(b.after(60).front().round_trips == LinkWatch::round_trips_max);
}

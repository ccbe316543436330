// How a node's clock stands among clocks that the test sets.
#include "node/cluster/clock_watch.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

constexpr std::int64_t ms = 1'000'000;

// The state of a node whose peers' clocks are so many milliseconds ahead of its own.
ClockState state_among(const std::vector<std::int64_t>& peers_ahead_ms, std::int64_t uncertain_ms = 0) {
  ClockWatch watch("a");
  for (std::size_t i = 0; i < peers_ahead_ms.size(); ++i)
    watch.heard("p" + std::to_string(i), peers_ahead_ms[i] * ms, uncertain_ms * ms, 0);
  watch.look(0, Time{});
  return watch.state();
}

}  // namespace

TEST_CASE("A clock is apart where it is more than half a second from the median of all, and nobody else is for its sake") {
  const ClockState apart = ClockState::apart, together = ClockState::together;
  struct Row {
    std::vector<std::int64_t> peers_ahead_ms;
    ClockState state;
  };
  const std::vector<Row> rows{
      {{}, together},
      {{5'000}, together},              // of two nobody can say which is wrong
      {{501, 501}, apart},
      {{-501, -501}, apart},
      {{500, 500}, together},
      {{5'000, 0}, together},           // the peer is the one that is off
      {{-5'000, 5'000}, together},
      {{600, 900, 1'000}, apart},
      {{0, 900, 1'000}, together},      // two against two: the nearer of the middle ones
      {{700, 800, 0, 0}, together},
      {{700, 800, 900, 0}, apart},
  };
  for (const Row& row : rows) {
    INFO(row.peers_ahead_ms.size() << " peers, the first " << (row.peers_ahead_ms.empty() ? 0 : row.peers_ahead_ms.front())
                                   << " ms ahead");
    CHECK(state_among(row.peers_ahead_ms) == row.state);
  }
}

TEST_CASE("A slow way says little of a clock, and a very slow one nothing") {
  CHECK(state_among({600, 600}, 99) == ClockState::apart);
  CHECK(state_among({590, 590}, 99) == ClockState::together);
  CHECK(state_among({9'000, 9'000}, 300) == ClockState::apart);
  CHECK(state_among({9'000, 9'000}, 2'001) == ClockState::together);
}

TEST_CASE("The peers' time counts if most members agree on it, or if one has it from the broker") {
  constexpr std::int64_t day = ns_per_day;
  const PeerTime right{0, 600 * ms}, ahead{day, day};
  CHECK(agreed_time({right, right}, 3, {day}).value().earliest == 0);
  CHECK(agreed_time({ahead, right}, 3, {0}).value().earliest == 0);
  CHECK(agreed_time({right}, 3, {day, 0}).value().earliest == 0);
  CHECK(agreed_time({ahead, ahead}, 3, {day, 0}).value().earliest == day);
  CHECK(agreed_time({ahead, {0, 0, true}}, 3, {day}).value().earliest == 0);
  CHECK_FALSE(agreed_time({right}, 3, {day}));
  CHECK_FALSE(agreed_time({right, ahead}, 3, {day, 0}));
}

TEST_CASE("That a clock left the others is told once, and once that it is back, not at the border but well within it") {
  ClockWatch watch("a");
  const auto others_ahead = [&](std::int64_t ahead_ms, std::int64_t elapsed) {
    for (const char* peer : {"b", "c"}) watch.heard(peer, ahead_ms * ms, 0, elapsed);
    return watch.look(elapsed, Time{elapsed});
  };
  CHECK_FALSE(others_ahead(0, 1));
  const auto left = others_ahead(2'000, 2);
  REQUIRE(left);
  CHECK(left->node == "a");
  CHECK(left->state == ClockState::apart);
  CHECK(left->ahead_ms == -2'000);
  CHECK(left->clocks == 3);
  CHECK(left->at == Time{2});
  CHECK_FALSE(others_ahead(2'000, 3));
  CHECK_FALSE(others_ahead(300, 4));
  CHECK(watch.state() == ClockState::apart);
  const auto back = others_ahead(250, 5);
  REQUIRE(back);
  CHECK(back->state == ClockState::together);
}

TEST_CASE("What was heard of clocks long ago says nothing any more") {
  ClockWatch watch("a");
  for (const char* peer : {"b", "c"}) watch.heard(peer, 2'000 * ms, 0, 0);
  watch.look(0, Time{});
  CHECK(watch.state() == ClockState::apart);
  watch.look(ClockWatch::heard_for + 1, Time{});
  CHECK(watch.state() == ClockState::together);
}

// Tests that subscriptions end in the charting site's position, in whichever order the webhook alerts of one bar arrive.
#include "app/gateway/api/webhook_transition.hpp"

#include <algorithm>
#include <set>

#include "tests/support/catch.hpp"

using namespace tally;

namespace {

using Moves = std::vector<std::string>;  // "FL" is flat to long. "Fl" has a bad stop ratio

// The journal's signals, as every console sees them.
struct ChartAccount {
  std::vector<SignalRow> rows;  // newest first
  std::vector<IdempotencyKey> duplicates;
  IdempotencyKey last_key;
  std::int64_t now_ms = 1'700'000'000'000;

  static Direction direction_of(char letter) {
    return {static_cast<std::int8_t>(std::string_view("SFLsfl").find(letter) % 3 - 1)};
  }
  static Ratio ratio_of(char letter) { return Ratio::parse(letter == 'L' ? "0.01" : letter == 'S' ? "0.02" : "-0.02"); }

  TransitionSignal decide(const std::string& move, const std::string& key, bool is_relayed = false) {
    WebhookAlert alert{"P", direction_of(move[1]), key, move[1] == 'F' ? std::nullopt : std::optional(ratio_of(move[1]))};
    alert.previous = direction_of(move[0]);
    last_key = relayed_key_for_alert(alert, ++now_ms);
    return signal_of_transition(alert, now_ms, is_relayed, history());
  }
  AlertHistory history() const { return {rows, duplicates}; }
  bool is_in_doubt() const { return is_burst_ambiguous(history()); }
  void record(const TransitionSignal& signal) {
    SignalRow row;
    row.offset = rows.size() + 1;
    row.key = signal.key;
    row.direction = signal.direction;
    row.stop_loss_ratio = signal.stop_loss_ratio;
    rows.insert(rows.begin(), row);
  }
  // Returns the position after the last alert.
  char send(const Moves& moves, const std::string& key = "bar") {
    for (const std::string& move : moves) {
      if (const TransitionSignal signal = decide(move, key); !signal.repeats) {
        record(signal);
      } else {
        duplicates.push_back(last_key);
        if (const auto correction = correcting_signal_for_burst(history())) record(*correction);
      }
      REQUIRE_FALSE(correcting_signal_for_burst(history()));
    }
    return position();
  }
  char position() const { return "SFL"[rows.front().direction.value + 1]; }
};

ChartAccount chart_in(char position) {
  ChartAccount account;
  account.send({position == 'F' ? "LF" : std::string{'F', position}}, "earlier");
  return account;
}

// Every path of one to four changes of position.
std::vector<Moves> chart_paths() {
  std::vector<Moves> paths{{"FL"}, {"FS"}, {"LF"}, {"LS"}, {"SF"}, {"SL"}};
  for (std::size_t i = 0; paths[i].size() < 4; ++i)
    for (const char next : {'S', 'F', 'L'}) {
      Moves longer = paths[i];
      longer.push_back({longer.back()[1], next});
      if (longer.back()[0] != next) paths.push_back(longer);
    }
  return paths;
}

}  // namespace

TEST_CASE("Different alerts of one bar end in the chart's position in every order, also if two consoles take them at once") {
  for (Moves moves : chart_paths()) {
    if (std::set(moves.begin(), moves.end()).size() < moves.size()) continue;
    const char start = moves.front()[0], end = moves.back()[1];
    std::ranges::sort(moves);
    do {
      CAPTURE(start, moves);
      for (const std::string& key : {std::string("bar"), std::string(), std::string(200, 'k')}) {
        ChartAccount account = chart_in(start);
        REQUIRE(account.send(moves, key) == end);
        REQUIRE_FALSE(account.is_in_doubt());
        if (end != 'F') REQUIRE(account.rows.front().stop_loss_ratio == ChartAccount::ratio_of(end));
      }
      ChartAccount twice = chart_in(start), racing = chart_in(start);
      std::vector<TransitionSignal> blind;
      for (const std::string& move : moves) {
        twice.send({move, move});
        blind.push_back(racing.decide(move, "bar"));
      }
      REQUIRE(twice.position() == end);
      for (const TransitionSignal& signal : blind) racing.record(signal);
      if (const auto correction = correcting_signal_for_burst(racing.history())) racing.record(*correction);
      REQUIRE(racing.position() == end);
      REQUIRE_FALSE(correcting_signal_for_burst(racing.history()));
    } while (std::ranges::next_permutation(moves).found);
  }
}

TEST_CASE("Alerts that arrive in order are followed one by one, even if the chart repeats a transition") {
  for (const Moves& moves : chart_paths()) {
    CAPTURE(moves);
    ChartAccount account = chart_in(moves.front()[0]);
    for (const std::string& move : moves) REQUIRE(account.send({move}) == move[1]);
  }
}

TEST_CASE("If a chart repeats a move in one bar, followers end in its position or flat, in every order") {
  for (Moves moves : chart_paths()) {
    const char start = moves.front()[0], end = moves.back()[1];
    std::ranges::sort(moves);
    do {
      CAPTURE(start, moves);
      const char position = chart_in(start).send(moves);
      REQUIRE((position == end || position == 'F'));
    } while (std::ranges::next_permutation(moves).found);
  }
}

TEST_CASE("A retry at any time leaves followers in the chart's position, or flat, or is reported") {
  for (const Moves& path : chart_paths())
    for (std::size_t retried = 0; retried < path.size(); ++retried)
      for (std::size_t after = retried; after < path.size(); ++after) {
        Moves moves = path;
        moves.insert(moves.begin() + static_cast<std::ptrdiff_t>(after) + 1, path[retried]);
        CAPTURE(moves);
        ChartAccount account = chart_in(path.front()[0]);
        const char position = account.send(moves);
        REQUIRE((position == path.back()[1] || position == 'F' || account.is_in_doubt()));
      }
}

TEST_CASE("A retry of a transition changes nothing") {
  ChartAccount account = chart_in('L');
  CHECK(account.send({"LF", "FS", "LF", "FS"}) == 'S');
  CHECK(account.rows.size() == 3);
  CHECK(account.send({"SF"}, "next") == 'F');
  CHECK(account.send({"FS"}) == 'F');

  account = chart_in('F');
  account.send({"FL", "LF"});
  account.now_ms -= 2;  // the proxy repeats the first one
  CHECK(account.decide("FL", "bar", true).repeats);
}

TEST_CASE("A transition of an earlier bar does not undo a later one") {
  ChartAccount account = chart_in('L');
  account.send({"FS"}, "bar");
  account.send({"SL"}, "next");
  CHECK_THROWS_WITH(account.decide("LF", "bar"), ContainsSubstring("OVERTAKEN"));
  account.send({"LF"}, "2024-01-02T10:01:00Z");
  CHECK_THROWS_WITH(account.decide("FL", "2024-01-02T10:00:00Z"), ContainsSubstring("OVERTAKEN"));
  account.now_ms -= 1'000;
  CHECK_THROWS_WITH(account.decide("FL", "other", true), ContainsSubstring("OVERTAKEN"));
  account.now_ms += 2 * reordering_window_ms;  // the chart has changed to daily bars
  CHECK(account.send({"FL"}, "2024-01-02T00:00:00Z") == 'L');
}

TEST_CASE("A lost alert does not disturb the transitions that follow") {
  CHECK(chart_in('L').send({"FS"}) == 'S');
  CHECK(chart_in('F').send({"FL", "FS"}) == 'F');
  CHECK(chart_in('F').send({"FL", "SF"}) == 'F');
  CHECK(chart_in('F').send({"LF", "FS"}) == 'S');
  for (const std::string key : {"", "bar"}) {
    ChartAccount account = chart_in('L');
    account.send({"FL"}, key);
    account.now_ms += 60'000;
    CHECK(account.send({"LF"}, key) == (key.empty() ? 'F' : 'L'));
    CHECK(account.is_in_doubt() == !key.empty());
  }
  for (const std::string later : {"LF", "FS"}) {
    ChartAccount account = chart_in('L');
    account.send({"FL"});
    account.now_ms += reordering_window_ms;
    CHECK(account.send({later}) == later[1]);
  }
  ChartAccount account = chart_in('L');
  account.record({IdempotencyKey("by-hand")});
  CHECK(account.send({"FL", "LF"}) == 'F');
}

TEST_CASE("A transition with a bad stop ratio exits and does not enter, in any order") {
  CHECK(chart_in('L').send({"Ls"}) == 'F');
  CHECK(chart_in('L').send({"LF", "Fs"}) == 'F');
  CHECK(chart_in('L').send({"Fs", "LF"}) == 'F');
  CHECK(chart_in('L').send({"Ls", "LS"}) == 'S');
  CHECK(chart_in('F').send({"Fl", "FL", "LF"}) == 'F');
  ChartAccount account = chart_in('F');
  account.send({"Fl"});
  CHECK(account.send({"FL", "LF"}, "next") == 'L');
}

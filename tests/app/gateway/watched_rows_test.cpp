// Tests of WatchedRows, the change feed of a query. Every client ends with the same rows, however rarely it polls and wherever it
// was disconnected.
#include <boost/json.hpp>

#include "app/gateway/stream/watched_rows.hpp"
#include "tests/actors/account/history.hpp"
#include "tests/support/catch.hpp"

using namespace tally;
using account::Random;

namespace {

using Plain = std::map<std::string, std::string>;

struct Viewer {
  WatchedRows::Position place;
  Plain rows;

  void apply_changes(const WatchedRows& watched, std::int64_t changes_max) {
    if (!watched.has_changes_since(place)) {
      rows.clear();
      place = {watched.position().epoch, 0};
    }
    while (changes_max-- > 0) {
      const auto change = watched.next_change_after(place.version);
      if (!change) return;
      if (change->row)
        rows[*change->key] = *change->row;
      else
        rows.erase(*change->key);
      place.version = change->version;
    }
  }
};

Plain plain(const Rows& rows) {
  Plain out;
  for (const KeyedRow& row : rows) out[row.key] = boost::json::serialize(row.row);
  return out;
}

}  // namespace

TEST_CASE("A client that applies all changes ends with the current rows") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    WatchedRows watched(seed);
    std::vector<Viewer> viewers(3);
    Rows rows;
    for (int step = 0; step < 200; ++step) {
      if (!rows.empty() && random.chance(40)) rows.erase(rows.begin() + random.below(static_cast<std::int64_t>(rows.size())));
      if (random.chance(60)) {
        const std::string key = std::to_string(random.below(30));
        std::erase_if(rows, [&](const KeyedRow& row) { return row.key == key; });
        rows.insert(rows.begin(), {key, random.below(5)});
      }
      const Plain before = plain(rows);
      watched.replace_all(rows);
      CHECK_FALSE(watched.replace_all(rows));  // nothing changed
      for (std::size_t i = 0; i < viewers.size(); ++i)
        viewers[i].apply_changes(watched, random.below(static_cast<std::int64_t>(i) * 4 + 2));
    }
    for (Viewer& viewer : viewers) {
      viewer.apply_changes(watched, 1'000'000);
      REQUIRE(viewer.rows == plain(rows));
    }
  }
}

TEST_CASE("A client that was away for longer than deletions are retained starts again from the beginning") {
  WatchedRows watched(7);
  watched.replace_all({{"a", 1}});
  const WatchedRows::Position early = watched.position();
  CHECK(watched.has_changes_since(early));
  for (std::size_t i = 0; i < WatchedRows::deleted_keys_max + 2; ++i) watched.replace_all({{std::to_string(i), 1}});
  CHECK_FALSE(watched.has_changes_since(early));
  CHECK(watched.has_changes_since(watched.position()));
  CHECK_FALSE(watched.has_changes_since({8, watched.position().version}));
}

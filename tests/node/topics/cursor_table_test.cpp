#include <rapidcheck.h>

#include <algorithm>

#include "node/views/topics/cursor_table.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

TopicCursor cursor(const std::string& name, Offset offset = 0) {
  return {name, "demo", 1, false, offset, offset * 7, "order.*", Time{1}};
}

CursorTable of(const std::vector<TopicCursor>& rows) {
  CursorTable table;
  for (const TopicCursor& row : rows) table.merge(row);
  return table;
}

TopicCursor any_row() {
  const auto small = [](int from, int to) { return *rc::gen::inRange(from, to); };
  TopicCursor row;
  row.name = std::string(1, static_cast<char>('a' + small(0, 3)));
  row.shard = small(0, 2) == 0 ? "one" : "two";
  row.epoch = static_cast<std::uint64_t>(small(1, 4));
  row.gone = small(0, 4) == 0;
  row.offset = static_cast<Offset>(small(0, 6));
  row.mark = row.offset * 7;
  row.topics = small(0, 2) == 0 ? "order.*" : "risk.*";
  row.at = Time{small(0, 3)};
  return row;
}

}  // namespace

TEST_CASE("Tables that were apart end alike, in whatever order and however often they hear of each other's rows") {
  REQUIRE(rc::check([] {
    std::vector<TopicCursor> rows(static_cast<std::size_t>(*rc::gen::inRange(0, 24)));
    for (TopicCursor& row : rows) row = any_row();
    const CursorTable first = of(rows);
    std::vector<TopicCursor> shuffled = rows;
    for (std::size_t i = shuffled.size(); i > 1; --i)
      std::swap(shuffled[i - 1], shuffled[static_cast<std::size_t>(*rc::gen::inRange<int>(0, static_cast<int>(i)))]);
    shuffled.insert(shuffled.end(), rows.begin(), rows.end());
    RC_ASSERT(of(shuffled).rows() == first.rows());

    const std::size_t cut = rows.empty() ? 0 : static_cast<std::size_t>(*rc::gen::inRange<int>(0, static_cast<int>(rows.size())));
    CursorTable left = of({rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(cut)});
    CursorTable right = of({rows.begin() + static_cast<std::ptrdiff_t>(cut), rows.end()});
    for (const TopicCursor& row : right.rows()) left.merge(row);
    for (const TopicCursor& row : left.rows()) right.merge(row);
    RC_ASSERT(left.rows() == right.rows());
    RC_ASSERT(left.rows() == first.rows());
    for (const TopicCursor& row : left.rows()) RC_ASSERT_FALSE(left.merge(row));
  }));
}

TEST_CASE("Within an epoch a cursor only goes on") {
  CursorTable table;
  CHECK(table.make(cursor("books"))->epoch == 1);
  CHECK(table.acknowledge("books", "demo", 1, 5, 35, Time{2}));
  CHECK_FALSE(table.acknowledge("books", "demo", 1, 4, 28, Time{3}));
  CHECK_FALSE(table.acknowledge("books", "demo", 1, 5, 35, Time{3}));
  CHECK_FALSE(table.acknowledge("other", "demo", 1, 5, 35, Time{3}));
  CHECK(table.find("books", "demo")->offset == 5);
  CHECK(table.find("books", "demo")->mark == 35);
}

TEST_CASE("What was acknowledged before a cursor was moved, or dropped, counts no more, here and wherever it is heard of later") {
  CursorTable here, there;
  const TopicCursor made = *here.make(cursor("books", 10));
  there.merge(made);
  there.acknowledge("books", "demo", 1, 90, 1, Time{9});
  CHECK(here.move("books", "demo", 3, 21, Time{5}));
  CHECK_FALSE(here.acknowledge("books", "demo", 1, 91, 1, Time{9}));
  CHECK_FALSE(here.merge(there.rows().front()));
  CHECK(there.merge(here.rows().front()));
  CHECK(there.find("books", "demo")->offset == 3);

  CHECK(there.drop("books", "demo", Time{6}));
  CHECK(there.find("books", "demo") == nullptr);
  CHECK(here.acknowledge("books", "demo", 2, 50, 1, Time{7}));   // it has not heard
  CHECK(here.merge(there.rows().front()));
  CHECK(here.find("books", "demo") == nullptr);
  CHECK_FALSE(here.drop("books", "demo", Time{8}));
  CHECK(here.make(cursor("books", 1))->epoch == 4);
  CHECK(there.merge(here.rows().front()));
  CHECK(there.find("books", "demo")->offset == 1);
}

TEST_CASE("There are so many cursors and no more, and what is gone is forgotten, the oldest first") {
  CursorTable table;
  for (std::size_t i = 0; i < CursorTable::cursors_max; ++i) REQUIRE(table.make(cursor("c" + std::to_string(i))));
  CHECK_FALSE(table.make(cursor("one-more")));
  for (std::size_t i = 0; i < CursorTable::cursors_max; ++i)
    REQUIRE(table.drop("c" + std::to_string(i), "demo", Time{static_cast<std::int64_t>(i)}));
  CHECK(table.make(cursor("one-more")));
  for (std::size_t i = 1; i < CursorTable::cursors_max; ++i) REQUIRE(table.make(cursor("d" + std::to_string(i))));
  CHECK(table.rows().size() == CursorTable::rows_max);
  REQUIRE(table.drop("one-more", "demo", Time{1'000}));
  REQUIRE(table.make(cursor("last")));
  CHECK(table.rows().size() == CursorTable::rows_max);
  const auto rows = table.rows();
  CHECK(std::none_of(rows.begin(), rows.end(), [](const TopicCursor& row) { return row.name == "c0"; }));
  CHECK(std::any_of(rows.begin(), rows.end(), [](const TopicCursor& row) { return row.name == "c1"; }));
}

TEST_CASE("Cursors read back as they were written, and what is none is refused") {
  const std::vector<TopicCursor> rows{cursor("a", 3),
                                      {"b", "venue/paper", UINT64_MAX, true, 1, UINT64_MAX, "md.*,risk.*", Time{-4}}};
  CHECK(cursors_of(cursors_text(rows)) == rows);
  CHECK_THROWS(cursors_of(""));
  CHECK_THROWS(cursors_of("{}"));
  CHECK_THROWS(cursors_of(R"({"format":2,"cursors":[]})"));
  CHECK_THROWS(cursors_of(R"({"format":1,"cursors":[{"name":"a"}]})"));
  std::vector<TopicCursor> odd{cursor("../x")};
  CHECK_THROWS(cursors_of(cursors_text(odd)));
}

TEST_CASE("As many cursors as there may be fit into what is read at once") {
  std::vector<TopicCursor> rows;
  for (std::size_t i = 0; i < CursorTable::rows_max; ++i) {
    TopicCursor row = cursor("", UINT64_MAX);
    row.name = std::string(60, 'n') + std::to_string(1'000 + i);
    row.shard = std::string(64, 's');
    row.epoch = row.mark = UINT64_MAX;
    row.topics = std::string(8 * 65, '*');
    rows.push_back(row);
  }
  CHECK(cursors_of(cursors_text(rows)).size() == rows.size());
}

#include "node/views/topics/cursor_keeper.hpp"

#include <spdlog/spdlog.h>

#include <future>

#include "node/core/failure.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

TopicCursor cursor(const std::string& name, Offset offset = 0) { return {name, "demo", 1, false, offset, 1, "order.*", Time{1}}; }

}  // namespace

TEST_CASE("A cursor that was made, acknowledged, moved or dropped is on the disk when that returns") {
  TemporaryDirectory directory;
  const auto file = directory.path() / "cursors.json";
  const auto on_disk = [&] { return cursors_of(read_file(file)); };
  CursorKeeper keeper(file);
  keeper.make(cursor("a", 2));
  CHECK(on_disk() == keeper.cursors());
  keeper.acknowledge("a", "demo", 1, 7, 3, Time{2});
  keeper.await_disk();
  CHECK(on_disk().front().offset == 7);
  keeper.move("a", "demo", 4, 3, Time{3});
  CHECK(on_disk().front().offset == 4);
  {
    CursorKeeper again(directory.path() / "cursors.json");
    CHECK(again.find("a", "demo")->offset == 4);
    CHECK(again.find("a", "demo")->epoch == 2);
  }
  keeper.drop("a", "demo", Time{4});
  CHECK(on_disk().front().gone);
  CHECK_FALSE(keeper.find("a", "demo"));
  CHECK_THROWS_WITH(keeper.drop("a", "demo", Time{4}),
                    "no cursor 'a' exists for shard demo. List cursors with tally topic cursors");
}

TEST_CASE("What was acknowledged last is on the disk when the keeper has ended") {
  TemporaryDirectory directory;
  {
    CursorKeeper keeper(directory.path() / "cursors.json");
    keeper.make(cursor("a"));
    for (Offset offset = 1; offset <= 1'000; ++offset) keeper.acknowledge("a", "demo", 1, offset, offset, Time{1});
  }
  CHECK(CursorKeeper(directory.path() / "cursors.json").find("a", "demo")->offset == 1'000);
}

TEST_CASE("A file that cannot be read is kept aside, and keeps no node from starting") {
  spdlog::set_level(spdlog::level::off);
  TemporaryDirectory directory;
  const auto file = directory.path() / "cursors.json";
  write_file_atomically(file, "{\"format\":1,\"curs");
  CursorKeeper keeper(file);
  CHECK(keeper.cursors().empty());
  CHECK(read_file(file.string() + ".damaged") == "{\"format\":1,\"curs");
  keeper.make(cursor("a"));
  CHECK(cursors_of(read_file(file)).size() == 1);
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("A disk that refuses keeps nobody: who wants it durable is told, and the cursor stands in memory") {
  spdlog::set_level(spdlog::level::off);
  TemporaryDirectory directory;
  CursorKeeper keeper(directory.path() / "missing" / "cursors.json");
  CHECK_THROWS_AS(keeper.make(cursor("a")), Failure);
  CHECK(keeper.find("a", "demo"));
  std::filesystem::create_directory(directory.path() / "missing");
  keeper.await_disk();
  CHECK(cursors_of(read_file(directory.path() / "missing" / "cursors.json")).size() == 1);
  spdlog::set_level(spdlog::level::warn);
}

TEST_CASE("What changes is passed on, and what is passed on is taken") {
  TemporaryDirectory directory;
  CursorKeeper there(directory.path() / "there.json");
  CursorKeeper here(directory.path() / "here.json", [&](const std::string& rows) { there.take(rows); });
  here.make(cursor("a"));
  here.acknowledge("a", "demo", 1, 9, 1, Time{2});
  const auto heard = [&](Offset offset) {
    for (int tries = 0; tries < 4'000; ++tries) {
      if (const auto row = there.find("a", "demo"); row && row->offset == offset) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return false;
  };
  CHECK(heard(9));
  CHECK_THROWS(there.take("nonsense"));
  there.drop("a", "demo", Time{3});
  here.take(cursors_text({{"a", "demo", 9, false, 30, 1, "order.*", Time{1}}}));
  here.pass_all_on();
  CHECK(heard(30));
}

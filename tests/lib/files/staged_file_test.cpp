// Tests of staged files, which are written under a temporary name and then replace their target.
#include "files/staged_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <system_error>

#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

void write(const fs::path& file, const char* line) {
  StagedFile out(file);
  out.line(line);
  out.finish();
  out.commit();
}

}  // namespace

TEST_CASE("A staged file appears only when it is complete, and the old file stays until then") {
  const TemporaryDirectory place;
  const fs::path file = place.path() / "rows.csv";
  write(file, "one");
  {
    StagedFile out(file);
    out.line("half");
  }
  CHECK(read_file(file) == "one\n");
  CHECK(std::distance(fs::directory_iterator(place.path()), fs::directory_iterator()) == 1);
  CHECK_THROWS_AS(StagedFile(place.path() / "nowhere" / "rows.csv"), std::system_error);
}

TEST_CASE("Writing follows a symbolic link, and does not replace a pipe") {
  const TemporaryDirectory place;
  const fs::path file = place.path() / "rows.csv", link = place.path() / "link", pipe = place.path() / "pipe";
  write(file, "one");
  fs::create_symlink(file, link);
  write(link, "two");
  CHECK(fs::is_symlink(link));
  CHECK(read_file(file) == "two\n");

  REQUIRE(::mkfifo(pipe.c_str(), 0600) == 0);
  const int reader = ::open(pipe.c_str(), O_RDWR | O_NONBLOCK);
  write(pipe, "three");
  CHECK(fs::is_fifo(pipe));
  std::array<char, 16> read{};
  CHECK(::read(reader, read.data(), read.size()) == 6);
  ::close(reader);
}

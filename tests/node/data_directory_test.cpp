// Tests of a data directory's permissions, its lock, and the files in accounts/.
#include "node/config/data_directory.hpp"

#include <sys/stat.h>

#include <fstream>
#include <thread>

#include "node/account/access/node_access.hpp"
#include "node/account/account_node.hpp"
#include "node/core/failure.hpp"
#include "node/storage/directory_lock.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/places.hpp"
#include "tests/support/skip.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

unsigned mode_of(const fs::path& path) {
  struct stat facts {};
  REQUIRE(::stat(path.c_str(), &facts) == 0);
  return facts.st_mode & 0777;
}

void make_open(const fs::path& directory) {
  fs::create_directories(directory);
  fs::permissions(directory, fs::perms(0755), fs::perm_options::replace);
}

}  // namespace

TEST_CASE("A data directory is made private to its owner, but a directory with other content is left unchanged") {
  TemporaryDirectory directory;
  make_directory({directory.path() / "new"});
  CHECK(mode_of(directory.path() / "new") == 0700);
  make_open(directory.path() / "mounted" / "lost+found");
  make_open(directory.path() / "mounted");
  make_directory({directory.path() / "mounted"});
  CHECK(mode_of(directory.path() / "mounted") == 0700);
  make_open(directory.path() / "old" / "journal");
  make_open(directory.path() / "old");
  make_directory({directory.path() / "old"});
  CHECK(mode_of(directory.path() / "old") == 0700);
  make_open(directory.path() / "home" / "pictures");
  make_open(directory.path() / "home");
  make_directory({directory.path() / "home"});
  CHECK(mode_of(directory.path() / "home") == 0755);
}

TEST_CASE("Running as root in another user's directory changes no ownership or permissions") {
  if (::geteuid() != 0) {
    skip_test("needs root");
    return;
  }
  TemporaryDirectory directory;
  const fs::path other_users_directory = directory.path() / "theirs";
  make_open(other_users_directory);
  REQUIRE(::chown(other_users_directory.c_str(), 12'345, 12'345) == 0);
  make_private_directory(other_users_directory);
  CHECK(mode_of(other_users_directory) == 0755);
  fs::permissions(directory.path(), fs::perms(0711), fs::perm_options::replace);
  struct stat facts {};
  {
    const AsOwnerOf owner(other_users_directory);
    std::thread([&] { std::ofstream(other_users_directory / "file") << "text"; }).join();
  }
  REQUIRE(::stat((other_users_directory / "file").c_str(), &facts) == 0);
  CHECK(facts.st_uid == 12'345);
  std::ofstream(directory.path() / "mine") << "text";
  REQUIRE(::stat((directory.path() / "mine").c_str(), &facts) == 0);
  CHECK(facts.st_uid == 0);
}

TEST_CASE("A starting node holds the directory lock until it releases it") {
  TemporaryDirectory directory;
  const DataDirectory data{directory.path()};
  CHECK_FALSE(DirectoryLock::is_taken(data));
  {
    const DirectoryLock turn(data);
    CHECK(DirectoryLock::is_taken(data));
    CHECK(DirectoryLock::is_taken(data));  // checking does not affect the lock
  }
  CHECK_FALSE(DirectoryLock::is_taken(data));
}

TEST_CASE("Without --data and --profile, a node starts from the profile copy in the default data directory") {
  TemporaryDirectory directory;
  struct WorkingDirectory {
    fs::path before = fs::current_path();
    ~WorkingDirectory() { fs::current_path(before); }
  } restored;
  fs::current_path(directory.path());
  std::string profile = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
  fs::create_directory("cfg");
  write_file_atomically(directory.path() / "cfg/default.yaml", profile);
  const auto replace = [&](const std::string& from, const std::string& to) {
    profile.replace(profile.find(from), from.size(), to);
  };
  replace("leverageMax: 5", "leverageMax: 3");
  replace("dataDirectory: data", "dataDirectory: elsewhere");  // the copy must not redirect the node
  write_file_atomically(directory.path() / "strict.yaml", profile);
  start_node({"data", "strict.yaml"}, "test");

  CHECK(start_node({}, "test")->profile().limits.leverage_max.value().text() == "3");
  CHECK(read_file("data/profile.yaml") == profile);
  CHECK_FALSE(fs::exists("elsewhere"));
}

TEST_CASE("Profile copies and editor backup files do not count as accounts") {
  TemporaryDirectory directory;
  const DataDirectory data{directory.path()};
  const std::string profile = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
  keep_account_profile(data, profile);
  for (const char* copy : {"demo.old.yaml", "demo (copy).yaml", ".#demo.yaml", ".demo.yaml"})
    write_file_atomically(data.accounts() / copy, profile);
  write_file_atomically(data.accounts() / "broken.yaml", "account: [");  // an invalid profile still counts as an account
  std::size_t left_out = 0;
  const auto listed_accounts = accounts_kept(data, [&](const fs::path&) { ++left_out; });
  CHECK(listed_accounts == std::vector{Symbol("broken"), Symbol("demo")});
  CHECK(left_out == 4);
}

// Tests of tally and tallyd on a disk that another program has filled.
#include <sys/mount.h>

#include <fstream>

#include "app/exit_code.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/control/control_client.hpp"
#include "node/core/child_process.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/eventually.hpp"
#include "tests/support/places.hpp"
#include "tests/support/skip.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

struct SmallDisk {
  SmallDisk() {
    fs::create_directory(disk);
    mounted = ::mount("tmpfs", disk.c_str(), "tmpfs", 0, "size=200m") == 0;
    std::string text = read_file(TALLY_SOURCE_DIR "/cfg/default.yaml");
    const std::size_t reserve = text.find("diskReserveMb:");
    text.replace(reserve, text.find('\n', reserve) - reserve, "diskReserveMb: 1");
    write_file_atomically(profile, text);
  }
  ~SmallDisk() {
    if (mounted) ::umount2(disk.c_str(), MNT_DETACH);
  }

  void fill() const {
    std::ofstream filler(disk / "filler", std::ios::binary);
    const std::string block(std::size_t{1} << 20, '\0');
    while (filler << block) continue;
  }
  Ended run(const std::string& command) const { return run_command(TALLY_BINARY_DIR "/" + command, root.path()); }
  Ended tally(const std::string& arguments) const { return run("tally " + arguments + " --data " + data.path.string()); }

  // The deposits of the first investor in a restored backup.
  std::string deposits_after_backup() const {
    const std::string backup = (root.path() / "backup").string(), restored = " --data " + (root.path() / "restored").string();
    const Ended backup_result = tally("backup --to " + backup);
    INFO(backup_result.err);
    REQUIRE(backup_result.code == exit_done);
    REQUIRE(run("tally restore --from " + backup + restored).code == exit_done);
    return std::string(run("tally statement --json" + restored).parsed().at("investors").at(0).at("deposits").as_string());
  }

  TemporaryDirectory root;
  const fs::path disk = root.path() / "disk";
  const fs::path profile = root.path() / "profile.yaml";
  const DataDirectory data{disk / "data"};
  bool mounted = false;
};

}  // namespace

TEST_CASE("On a full disk, reading commands and a backup to another disk work, and writing is refused") {
  const SmallDisk small;
  if (!small.mounted) {
    skip_test("commands on a full disk (no right to mount a tmpfs)");
    return;
  }
  REQUIRE(small.tally("investor deposit ann 100 --profile " + small.profile.string()).code == exit_done);

  SECTION("the node is stopped") {
    small.fill();
    const std::string exported = "journal export " + (small.root.path() / "export").string();
    for (const char* command : {"statement", "order list", "journal verify", "replay --verify", exported.c_str()}) {
      CAPTURE(command);
      CHECK(small.tally(command).code == exit_done);
    }
    CHECK(small.deposits_after_backup() == "100");
    for (const Ended& refused : {small.tally("investor deposit ann 1"), small.run("tallyd --data " + small.data.path.string())}) {
      CHECK(refused.code == exit_refused);
      CHECK(refused.err.find("is full") != std::string::npos);
    }
    fs::remove(small.disk / "filler");
    CHECK(small.tally("investor deposit ann 1").code == exit_done);
  }
  SECTION("the node is running") {
    const ChildProcess node({TALLY_BINARY_DIR "/tallyd", "--data", small.data.path.string()}, small.root.path() / "node.log");
    REQUIRE(eventually([&] { return ControlClient::connect(small.data.socket()).has_value(); }));
    REQUIRE(small.tally("investor deposit ann 5").code == exit_done);
    small.fill();
    CHECK(small.deposits_after_backup() == "105");
    CHECK(ControlClient::connect(small.data.socket()));
  }
}

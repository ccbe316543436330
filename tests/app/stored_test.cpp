// Tests of the programs with damaged caches, damaged profiles and full disks. Corruption must never change a result, and a failed
// write must be reported.
#include <fstream>

#include "app/exit_code.hpp"
#include "persistence/atomic_file.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace fs = std::filesystem;

namespace {

class Account {
 public:
  Account() {
    REQUIRE(tally("investor deposit ada 5000 --profile " TALLY_SOURCE_DIR "/cfg/default.yaml").code == 0);
    REQUIRE(
        tally("subscription add ada-btc --investor ada --source trend --product BTC-USD --capital 1000 --risk 0.5 --leverage 2")
            .code == 0);
  }
  Ended tally(const std::string& arguments) const {
    return shell(TALLY_BINARY_DIR "/tally " + arguments + " --data " + data().string());
  }
  // Runs tally with its standard output redirected to `where`.
  Ended tally_to(const std::string& where, const std::string& arguments) const {
    return shell("sh -c '" TALLY_BINARY_DIR "/tally " + arguments + " --data " + data().string() + " > " + where + "'");
  }
  fs::path data() const { return place_.path() / "data"; }

 private:
  Ended shell(const std::string& command) const { return run_command(command, place_.path()); }
  TemporaryDirectory place_;
};

void flip(const fs::path& file, std::size_t at) {
  std::string bytes = read_file(file);
  bytes.at(at) = static_cast<char>(bytes[at] ^ 4);
  std::ofstream(file, std::ios::binary) << bytes;
}

}  // namespace

TEST_CASE("A command fails if its output cannot be written") {
  const Account account;
  for (const char* command : {"statement", "statement --ledger", "statement --json", "journal stats", "journal tail",
                              "journal verify", "risk show", "order list", "investor deposit ada 1"}) {
    CAPTURE(command);
    const Ended ended = account.tally_to("/dev/full", command);
    CHECK(ended.code == exit_failed);
    CHECK(ended.err.find("could not be written") != std::string::npos);
    CHECK(ended.err.find("to standard output") != std::string::npos);
    CHECK(account.tally_to("/dev/null", command).code == 0);
  }
}

TEST_CASE("One flipped byte anywhere in the cache does not change a command's output") {
  const Account account;
  for (int i = 0; i < 3; ++i) REQUIRE(account.tally("investor deposit ada 10").code == 0);
  const std::string good = account.tally("statement --json").out;
  const fs::path cache = account.data() / "journal/cache", kept = account.data() / "kept";
  fs::copy(cache, kept, fs::copy_options::recursive);
  std::size_t tried = 0;
  for (const auto& file : fs::directory_iterator(kept)) {
    if (file.file_size() < 100 || file.path().filename().string().starts_with("OPTIONS")) continue;
    for (const int part : {2, 5, 9}) {
      CAPTURE(file.path().filename(), part);
      fs::remove_all(cache);
      fs::copy(kept, cache, fs::copy_options::recursive);
      flip(cache / file.path().filename(), file.file_size() * static_cast<std::size_t>(part) / 10);
      const Ended finished = account.tally("statement --json");
      CHECK(finished.code == 0);
      CHECK(finished.out == good);
      ++tried;
    }
  }
  CHECK(tried >= 6);
}

TEST_CASE("A corrupted profile is refused, but an edited profile is applied and reported at the start") {
  const Account account;
  const fs::path profile = account.data() / "profile.yaml";
  const std::string text = read_file(profile);
  const std::size_t limit = text.find("leverageMax: 5");
  REQUIRE(limit != std::string::npos);
  const auto written = fs::last_write_time(profile);
  std::string changed = text;
  changed[limit + 13] = '7';  // one bit
  { std::ofstream(profile, std::ios::binary) << changed; }
  fs::last_write_time(profile, written);
  const Ended refused = account.tally("investor deposit ada 1");
  CHECK(refused.code == exit_usage);
  CHECK(refused.err.find("profile.yaml: the file is corrupt") != std::string::npos);

  fs::last_write_time(profile, written + std::chrono::seconds(1));
  const Ended taken = account.tally("investor deposit ada 1");
  CHECK(taken.code == 0);
  CHECK(taken.err.find("leverageMax 5 -> 7") != std::string::npos);
  CHECK(account.tally("investor deposit ada 1").err.empty());
}

// Backups of a node that works, and what becomes of them.
#include "app/backup/backup.hpp"

#include <sys/mount.h>

#include <atomic>
#include <boost/json.hpp>
#include <fstream>
#include <thread>

#include "app/backup/summed_files.hpp"
#include "node/core/child_process.hpp"
#include "messages/json.hpp"
#include "messages/stored.hpp"
#include "node/core/control/control_client.hpp"
#include "app/exit_code.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/ended.hpp"
#include "tests/support/places.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace json = boost::json;
namespace fs = std::filesystem;

namespace {

const Symbol account("demo");

class RunningNode {
 public:
  RunningNode(const DataDirectory& data, const fs::path& log)
      : process_({TALLY_BINARY_DIR "/tallyd", "--data", data.path.string()}, log) {
    for (int tries = 0; tries < 3'000 && !ControlClient::connect(data.socket()); ++tries)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    REQUIRE(ControlClient::connect(data.socket()));
  }
  ChildProcess& process() { return process_; }

 private:
  ChildProcess process_;
};

struct World {
  World() {
    make_directory(data);
    fs::copy_file(TALLY_SOURCE_DIR "/cfg/default.yaml", data.profile());
  }
  Ended tally(const std::string& arguments) const { return run_command(TALLY_BINARY_DIR "/tally " + arguments, root.path()); }
  fs::path at(const std::string& name) const { return root.path() / name; }

  TemporaryDirectory root;
  DataDirectory data{root.path() / "data"};
};

std::uint64_t deposit(ControlClient& node, int number) {
  DepositFunds deposit;
  deposit.key = IdempotencyKey("d-" + std::to_string(number));
  deposit.investor = InvestorId("ada");
  deposit.amount = Money::whole(1);
  return node.ask({{"op", "submit"}, {"message", to_json(Message(deposit))}, {"producer", "test"}})
      .at("offset")
      .to_number<std::uint64_t>();
}

std::vector<std::vector<std::byte>> entries_of(const DataDirectory& data) {
  RocksDbOptions options;
  options.disk_reserve_bytes = 0;
  const RocksDbJournal journal(data.journal(), options);
  std::vector<std::vector<std::byte>> entries;
  for_each_entry(journal, account, 1, journal.committed(account),
                 [&](const Entry& entry) { store_entry(entry, entries.emplace_back()); });
  return entries;
}

int code_of(const std::function<void()>& does) {
  try {
    does();
    return exit_done;
  } catch (const Failure& failed) {
    UNSCOPED_INFO(failed.what());
    return exit_code_of(failed);
  }
}

}  // namespace

TEST_CASE("A backup of a node under load restores to exactly what was committed, as another node, which goes on from there") {
  const World world;
  std::vector<std::uint64_t> acknowledged;
  {
    RunningNode node(world.data, world.at("log"));
    std::atomic<std::uint64_t> newest{0};
    std::atomic<bool> enough{false};
    std::thread load([&] {
      auto client = ControlClient::connect(world.data.socket());
      for (int number = 0; !enough; ++number) newest = deposit(*client, number);
    });
    for (int round = 0; round < 3; ++round) {
      while (newest < 50u * (round + 1)) std::this_thread::yield();
      acknowledged.push_back(newest);
      const auto report = make_backup(world.data, world.at("backup" + std::to_string(round)));
      CHECK(report.shards.size() == 2);   // the account and its venue
    }
    enough = true;
    load.join();
  }
  const auto whole = entries_of(world.data);
  for (int round = 0; round < 3; ++round) {
    const DataDirectory restored{world.at("restored" + std::to_string(round))};
    restore_backup(world.at("backup" + std::to_string(round)), restored);
    CHECK(replication::node_identity(restored.journal()) != replication::node_identity(world.data.journal()));
    const auto entries = entries_of(restored);
    CHECK(entries.size() >= acknowledged[round]);
    REQUIRE(entries.size() <= whole.size());
    CHECK(std::equal(entries.begin(), entries.end(), whole.begin()));
  }
  const DataDirectory last{world.at("restored2")};
  RunningNode node(last, world.at("log"));
  auto client = ControlClient::connect(last.socket());
  CHECK(deposit(*client, 1'000'000) > acknowledged.back());
  const auto starts = world.tally("topic read system.shard --json --shard demo --data " + last.path.string()).parsed_lines();
  CHECK(starts.back().at("body").at("generation").to_number<std::uint64_t>() != 0);   // so its orders have ids of their own
  CHECK(world.tally("statement --data " + last.path.string()).code == exit_done);
}

TEST_CASE("A backup of which any file has changed, is missing or is too many is refused by name, and nothing is made of it") {
  const World world;
  REQUIRE(world.tally("investor deposit ada 10 --data " + world.data.path.string()).code == exit_done);
  const fs::path backup = world.at("backup");
  make_backup(world.data, backup);
  const DataDirectory restored{world.at("restored")};
  const auto refused = [&] {
    CHECK(code_of([&] { restore_backup(backup, restored); }) == exit_differs);
    CHECK_FALSE(fs::exists(restored.path));
  };
  std::vector<fs::path> files;
  for (const fs::directory_entry& file : fs::recursive_directory_iterator(backup))
    if (file.is_regular_file()) files.push_back(file.path());
  REQUIRE(files.size() > 6);
  for (const fs::path& file : files) {
    const std::string content = read_file(file);
    CAPTURE(file);
    for (const std::size_t at : {std::size_t{0}, content.size() / 2, content.size() - 1}) {
      if (content.empty()) continue;
      std::string damaged = content;
      damaged[at] = static_cast<char>(damaged[at] ^ 4);
      write_file_atomically(file, damaged);
      refused();
    }
    fs::remove(file);
    if (file.filename() != SummedFiles::list_name) refused();
    write_file_atomically(file, content);
  }
  write_file_atomically(backup / "more", "");
  refused();
  fs::remove(backup / "more");
  for (const char* of_file_manager : {".DS_Store", "desktop.ini"}) write_file_atomically(backup / of_file_manager, "");
  CHECK(code_of([&] { restore_backup(backup, restored); }) == exit_done);
}

TEST_CASE("Backups and restores that are killed at any moment leave nothing under their name, or all of it") {
  const World world;
  REQUIRE(world.tally("investor deposit ada 10 --data " + world.data.path.string()).code == exit_done);
  RunningNode node(world.data, world.at("log"));
  const fs::path backup = world.at("backup");
  const DataDirectory restored{world.at("restored")};
  const auto killed_after = [&](const std::vector<std::string>& command, int milliseconds) {
    ChildProcess process(command, world.at("log"));
    std::this_thread::sleep_for(std::chrono::milliseconds(milliseconds));
    process.kill();
  };
  for (int milliseconds = 0; milliseconds < 150; milliseconds += 25) {
    killed_after({TALLY_BINARY_DIR "/tally", "backup", "--data", world.data.path.string(), "--to", backup.string()},
                 milliseconds);
    if (!fs::exists(backup)) make_backup(world.data, backup);   // in spite of what was left
    killed_after({TALLY_BINARY_DIR "/tally", "restore", "--data", restored.path.string(), "--from", backup.string()},
                 milliseconds);
    if (!fs::exists(restored.path)) restore_backup(backup, restored);
    CHECK(entries_of(restored).size() > 2);
    fs::remove_all(backup);
    fs::remove_all(restored.path);
  }
}

TEST_CASE("What cannot be backed up or restored is refused with a line and a code of its own") {
  const World world;
  REQUIRE(world.tally("investor deposit ada 10 --data " + world.data.path.string()).code == exit_done);
  const std::string data = " --data " + world.data.path.string();
  const std::string backup = world.at("backup").string();
  REQUIRE(world.tally("backup --to " + backup + data).code == exit_done);
  struct Row {
    std::string arguments;
    int code;
    std::string says;
  };
  std::vector<Row> rows = {
      {"backup --to " + backup + data, exit_refused, backup + " is not empty. Choose another directory"},
      {"backup --to " + world.at("b").string() + " --data " + world.at("nowhere").string(), exit_not_found, "no journal in"},
      {"restore --from " + backup + data, exit_refused, world.data.path.string() + " is not empty. Choose another directory"},
      {"restore --from " + world.data.path.string() + " --data " + world.at("r").string(), exit_not_found,
       "no complete backup in"},
      {"restore --from " + backup, exit_usage, "--data is required. Specify the new data directory"},
      {"backup" + data, exit_usage, "--to"},
  };
  const fs::path small = world.at("small");
  fs::create_directories(small);
  const bool mounted = ::mount("tmpfs", small.c_str(), "tmpfs", 0, "size=64k") == 0;
  if (mounted) {
    rows.push_back({"backup --to " + (small / "b").string() + data, exit_refused, "not enough disk space: "});
    rows.push_back({"restore --from " + backup + " --data " + (small / "r").string(), exit_refused, "not enough disk space: "});
  }
  for (const Row& row : rows) {
    const Ended ended = world.tally(row.arguments);
    CAPTURE(row.arguments, ended.err);
    CHECK(ended.code == row.code);
    CHECK(ended.err.starts_with("tally: "));
    CHECK(ended.err.find(row.says) != std::string::npos);
    CHECK(std::count(ended.err.begin(), ended.err.end(), '\n') == 1);
  }
  if (mounted) CHECK(fs::is_empty(small));
  if (mounted) ::umount2(small.c_str(), MNT_DETACH);
  REQUIRE(world.tally("restore --from " + backup + " --data " + world.at("r").string()).code == exit_done);
}

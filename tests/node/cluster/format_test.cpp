// The journal format that a cluster's account directory records.
#include <spdlog/spdlog.h>

#include "messages/formats.hpp"
#include "tests/node/cluster/fleet.hpp"

using namespace tally;

namespace {

void store_directory_of_format(const FleetNode& node, std::uint16_t format) {
  RocksDbJournal journal(node.data().journal());
  journal.found(AccountDirectory::shard());
  AccountDirectory(journal).raise(format);
}

}  // namespace

TEST_CASE("The first leader of a new version raises the recorded format, whatever cluster.json says the node knows") {
  spdlog::set_level(spdlog::level::off);
  const TemporaryDirectory root;
  FleetNode node(root.path() / "a", "a", true, "");
  json::value settings = json::parse(read_file(cluster_file(node.data())));
  settings.as_object()["knows"] = 6;
  write_file_atomically(cluster_file(node.data()), json::serialize(settings));
  store_directory_of_format(node, 6);

  node.start();
  REQUIRE(eventually([&] { return node.journal()->committed(AccountDirectory::shard()) == 2; }));
  CHECK(eventually([&] { return node.ask({{"op", "cluster_status"}}).at("format") == newest_format; }));
}

TEST_CASE("A node refuses a cluster that has recorded a newer format") {
  spdlog::set_level(spdlog::level::off);
  const TemporaryDirectory root;
  FleetNode node(root.path() / "a", "a", true, "");
  store_directory_of_format(node, newest_format + 1);
  CHECK_THROWS_WITH(node.start(), fmt::format("this cluster writes format {}, but this program supports only formats up to {}. "
                                              "Install the version that the other nodes run",
                                              newest_format + 1, newest_format));
}

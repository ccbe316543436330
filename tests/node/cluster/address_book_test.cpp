// The address book that the nodes of a cluster pass on: rows merge in any order.
#include "node/config/cluster_settings.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

ClusterMember member(std::uint64_t version, bool gone = false) {
  return {7, "c", "127.0.0.1:" + std::to_string(7'000 + version), consensus::Duty::voter, gone, version};
}

}  // namespace

TEST_CASE("The newest word about a node is believed, whatever comes first") {
  ClusterSettings here;
  CHECK(here.merge({member(2)}));
  CHECK_FALSE(here.merge({member(1)}));
  CHECK_FALSE(here.merge({member(2)}));
  CHECK(here.merge({member(3)}));
  CHECK(here.find(consensus::NodeId{7})->address == "127.0.0.1:7003");
}

TEST_CASE("A node that left stays gone, also where it starts again and has newer things to say") {
  ClusterSettings here, there;
  here.merge({member(2, true)});
  CHECK_FALSE(here.merge({member(9)}));
  there.merge({member(9)});
  CHECK(there.merge(here.book));
  CHECK(there.find("c") == nullptr);
}

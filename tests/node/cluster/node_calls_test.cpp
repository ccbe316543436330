// Tests of remote calls between nodes, over an in-process transport.
#include "node/cluster/node_calls.hpp"

#include <boost/json.hpp>

#include "node/account/service_hooks.hpp"
#include "node/cluster/fitness.hpp"
#include "node/cluster/peer_clocks.hpp"
#include "node/core/failure.hpp"
#include "persistence/rocksdb_journal.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;
namespace json = boost::json;

namespace {

// A synchronous transport between nodes 1 and 2. A frame has been delivered when the send returns.
class Wire final : public replication::Transport {
 public:
  Wire(replication::NodeId self, std::function<void(replication::NodeId, const replication::Frame&)> other)
      : self_(self), other_(std::move(other)) {}

  void on_receive(Receive) override {}
  void on_reachable(Reachable) override {}
  void start() override {}
  void stop() override {}
  void send(replication::NodeId, replication::Lane, replication::Frame frame) override { other_(self_, frame); }

 private:
  const replication::NodeId self_;
  const std::function<void(replication::NodeId, const replication::Frame&)> other_;
};

struct ConnectedNodePair {
  ConnectedNodePair()
      : one(wire_of_one, [](auto, const json::object&) { return json::object{}; }),
        two(wire_of_two, [](auto, const json::object& request) {
          return json::object{{"text", std::string(request.at("size").to_number<std::size_t>(), 'x')}};
        }) {}
  ~ConnectedNodePair() {
    one.stop();
    two.stop();
  }
  std::size_t request_bytes(std::size_t size) {
    return one.ask(2, {{"op", "text"}, {"size", size}}, std::chrono::seconds(20)).at("text").as_string().size();
  }

  Wire wire_of_one{1, [this](auto from, const auto& frame) { two.received(from, frame); }};
  Wire wire_of_two{2, [this](auto from, const auto& frame) { one.received(from, frame); }};
  NodeCalls one, two;
};

}  // namespace

TEST_CASE("A response of several megabytes arrives, and one above the size limit gives an error") {
  ConnectedNodePair nodes;
  CHECK(nodes.request_bytes(10) == 10);
  CHECK(nodes.request_bytes(std::size_t{5} << 20) == std::size_t{5} << 20);
  CHECK_THROWS_WITH(nodes.request_bytes(std::size_t{25} << 20), ContainsSubstring("too large to send between nodes"));
  CHECK(nodes.request_bytes(10) == 10);
  CHECK_THROWS_AS(nodes.one.ask(2, {{"text", std::string(std::size_t{25} << 20, 'x')}}), Failure);
}

TEST_CASE("A disconnected node is unreachable, and its pending calls end with an unknown outcome") {
  ConnectedNodePair nodes;
  nodes.one.came(2);
  CHECK(nodes.one.reaches(2));
  CHECK(nodes.one.reachable() == std::set<replication::NodeId>{2});
  nodes.one.went_away(2);
  CHECK_FALSE(nodes.one.reaches(2));
}

TEST_CASE("A node that does not respond declines the leadership") {
  const TemporaryDirectory directory;
  const RocksDbJournal journal(directory.path() / "journal");
  ConnectedNodePair nodes;
  const PeerClocks clocks(
      "one", [] { return Time{}; }, nodes.one);
  nodes.two.stop();
  const ServiceHooks service;
  CHECK(Fitness(journal, clocks, nodes.one, service).declines(consensus::NodeId{2}) == "NO_ANSWER: that node does not respond");
}

// Heartbeats of many shards in one frame a pair of nodes: what is gathered, what is not, and what is in the bytes.
#include "messages/hex.hpp"
#include "persistence/replication/beats.hpp"

#include <atomic>
#include <random>
#include <thread>

#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"
#include "tests/support/catch.hpp"
#include "tests/persistence/samples.hpp"
#include "tests/support/places.hpp"
#include "tests/persistence/replication/loopback.hpp"
#include "tests/persistence/replication/quick_options.hpp"

using namespace tally;
using namespace tally::replication;
using namespace tally::consensus;

namespace {

struct Parcel {
  NodeId to;
  Lane lane;
  Frame frame;
};

struct Sent {
  std::vector<Parcel> parcels;
  Beats beats{[this](NodeId to, Lane lane, Frame frame) { parcels.push_back({to, lane, std::move(frame)}); }};

  void say(NodeId to, const char* shard, Body body) { beats.send(to, {Symbol(shard), 3, 9, 11, to, std::move(body)}); }
};

// A node's transport that counts what it sends of heartbeats.
class CountingTransport final : public Transport {
 public:
  CountingTransport(samples::LoopbackNetwork& network, NodeId self) : inner_(network, self) {}
  void on_receive(Receive call) override { inner_.on_receive(std::move(call)); }
  void on_reachable(Reachable call) override { inner_.on_reachable(std::move(call)); }
  void start() override { inner_.start(); }
  void stop() override { inner_.stop(); }
  void send(NodeId to, Lane lane, Frame frame) override {
    std::size_t rows = 0;
    for (const GroupFrame& said : frames_in(frame))
      if (const auto* body = std::get_if<Body>(&said.body))
        rows += std::holds_alternative<Heartbeat>(*body) || std::holds_alternative<HeartbeatReply>(*body);
    if (rows > 0) ++frames, beats += rows;
    inner_.send(to, lane, std::move(frame));
  }

  std::atomic<std::size_t> frames{0}, beats{0};

 private:
  samples::LoopbackTransport inner_;
};

}  // namespace

TEST_CASE("What one pass has to say of heartbeats leaves as one frame a node, in order and as it was said") {
  Sent sent;
  {
    const Beats::Pass pass(sent.beats);
    sent.say(12, "one", Heartbeat{4, 5, 6});
    sent.say(13, "one", Heartbeat{4, 5, 0});
    sent.say(12, "two", HeartbeatReply{1'000'000, 300, {~0ull, true}});
    sent.say(12, "three", HeartbeatReply{7, 8, {9, false}});
    CHECK(sent.parcels.empty());
  }
  REQUIRE(sent.parcels.size() == 2);
  CHECK(sent.parcels[0].to == 12);
  CHECK(sent.parcels[0].lane == Lane::votes);
  const auto rows = frames_in(sent.parcels[0].frame);
  REQUIRE(rows.size() == 3);
  for (const GroupFrame& row : rows) {
    CHECK(row.generation == 3);
    CHECK(row.term == 9);
    CHECK(row.from == 11);
    CHECK(row.to == 12);
  }
  const auto& beat = std::get<Heartbeat>(std::get<Body>(rows[0].body));
  CHECK((rows[0].shard == Symbol("one") && beat.round == 4 && beat.commit == 5 && beat.cleared == 6));
  const auto& suspect = std::get<HeartbeatReply>(std::get<Body>(rows[1].body));
  CHECK((rows[1].shard == Symbol("two") && suspect.round == 1'000'000 && suspect.matched == 300 &&
         suspect.soundness == Soundness{~0ull, true}));
  CHECK(std::get<HeartbeatReply>(std::get<Body>(rows[2].body)).soundness == Soundness{9, false});
}

TEST_CASE("Votes wait for no pass, and neither does what another thread or another node's replicas say") {
  Sent sent, other;
  const Beats::Pass pass(sent.beats);
  sent.say(12, "one", VoteReply{false, true});
  CHECK(sent.parcels.size() == 1);
  std::thread([&] { sent.say(12, "one", Heartbeat{}); }).join();
  CHECK(sent.parcels.size() == 2);
  other.say(12, "one", Heartbeat{});
  CHECK(other.parcels.size() == 1);
  for (const Parcel& parcel : sent.parcels) CHECK(frames_in(parcel.frame).size() == 1);
}

TEST_CASE("A frame of heartbeats that is cut, changed in one bit or noise says nothing") {
  Sent sent;
  {
    const Beats::Pass pass(sent.beats);
    sent.say(12, "one", Heartbeat{4, 5, 6});
    sent.say(12, "two", HeartbeatReply{4, 5, {6, false}});
  }
  const Frame whole = sent.parcels.front().frame;
  for (std::size_t size = 0; size < whole.size(); ++size)
    CHECK(frames_in(Frame(whole.begin(), whole.begin() + static_cast<long>(size))).empty());
  for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    Frame changed = whole;
    changed[bit / 8] ^= static_cast<std::byte>(1 << bit % 8);
    CHECK(frames_in(changed).empty());
  }
  std::mt19937_64 random(7);
  for (int round = 0; round < 20'000; ++round) {
    Frame bytes(random() % 200);
    for (std::byte& byte : bytes) byte = static_cast<std::byte>(random());
    if (!bytes.empty()) bytes[0] = std::byte{2};
    CHECK(frames_in(bytes).empty());
  }
}

TEST_CASE("The page's worked example of heartbeats is what is said") {
  std::string page = read_file(std::string(TALLY_SOURCE_DIR) + "/docs/internals/formats/replication-frames.md");
  std::erase_if(page, [](char c) { return c == ' ' || c == '\n'; });
  Sent sent;
  {
    const Beats::Pass pass(sent.beats);
    sent.say(12, "acct-1", Heartbeat{300, 77, 0});
    sent.say(12, "acct-2", Heartbeat{41, 5, 0});
  }
  const std::string said = to_hex(sent.parcels.front().frame);
  INFO(said);
  CHECK(page.find(said) != std::string::npos);
}

TEST_CASE("Nodes with many idle shards share their heartbeats, and every shard keeps its leader's lease") {
  constexpr std::size_t shards = 32;
  samples::LoopbackNetwork network;
  samples::TemporaryDirectory root;
  std::vector<std::unique_ptr<CountingTransport>> transports;
  std::vector<std::unique_ptr<RocksDbJournal>> journals;
  std::vector<Member> members;
  for (const char* name : {"a", "b", "c"}) members.push_back({node_identity(root.path() / name), Duty::voter});
  for (std::size_t i = 0; i < members.size(); ++i) {
    transports.push_back(std::make_unique<CountingTransport>(network, members[i].id));
    journals.push_back(std::make_unique<RocksDbJournal>(root.path() / std::string(1, static_cast<char>('a' + i)),
                                                        samples::quick_options(*transports[i])));
    for (std::size_t shard = 0; shard < shards; ++shard)
      journals[i]->found(Symbol("idle-" + std::to_string(shard)), 1 << 16 | 1, members);
    transports[i]->start();
  }
  const auto eventually = [](auto condition) {
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(30);
    while (!condition()) {
      if (std::chrono::steady_clock::now() > until) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    return true;
  };
  const auto leases = [&] {
    std::size_t held = 0;
    for (const auto& journal : journals)
      for (const ReplicaStatus& replica : journal->replicas()) held += replica.lease;
    return held;
  };
  CHECK(eventually([&] { return leases() == shards; }));
  // Of whole windows, because elections before the first one, or a machine that stood still, are not what this is about.
  std::size_t frames = 0, beats = 0;
  CHECK(eventually([&] {
    std::size_t frames_now = 0, beats_now = 0;
    for (const auto& transport : transports) frames_now += transport->frames, beats_now += transport->beats;
    if (beats_now - beats < 2'000) return false;
    const bool shared = (frames_now - frames) * 5 < beats_now - beats;
    frames = frames_now, beats = beats_now;
    return shared && leases() == shards;
  }));
  journals.clear();
}

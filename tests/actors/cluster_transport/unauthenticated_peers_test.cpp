// Tests of cluster connections that never authenticate.
#include <arpa/inet.h>
#include <poll.h>
#include <sys/socket.h>

#include "actors/host/cluster/sockets.hpp"
#include "actors/host/cluster/pending_handshakes.hpp"
#include "tests/actors/cluster_transport/node.hpp"

using namespace tally;
using namespace tally::cluster;

namespace {

struct ConnectedSockets {
  ConnectedSockets() {
    int ends[2];
    REQUIRE(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0);
    here = Socket(ends[0]);
    there = Socket(ends[1]);
  }
  bool ended() const {
    pollfd file{there.fd(), POLLIN, 0};
    return ::poll(&file, 1, 0) == 1;
  }
  Socket here, there;
};

}  // namespace

TEST_CASE("If all handshake slots are taken, the address with the most slots loses its oldest connection") {
  PendingHandshakes unauthenticated;
  std::vector<std::unique_ptr<ConnectedSockets>> pairs;
  const auto enter = [&](const std::string& address) {
    pairs.push_back(std::make_unique<ConnectedSockets>());
    return unauthenticated.enter(address, pairs.back()->here.duplicate());
  };
  REQUIRE(enter("10.0.0.2"));
  for (std::size_t n = 1; n < PendingHandshakes::places_max; ++n) REQUIRE(enter("10.0.0.9"));
  for (const auto& pair : pairs) CHECK_FALSE(pair->ended());
  REQUIRE(enter("10.0.0.3"));
  CHECK_FALSE(pairs[0]->ended());
  CHECK(pairs[1]->ended());
  CHECK_FALSE(pairs[2]->ended());
  CHECK_FALSE(pairs.back()->ended());
  // The threads of evicted connections end soon, but their number is bounded too.
  while (pairs.size() < PendingHandshakes::all_max) REQUIRE(enter("10.0.0.9"));
  CHECK_FALSE(enter("10.0.0.9"));
  unauthenticated.leave(2);
  CHECK(enter("10.0.0.4"));
}

TEST_CASE("Peers can connect despite any number of unauthenticated connections, and a slow handshake times out") {
  Directory files;
  create_authority(files / "ca", "test", valid_for(10));
  for (const NodeId id : {1, 2}) issue_certificate(files / "ca", id, files / std::to_string(id), valid_for(5));
  TestNode one(secure(1, files / "1"));
  std::vector<Socket> silent;
  for (int n = 0; n < 40; ++n) silent.push_back(connected(one.address(), std::chrono::seconds(5), true));
  const Socket dripping = connected(one.address(), std::chrono::seconds(5), true);

  TransportSettings settings = secure(2, files / "2");
  settings.peers[1] = one.address();
  TestNode two(settings);
  CHECK(eventually([&] { return one.reaches(2) && two.reaches(1); }, std::chrono::seconds(5)));

  // Send the start of a valid ClientHello one byte at a time. The bytes must not extend the handshake's timeout.
  const std::string hello("\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03", 11);
  const auto began = std::chrono::steady_clock::now();
  for (std::size_t at = 0; at < 100 && ::send(dripping.fd(), &hello[at % hello.size()], 1, MSG_NOSIGNAL) == 1; ++at)
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(6));
}

// A node and a broker or venue process of different releases.
#include <future>

#include "actors/host/live/build_version.hpp"
#include "tests/node/venue_process/played_venue.hpp"

using namespace tally;
using namespace tally::test;

TEST_CASE("A venue refuses the login of another release, and the account's session stays open") {
  VenueAtHome venue(venue_test_profile());
  RawClient current(venue.server.address(), login_of("a"));
  const auto [stated, release] =
      GENERATE(table<std::string, std::string>({{R"("protocol":1)", "0.5.0 or earlier"}, {R"("release":"99.0.0")", "99.0.0"}}));
  RawClient other(venue.server.address());
  other.say_text(R"({"op":"login","account":"demo","node":"b","term":9,"cancel_on_disconnect":true,)" + stated + '}');
  const auto failed = other.next<venue_protocol::Failed>();
  REQUIRE(failed);
  CHECK(failed->login_refused);
  CHECK(failed->error.contains(std::string("runs Tallystick ") + build_version + ", but the node runs " + release));
  current.say(venue_protocol::Ping{});
  CHECK(current.next<venue_protocol::Pong>());
}

TEST_CASE("A node reports a broker process that predates the release check, with both releases") {
  LineSocket listener = LineSocket::listen_tcp("127.0.0.1:0");
  auto serving = std::async(std::launch::async, [&] {
    for (;;) {
      LineSocket client(::accept4(listener.fd(), nullptr, nullptr, SOCK_CLOEXEC));
      if (client.fd() < 0) return;
      if (client.read_line(venue_protocol::request_bytes_max))
        client.write_line(R"({"op":"failed","error":"protocol is missing"})");
    }
  });
  OneOrder account(listener.local_address());
  const std::string expected = std::string("runs Tallystick 0.5.0 or earlier, but the node runs ") + build_version;
  CHECK(eventually([&] { return account.node->venue_refusal().contains(expected); }));
  CHECK(eventually([&] {
    return std::ranges::any_of(account.all<AlertTriggered>(), [&](const AlertTriggered& alert) {
      return alert.rule == RuleId("VENUE_REFUSED") && alert.text.contains(expected);
    });
  }));
  CHECK_FALSE(account.node->venue_connected());
  account.node.reset();
  listener.shut_down();
  serving.get();
}

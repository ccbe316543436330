// The request for a venue's clock, if it gets no response.
#include <sys/socket.h>

#include <future>

#include "node/venue/venue_queries.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A venue that ignores the clock request but responds to a ping has no clock, and a silent one is tried again") {
  const bool responds_to_ping = GENERATE(true, false);
  LineSocket listener = LineSocket::listen_tcp("127.0.0.1:0");
  auto serving = std::async(std::launch::async, [&] {
    for (;;) {
      LineSocket client(::accept4(listener.fd(), nullptr, nullptr, SOCK_CLOEXEC));
      if (client.fd() < 0) return;
      while (const auto line = client.read_line(venue_protocol::request_bytes_max))
        if (responds_to_ping && std::holds_alternative<venue_protocol::Ping>(venue_protocol::read_to_venue(*line)))
          client.write_line(venue_protocol::text_of(venue_protocol::FromVenue(venue_protocol::Pong{})));
    }
  });
  const ClockReply reply = VenueQueries(listener.local_address()).clock();
  listener.shut_down();
  serving.get();
  CHECK(reply.status == (responds_to_ping ? QueryStatus::unsupported : QueryStatus::try_again));
}

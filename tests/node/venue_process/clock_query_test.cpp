// The request for a venue's clock, if it gets no response.
#include "node/venue/venue_queries.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("A venue that does not respond to the clock request is tried again") {
  const LineSocket listener = LineSocket::listen_tcp("127.0.0.1:0");
  CHECK(VenueQueries(listener.local_address()).clock().status == QueryStatus::try_again);
}

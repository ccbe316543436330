// The kind of venue that an account trades at: simulated or real.
#pragma once

#include "messages/market.hpp"

namespace tally {

// The account connected to a different venue than the last recorded one. All later trades are made there.
struct VenueConnected {
  static constexpr About about{19, 1, Layer::system, "system.venue", "venue at", all_fields, Speaker::shard, 6};
  VenueId venue;
  std::string address;     // empty if the venue runs inside the node
  bool simulated = false;  // a simulated exchange, a broker's paper account or a test network
  Time at;
};
BOOST_DESCRIBE_STRUCT(VenueConnected, (), (venue, address, simulated, at))

}  // namespace tally

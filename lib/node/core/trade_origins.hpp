// Whether an account's trades were simulated or real, as a fold of its journal. The two must never mix: simulated profit would
// become a claim on the other investors' real deposits.
#pragma once

#include <optional>

#include "messages/message.hpp"

namespace tally {

struct TradeOrigins {
  std::optional<VenueConnected> connection;  // the newest
  bool simulated = false;                    // a fill, cross or assigned drift at a simulated venue
  bool real = false;                         // the same at a real broker
  bool newest_is_simulated = false;
  // Trades from before the first VenueConnected. Among those, only fills of the simulated exchange can be classified.
  bool unclassified_fills = false;  // came from a broker adapter, which may have used a test network
  bool unclassified_crosses = false;
  VenuePermissionsReported permissions;  // the newest

  void fold(const Message& message);
};
BOOST_DESCRIBE_STRUCT(TradeOrigins, (),
                      (connection, simulated, real, newest_is_simulated, unclassified_fills, unclassified_crosses, permissions))

}  // namespace tally

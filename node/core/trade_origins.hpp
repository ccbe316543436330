// Whether an account's trades were simulated or real, computed from its journal. The two must never mix, because simulated profit
// would become a claim on the other investors' real deposits.
#pragma once

#include <optional>

#include "messages/message.hpp"

namespace tally {

struct TradeOrigins {
  std::optional<VenueConnected> connection;  // the most recent connection
  bool simulated = false;                    // a fill, internal cross or assigned reconciliation break was simulated
  bool real = false;                         // the same at a real broker
  bool newest_is_simulated = false;
  // Trades from before the first VenueConnected. Among those, only fills of the simulated exchange can be classified.
  bool unclassified_fills = false;  // came from a broker adapter, which may have used a test network
  bool unclassified_crosses = false;
  VenuePermissionsReported permissions;  // the most recent report

  void fold(const Message& message);  // applies the next journal event
};
BOOST_DESCRIBE_STRUCT(TradeOrigins, (),
                      (connection, simulated, real, newest_is_simulated, unclassified_fills, unclassified_crosses, permissions))

}  // namespace tally

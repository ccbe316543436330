// The state of one connection of a RemoteVenueLink, which its writing and its reading thread share.
#pragma once

#include "node/core/control/line_socket.hpp"
#include "node/venue/remote_venue_link.hpp"

namespace tally {

struct RemoteVenueLink::Connection {
  LineSocket socket;
  std::uint64_t next_number = 1;
  struct Written {
    Message message;
    Clock::time_point since;
    bool doubted = false;  // reported as ambiguous
  };
  std::map<std::uint64_t, Written> in_flight;  // requests awaiting a response. The link's mutex guards this and the members below
  bool welcome = false;                        // the venue has accepted the login
  bool over = false;                           // the connection has ended
  struct Split {
    Time effective_at{};
    Clock::time_point booked_at{};  // an order queued before this time has a pre-split quantity
  };
  std::map<ProductId, Split> splits{};  // the newest stock split reported in this session
  // The newest prices, held back while the account may be missing a split. Reader thread only.
  std::map<ProductId, BarObserved> held{};
  std::optional<venue_protocol::Ready> ready{};  // a lockstep response that is waiting to be written
  std::optional<VenueStateRequested> question;   // the newest state request that the venue accepted. Reader thread only
  std::uint64_t reported = 0;                    // the request number of the newest state report. Reader thread only
  bool has_state = false;                        // a complete state report has arrived since login. Reader thread only
  bool has_terms = false;                        // the broker's terms have arrived. Set before `welcome`
  // Whether and when the account's journal extract was sent, and whether it listed all orders. Writer thread only.
  bool extracted = false;
  Clock::time_point extracted_at{};
  bool extract_is_complete = false;
  Clock::time_point since = Clock::now();
  End how = End::lost;  // how the connection ended
  std::string why = "the connection ended";
};

}  // namespace tally

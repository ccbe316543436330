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
  std::map<std::uint64_t, Written> in_flight;  // written, not answered; under the link's mutex, as all below
  bool welcome = false;
  bool over = false;
  struct Split {
    Time effective_at{};
    Clock::time_point booked_at{};  // an order that was queued earlier is in old shares
  };
  std::map<ProductId, Split> splits{};           // the newest one that this session has reported
  std::map<ProductId, BarObserved> held{};       // the newest prices, while the account may lack a split; the reader's own
  std::optional<venue_protocol::Ready> ready{};  // to be written
  std::optional<VenueStateRequested> question;   // the newest one that the venue took; these two belong to the reader
  std::uint64_t reported = 0;                    // the request of the newest state
  bool has_state = false;                        // a complete one has ended the first gap; the reader's own
  bool has_terms = false;                        // set before `welcome`
  bool reads_stops = false;                      // likewise
  bool extracted = false;                        // these three belong to the writer
  Clock::time_point extracted_at{};
  bool extract_is_whole = false;
  Clock::time_point since = Clock::now();
  End how = End::lost;
  std::string why = "the connection ended";
};

}  // namespace tally

// What a node has to tell of its links: that one came or went, and once a minute how each was. Pure: what is seen, and time, go
// in.
//
// Bounded: of one link at most changes_told_max changes and one summary an interval. A link that flaps more is told of by its
// summary.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "messages/cluster.hpp"

namespace tally {

struct LinkSeen {
  std::string peer;                      // its name
  bool up = false;
  std::int64_t round_trip_ns = 0;        // the newest; 0: not measured
  std::uint64_t waiting_bytes = 0;
  std::uint64_t heartbeats_missed = 0;   // since the node began, as are the next two
  std::uint64_t changes = 0;
  std::uint64_t frames_dropped = 0;
  std::string trouble;                   // why it is down
};

class LinkWatch {
 public:
  static constexpr std::int64_t interval = 60 * ns_per_s;
  static constexpr std::uint64_t changes_told_max = 6;
  static constexpr std::size_t round_trips_max = 1'024;   // an interval; the first ones count

  explicit LinkWatch(std::string node) : node_(std::move(node)) {}

  // `elapsed`: ns of a clock that does not go back; `at`: the wall's.
  std::vector<LinkReported> look(const std::vector<LinkSeen>& links, std::int64_t elapsed, Time at);

 private:
  struct Link {
    LinkSeen last;
    LinkSeen before;                     // as the interval began
    std::int64_t since = 0;
    std::uint64_t told = 0;
    std::uint64_t waiting_bytes_max = 0;
    std::vector<std::int64_t> round_trips;
  };

  LinkReported report(LinkOccasion occasion, Link& link, std::int64_t elapsed, Time at) const;

  const std::string node_;
  std::map<std::string, Link> links_;    // of the address book: some tens
};

}  // namespace tally

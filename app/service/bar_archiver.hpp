// The writer of one account's bar archive. A leader copies from its broker process, and a follower from the leader's archive.
//
// The archive may use half of `service.barsMaxMb`. The broker process's current and previous journals may use a quarter each.
#pragma once

#include "node/config/read_service_settings.hpp"
#include "node/core/control/control_server.hpp"
#include "node/venue/bar_archive.hpp"
#include "node/venue/remote_bar_tape.hpp"

namespace tally {

class BarArchiver {
 public:
  BarArchiver(const DataDirectory& data, Symbol account)
      : data_(data), account_(account), archive_(ServiceDirectory(data, account).path, {}) {}

  // Each call copies for about a second at most. Both throw TapeUnavailable or Failure if the source is down. copy_from_broker
  // returns true if the broker process's journal is full and can be rotated now.
  bool copy_from_broker(int pid, const Journal& journal);
  void copy_from_leader(const ControlServer::Operation& ask_leader, const Journal& journal);

 private:
  void append(const std::vector<EntryPtr>& entries, const Journal& journal);
  bool should_rotate_broker_journal(const Journal& journal);

  const DataDirectory data_;
  const Symbol account_;
  BarArchive archive_;
  Offset entries_until_limit_reload_ = 0;  // entries to append before the limits are read again
  Offset size_checked_at_offset_ = 0;      // the broker journal's end when its size was last measured
  int pid_ = 0;                            // the broker process that the next three members refer to
  std::optional<RemoteBarTape> broker_;
  Offset next_offset_ = 1;
  // The venue settings that the scoreboard uses to simulate fills. They are archived before the process's first bar.
  std::vector<Message> pending_venue_settings_;
};

// The control operation `archived_bars`.
boost::json::object archived_bars(const ServiceDirectory& directory, const boost::json::object& request);

}  // namespace tally

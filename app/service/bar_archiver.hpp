// The writer of one account's bar archive. A leader copies from its broker process, and a follower from the leader's archive.
//
// Of `service.barsMaxMb`, the archive gets a half, and the process's present and previous records a quarter each.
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

  // Each call copies for about a second at most. They throw TapeUnavailable and Failure if the source is down.
  // The first returns true if the broker process's record has used up its space, and can be replaced now.
  bool copy_from_broker(int pid, const Journal& journal);
  void copy_from_leader(const ControlServer::Operation& ask_leader, const Journal& journal);

 private:
  void append(const std::vector<EntryPtr>& entries, const Journal& journal);
  bool should_renew_record(const Journal& journal);

  const DataDirectory data_;
  const Symbol account_;
  BarArchive archive_;
  Offset until_limits_ = 0;  // entries to append before the limits are read again
  Offset measured_at_ = 0;   // the record's end when its size was last measured
  int pid_ = 0;              // of the process that the next three refer to
  std::optional<RemoteBarTape> broker_;
  Offset next_ = 1;
  std::vector<Message> settings_;  // by which the scoreboard simulates fills; they precede the process's first bar
};

// The control operation `archived_bars`.
boost::json::object archived_bars(const ServiceDirectory& directory, const boost::json::object& request);

}  // namespace tally

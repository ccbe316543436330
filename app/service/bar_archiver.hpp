// The writer of one account's bar archive. A leader copies from its broker process, and a follower from the leader's archive.
#pragma once

#include "node/config/read_service_settings.hpp"
#include "node/control/control_server.hpp"
#include "node/venue/bar_archive.hpp"
#include "node/venue/remote_bar_tape.hpp"

namespace tally {

class BarArchiver {
 public:
  BarArchiver(const DataDirectory& data, Symbol account)
      : data_(data), account_(account), archive_(ServiceDirectory(data, account).path, {}) {}

  // Each call copies a bounded amount. They throw TapeUnavailable and Failure if the source is down.
  void copy_from_broker(int pid);
  void copy_from_leader(const ControlServer::Operation& ask_leader);

 private:
  const DataDirectory data_;
  const Symbol account_;
  BarArchive archive_;
  int pid_ = 0;  // of the process that the next three refer to
  std::optional<RemoteBarTape> broker_;
  Offset next_ = 1;
  std::vector<Message> settings_;  // by which the scoreboard simulates fills; they precede the process's first bar
};

// The control operation `archived_bars`.
boost::json::object archived_bars(const ServiceDirectory& directory, const boost::json::object& request);

}  // namespace tally

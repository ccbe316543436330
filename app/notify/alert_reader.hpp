// The notifier's connection to a running node: it reads the account's alerts, and keeps the cursors.
//
// Progress is stored in named journal cursors. Each destination has a cursor, which advances past an alert only after its
// delivery. One more cursor stays before the oldest open critical alert. All nodes know the cursors, so a notifier on any node
// can rebuild its state from them.
#pragma once

#include <functional>

#include "app/notify/settings.hpp"
#include "node/config/data_directory.hpp"
#include "node/core/health.hpp"
#include "node/views/topics/topic_reader.hpp"

namespace tally {

enum class NodeLeadership : std::uint8_t { leader, follower, no_leader };

// Moves the destinations' cursors of a restored data directory to `end`, where the account's journal ends. A backup's cursors
// lag behind what the lost node has sent, and its alerts may ask for something that was done long ago.
void skip_restored_alerts(const DataDirectory& restored, Symbol account, Offset end);

// All members throw Failure if the node goes down.
class AlertReader {
 public:
  // `from` is where a new destination's cursor starts.
  AlertReader(const Where& where, const NotifySettings& settings, const std::string& from);

  std::string account() const { return std::string(account_.text()); }
  NodeLeadership leadership();
  NodeHealth health();  // empty if the node cannot report it now
  // Sends a request for DeliveryWatch::take_report(). Returns its response.
  boost::json::object report(boost::json::object request);

  // Starts again at the cursors. Returns each destination's position.
  std::vector<Offset> rewind();
  // Passes on the messages that were committed since the last call, and returns how far the journal has been read.
  Offset read(const std::function<void(const Message&, Offset)>& on_message);
  // Moves the cursors forward. `before_open` is the offset before the oldest open critical alert, and `delivered` has the last
  // delivered offset of each destination.
  void save(Offset before_open, const std::vector<Offset>& delivered);

  // The alert as this investor may read it, if it concerns them.
  std::optional<AlertTriggered> for_investor(InvestorId investor, AlertTriggered alert) const;

 private:
  struct SavedCursor {
    std::string name;
    std::uint64_t epoch = 0;
    Offset offset = 0;
    std::uint64_t mark = 0;
  };

  boost::json::object try_request(const boost::json::object& request);
  void open(SavedCursor& cursor, Offset first);

  std::unique_ptr<TopicAccess> access_;
  Symbol account_;
  Offset initial_offset_ = 0;         // the starting offset for a new destination
  std::vector<SavedCursor> cursors_;  // the open-alerts cursor, followed by one per destination
  bool is_standalone_ = false;
  TopicPlace read_position_;
  std::map<std::string, InvestorId, std::less<>> owners_;  // by subscription
};

}  // namespace tally

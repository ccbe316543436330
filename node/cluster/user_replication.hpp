// Replication of the user log. Each node sends the records of its file to every other node, including records that it received. A
// record therefore reaches all nodes that are connected, even indirectly. No leader or quorum is needed.
//
// The position that a peer has confirmed is kept in memory. It is reset when either log is rewritten, which changes its epoch.
#pragma once

#include <boost/json/object.hpp>
#include <atomic>
#include <chrono>
#include <map>
#include <mutex>

#include "node/core/worker.hpp"
#include "node/storage/users/user_log.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class AddressBook;
class NodeCalls;

class UserReplication {
 public:
  // `book` and `calls` must outlive this object.
  UserReplication(const DataDirectory& data, const AddressBook& book, NodeCalls& calls)
      : log_(data), book_(book), calls_(calls) {}

  void start();
  void stop();
  void peer_connected();  // does not block

  // Sends the new records. Returns {"pending": [names of the nodes that lack a record]}. Throws as UserLog does.
  boost::json::object sync();

  // Stores the records that a peer sent. Throws Failure.
  boost::json::object receive(consensus::NodeId from, const boost::json::object& request);

 private:
  struct Progress {
    std::string own_epoch, peer_epoch;
    std::size_t confirmed = 0;  // number of records that the peer has confirmed
  };

  std::vector<std::string> send_to_all(bool probe);
  void send_to(consensus::NodeId peer, const UserLogContents& log, bool probe);
  void step();

  UserLog log_;
  const AddressBook& book_;
  NodeCalls& calls_;
  std::mutex sending_;  // guards progress_
  std::map<consensus::NodeId, Progress> progress_;
  std::atomic<bool> connected_{false};  // a peer has connected since the last round
  std::chrono::steady_clock::time_point next_probe_;
  Worker worker_;
};

}  // namespace tally

// Keeps a node connected while addresses change. It listens once its address exists, announces the machine's current address, and
// looks for unreachable members under their host names. A node that cannot listen yet still dials the others.
#pragma once

#include <set>

#include "node/cluster/address_book.hpp"
#include "node/core/health.hpp"
#include "node/core/worker.hpp"

namespace tally {

class AddressWatch {
 public:
  // The last three outlive it.
  AddressWatch(const ClusterSettings& settings, AddressBook& book, cluster::CafTransport& transport, const NodeCalls& calls);

  // After the transport has started. Throws TransportError if waiting would not help, as with a port that is in use.
  void start();
  void stop() { worker_.stop(); }
  std::vector<HealthProblem> problems() const { return *problems_.get(); }

 private:
  void look();
  std::vector<HealthProblem> listen();
  void listen_once(const cluster::Address& address);
  std::string host_for_peers(const std::string& current);
  void look_up_lost_members();

  const cluster::Address listen_;
  const bool everywhere_;
  AddressBook& book_;
  cluster::CafTransport& transport_;
  const NodeCalls& calls_;

  std::set<std::string> listening_;
  bool tries_names_ = true;
  // As of the last look. While these are unchanged and nothing is missing, no name is resolved.
  std::set<std::string> hosts_;
  std::set<consensus::NodeId> reachable_;
  std::chrono::steady_clock::time_point next_look_{};

  Published<std::vector<HealthProblem>> problems_;
  Worker worker_;
};

}  // namespace tally

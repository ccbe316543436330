// A worker that keeps a node connected while IP addresses change. It listens once its address exists, announces the machine's
// current address, and looks up unreachable members by host name. A node that cannot listen yet still dials the others.
#pragma once

#include <set>

#include "node/cluster/address_book.hpp"
#include "node/core/health.hpp"
#include "node/core/worker.hpp"

namespace tally {

class AddressWatch {
 public:
  // `book`, `transport` and `calls` must outlive this object.
  AddressWatch(const ClusterSettings& settings, AddressBook& book, cluster::CafTransport& transport, const NodeCalls& calls);

  // Call it after the transport has started. Throws TransportError for a permanent failure, such as a port that is in use.
  void start();
  void stop() { worker_.stop(); }
  std::vector<HealthProblem> problems() const { return *problems_.get(); }

 private:
  void check_addresses();
  std::vector<HealthProblem> listen();
  void listen_once(const cluster::Address& address);
  std::string host_for_peers(const std::string& current);
  void look_up_lost_members();

  const cluster::Address listen_;
  const bool on_all_interfaces_;
  AddressBook& book_;
  cluster::CafTransport& transport_;
  const NodeCalls& calls_;

  std::set<std::string> listening_;
  bool dial_by_name_ = true;
  // The results of the last check. While they are unchanged and there is no problem, no host name is resolved.
  std::set<std::string> hosts_;
  std::set<consensus::NodeId> reachable_;
  std::chrono::steady_clock::time_point next_check_{};

  Published<std::vector<HealthProblem>> problems_;
  Worker worker_;
};

}  // namespace tally

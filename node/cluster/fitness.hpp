// A node's eligibility for leadership. A node is unfit if its disk is nearly full, its clock is wrong, or it is not ready to
// trade the account. It then leads only if no other node can. Thread-safe.
//
// Some faults recur on any node, such as a broker outage or a strategy program that fails on a bar. Each such cause triggers at
// most one leadership transfer (a "yield") in ten minutes. All nodes remember it, so restarting one does not reset the limit.
#pragma once

#include <boost/json/fwd.hpp>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "messages/symbol.hpp"
#include "persistence/consensus/types.hpp"

namespace tally {

class NodeCalls;
class PeerClocks;
class RocksDbJournal;
class ServiceHooks;

class Fitness {
 public:
  // The references must outlive this object.
  Fitness(const RocksDbJournal& journal, const PeerClocks& clocks, NodeCalls& calls, const ServiceHooks& service)
      : journal_(journal), clocks_(clocks), calls_(calls), service_(service) {}

  // Without an account, these consider only the machine.
  std::string unfit(Symbol account = {}) const;                             // why this node should not lead; empty: it may
  std::string declines(Symbol account = {}) const;                          // why it refuses a transfer, which is stricter
  std::string declines(consensus::NodeId peer, Symbol account = {}) const;  // the same for another node, which is queried
  consensus::NodeId successor(Symbol shard) const;                          // a node that may lead it, or nobody

  static constexpr const char* broker_cause = "broker";
  static constexpr std::chrono::minutes yield_interval{10};
  // Returns the next leader after a fault that may recur there, or consensus::nobody. An empty cause is not rate-limited.
  consensus::NodeId successor(Symbol account, const std::string& cause) const;
  void announce_yield(Symbol account, const std::string& cause) const;

  // Handlers for the requests of other nodes.
  boost::json::object respond(const boost::json::object& request) const;
  void take_yield(const boost::json::object& request, bool is_own = false) const;

 private:
  struct Yield {
    std::chrono::steady_clock::time_point at{};
    std::int64_t wall_ns = 0;  // the steady clock stands still while a laptop sleeps
    bool is_own = false;
  };
  std::optional<Yield> recent_yield(Symbol account, const std::string& cause) const;
  boost::json::object query(consensus::NodeId peer, Symbol account, const std::string& cause) const;

  const RocksDbJournal& journal_;
  const PeerClocks& clocks_;
  NodeCalls& calls_;
  const ServiceHooks& service_;
  struct Yields {
    std::mutex mutex;
    std::map<std::pair<Symbol, std::string>, Yield> last;  // by account and cause
  };
  std::shared_ptr<Yields> yields_ = std::make_shared<Yields>();  // keeps the class copyable
};

}  // namespace tally

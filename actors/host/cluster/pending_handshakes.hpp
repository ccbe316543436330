// A bounded set of connections that have not authenticated yet. Each one occupies a thread, so there are few slots.
//
// Silent or slow clients must not lock out peers. If all slots are taken, the address with the most slots loses its oldest one.
// A real peer needs only milliseconds, so it can connect however many other clients there are.
#pragma once

#include <cstdint>
#include <list>
#include <mutex>
#include <optional>
#include <string>

#include "actors/host/cluster/sockets.hpp"

namespace tally::cluster {

class PendingHandshakes {
 public:
  static constexpr std::size_t places_max = 16;
  static constexpr std::size_t all_max = 64;  // includes evicted connections whose threads are still running

  // `connection` is a duplicate socket, used for eviction. Returns none if the set is full: the caller then closes the
  // connection. Thread-safe.
  std::optional<std::uint64_t> enter(std::string address, Socket connection);
  void leave(std::uint64_t slot);

 private:
  struct Slot {
    std::uint64_t number;
    std::string address;
    Socket connection;
    bool evicted = false;
  };

  void evict_one();

  std::mutex mutex_;
  std::uint64_t last_ = 0;
  std::list<Slot> slots_;  // the oldest first
};

}  // namespace tally::cluster

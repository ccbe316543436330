// Connections that did not prove so far who they are. They are many, and threads are not, so places are few; but strangers who
// say nothing, or say it slowly, must not keep peers out.
//
// Where all places are taken, the address that has most of them gives up its oldest one: a peer, who needs milliseconds, gets in
// beside any number of others.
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
  static constexpr std::size_t all_max = 64;  // with those that were given up, whose threads have not ended so far

  // `connection`: a duplicate, to end it by. None: there are too many; it is to be closed. Safe from any thread.
  std::optional<std::uint64_t> enter(std::string address, Socket connection);
  void leave(std::uint64_t place);

 private:
  struct Place {
    std::uint64_t number;
    std::string address;
    Socket connection;
    bool given_up = false;
  };

  void give_one_up();

  std::mutex mutex_;
  std::uint64_t last_ = 0;
  std::list<Place> places_;  // the oldest first
};
using Strangers = PendingHandshakes;  // released name

}  // namespace tally::cluster

// Whose turn it is on a data directory. A command that finds no node there is the node for a moment; a node that starts goes
// before such commands, or they would keep it out for as long as one comes after the other.
#pragma once

#include "node/config/data_directory.hpp"

namespace tally {

// A node that starts has one until it answers on its socket. Its end, also by kill -9, gives the turn back.
class DirectoryLock {
 public:
  // The directory must be there. Throws Failure (busy) where another node has been starting for long.
  explicit DirectoryLock(const DataDirectory& data);
  ~DirectoryLock();
  DirectoryLock(const DirectoryLock&) = delete;
  DirectoryLock& operator=(const DirectoryLock&) = delete;

  static bool is_taken(const DataDirectory& data);

 private:
  int file_;
};
using NodeTurn = DirectoryLock;  // released name

}  // namespace tally

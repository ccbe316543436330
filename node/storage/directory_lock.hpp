// Start-up lock on a data directory. A command that finds no running node opens the directory itself for a moment. A starting
// node takes priority over such commands, because a steady stream of them would otherwise lock it out.
#pragma once

#include "node/config/data_directory.hpp"

namespace tally {

// Held by a starting node until it responds on its socket. It is released when the process ends, even by kill -9.
class DirectoryLock {
 public:
  // The directory must exist. Throws Unreachable if another starting node holds the lock for too long.
  explicit DirectoryLock(const DataDirectory& data);
  ~DirectoryLock();
  DirectoryLock(const DirectoryLock&) = delete;
  DirectoryLock& operator=(const DirectoryLock&) = delete;

  void keep_across_exec() const;  // the program that replaces this process then holds the lock

  static bool is_taken(const DataDirectory& data);

 private:
  int file_;
};

}  // namespace tally

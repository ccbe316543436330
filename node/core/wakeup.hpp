// Lets a thread sleep until a file descriptor is readable, a directory changes, or another thread notifies it. Internal.
#pragma once

#include <chrono>
#include <filesystem>
#include <initializer_list>

namespace tally {

class Wakeup {
 public:
  Wakeup();  // throws std::system_error
  ~Wakeup();
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  // Ends the current or the next wait. Thread-safe and async-signal-safe.
  void notify() const;
  // A write to a file in `directory` ends a wait too. False if the system cannot watch it.
  bool watch(const std::filesystem::path& directory);
  // Negative descriptors are ignored. It may return early.
  void wait(std::chrono::milliseconds timeout, std::initializer_list<int> descriptors = {}) const;

 private:
  const int event_;
  int changes_ = -1;
};

}  // namespace tally

// Lets a thread sleep until a file descriptor is readable, a directory changes, or another thread notifies it.
#include "node/core/wakeup.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <array>
#include <system_error>
#include <vector>

namespace tally {

Wakeup::Wakeup() : event_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  if (event_ < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
}

Wakeup::~Wakeup() {
  ::close(event_);
  if (changes_ >= 0) ::close(changes_);
}

void Wakeup::notify() const { ::eventfd_write(event_, 1); }

bool Wakeup::watch(const std::filesystem::path& directory) {
  if (changes_ < 0) changes_ = ::inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
  return changes_ >= 0 && ::inotify_add_watch(changes_, directory.c_str(), IN_MODIFY | IN_CREATE | IN_MOVED_TO) >= 0;
}

void Wakeup::wait(std::chrono::milliseconds timeout, std::initializer_list<int> descriptors) const {
  std::vector<pollfd> watched{{event_, POLLIN, 0}, {changes_, POLLIN, 0}};
  for (const int descriptor : descriptors) watched.push_back({descriptor, POLLIN, 0});
  if (::poll(watched.data(), watched.size(), static_cast<int>(timeout.count())) <= 0) return;
  std::array<char, 4'096> discarded{};
  for (const pollfd& own : {watched[0], watched[1]})
    if (own.revents != 0 && ::read(own.fd, discarded.data(), discarded.size()) < 0) return;
}

}  // namespace tally

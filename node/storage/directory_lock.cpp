// The lock that a node holds on its data directory while it starts, so that short-lived commands cannot keep it out.
#include "node/storage/directory_lock.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <system_error>
#include <thread>

#include "node/core/failure.hpp"

namespace tally {
namespace {

using namespace std::chrono_literals;

constexpr auto directory_lock_timeout = 10s;

std::filesystem::path file_of(const DataDirectory& data) { return data.path / "starting"; }

// Used for OFD locks, which belong to the open file and not to the process, so two nodes in one process also exclude each other.
struct flock whole_file(short type) {
  struct flock lock {};
  lock.l_type = type;
  lock.l_whence = SEEK_SET;
  return lock;
}

}  // namespace

DirectoryLock::DirectoryLock(const DataDirectory& data)
    : file_(::open(file_of(data).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)) {
  if (file_ < 0) throw std::system_error(errno, std::generic_category(), file_of(data).string());
  struct flock lock = whole_file(F_WRLCK);
  for (const auto until = std::chrono::steady_clock::now() + directory_lock_timeout; ::fcntl(file_, F_OFD_SETLK, &lock) != 0;) {
    if (std::chrono::steady_clock::now() > until) {
      ::close(file_);
      throw Unreachable("another node is already starting on " + data.path.string() +
                        ", or `tally broker selftest` is running. Wait for it, or stop it first");
    }
    std::this_thread::sleep_for(50ms);
  }
}

DirectoryLock::~DirectoryLock() { ::close(file_); }

void DirectoryLock::keep_across_exec() const { ::fcntl(file_, F_SETFD, 0); }

bool DirectoryLock::is_taken(const DataDirectory& data) {
  const int file = ::open(file_of(data).c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return false;
  struct flock lock = whole_file(F_RDLCK);
  const bool queried = ::fcntl(file, F_OFD_GETLK, &lock) == 0;
  ::close(file);
  return queried && lock.l_type != F_UNLCK;
}

}  // namespace tally

#include "persistence/readers_lock.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>

#include "persistence/journal_opening.hpp"

namespace tally {

ReadersLock::ReadersLock(const std::filesystem::path& journal_directory)
    : file_(::open((journal_directory / "data" / "LOCK").c_str(), O_RDONLY | O_CLOEXEC)) {
  if (file_ < 0) return;
  struct flock lock {};
  lock.l_type = F_RDLCK;
  if (::fcntl(file_, F_OFD_SETLK, &lock) == 0 || (errno != EAGAIN && errno != EACCES)) return;  // or a file system without locks
  const int held = file_;
  struct flock other {};
  other.l_type = F_RDLCK;
  // Closing the file would let go of a lock that this very process has on it.
  const bool by_us = ::fcntl(held, F_OFD_GETLK, &other) == 0 && other.l_type != F_UNLCK && other.l_pid == ::getpid();
  if (!by_us) ::close(held);
  throw JournalLocked("another process is writing to the journal in " + journal_directory.string());
}

ReadersLock::~ReadersLock() {
  if (file_ >= 0) ::close(file_);
}

}  // namespace tally

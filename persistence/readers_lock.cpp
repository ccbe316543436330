// A shared lock on RocksDB's LOCK file, which keeps writers out while a journal is being read.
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
  // Return if the lock was taken, or if the file system does not support locks.
  if (::fcntl(file_, F_OFD_SETLK, &lock) == 0 || (errno != EAGAIN && errno != EACCES)) return;
  const int descriptor = file_;
  struct flock conflicting {};
  conflicting.l_type = F_RDLCK;
  // If this process is the writer, leak the descriptor. Closing it would release the process's POSIX lock on the file.
  const bool by_us =
      ::fcntl(descriptor, F_OFD_GETLK, &conflicting) == 0 && conflicting.l_type != F_UNLCK && conflicting.l_pid == ::getpid();
  if (!by_us) ::close(descriptor);
  throw JournalLocked("another process is writing to the journal in " + journal_directory.string());
}

ReadersLock::~ReadersLock() {
  if (file_ >= 0) ::close(file_);
}

}  // namespace tally
